// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <memory>

#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/connection/secret_input.h"
#include "cli/dev/processes/dev_words.h"
#include "cli/security/commands.h"
#include "cli/security/security_change.h"
#include "common/input/bounded_read.h"
#include "proto/admin/security.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct UserOptions {
  std::string name;
  std::string password_file;
  bool generate = false;
  bool keep_previous = false;
  bool if_not_exists = false;

  std::string resource_name() const { return "users/" + name; }
};

Result<std::string> PromptTwice(const std::string& user) {
  const auto password = PromptForSecret("New password for " + user + ": ");
  if (!password || PromptForSecret("Repeat it: ") == password) return password;
  return Fail(Error::Kind::kInvalid, "the two passwords differ; nothing was changed");
}

Result<std::string> NewPassword(const Common& common, const UserOptions& options) {
  if (options.password_file == "-") {
    const auto content = input::ReadStandardInput(input::kSecret);
    if (!content) return std::unexpected(content.error());
    auto password = SecretIn(*content);
    if (!password) return std::unexpected(password.error().While("cannot use standard input"));
    return password;
  }
  if (!options.password_file.empty()) return ReadSecretFile(options.password_file);
  // A dry run asks nothing.
  if (options.generate || common.dry_run) return GenerateSecret();
  if (CanPrompt()) return PromptTwice(options.name);
  return Fail(Error::Kind::kInvalid,
              "there is no terminal to prompt for the new password: give --new-password-file FILE "
              "(- is standard input), or --generate");
}

void PrintUser(const Common& common, const UserOptions& options, const std::string& status) {
  Listing listing({"user", "status"});
  listing.Add({options.name, status});
  Print(common, listing);
}

void PrintWithPassword(const Common& common, const UserOptions& options,
                       const std::string& password) {
  if (!options.generate || common.dry_run) return PrintUser(common, options, StatusOf(common));
  Listing listing({"user", "status", "password"});
  listing.Add({options.name, StatusOf(common), password});
  Print(common, listing);
}

host::Task<int> CreateUser(Cluster& cluster, Common common, UserOptions options,
                           std::string password) {
  // It may be name:password, which must not reach the cluster's audit log.
  if (options.name.contains(':') && !common.allows_unusual_names) {
    co_return Complain(
        "a name with ':' could not log in over gRPC or HTTP; a password is not part of the name",
        kUsage);
  }
  admin::CreateUserRequest request;
  request.set_name(options.resource_name());
  request.set_password(password);
  const auto created = co_await ChangeSecurity<admin::CreateUserResponse>(
      cluster, common, "Users/CreateUser", request);
  if (!created && options.if_not_exists && created.error().reason == "DUPLICATE_RESOURCE") {
    PrintUser(common, options, "EXISTS");
    co_return kOk;
  }
  if (!created) co_return Complain(created.error());
  PrintWithPassword(common, options, password);
  co_return kOk;
}

host::Task<int> SetPassword(Cluster& cluster, Common common, UserOptions options,
                            std::string password) {
  admin::SetPasswordRequest request;
  request.set_name(options.resource_name());
  request.set_password(password);
  request.set_keep_previous(options.keep_previous);
  const auto changed = co_await ChangeSecurity<admin::SetPasswordResponse>(
      cluster, common, "Users/SetPassword", request);
  if (!changed) co_return Complain(changed.error());
  PrintWithPassword(common, options, password);
  if (options.keep_previous && !common.dry_run) {
    std::cerr << "Both passwords are valid. When all clients use the new one: "
              << "weir user retire-password " << ShellWord(options.name) << '\n';
  }
  co_return kOk;
}

using PasswordCommand = host::Task<int> (*)(Cluster&, Common, UserOptions, std::string);

int RunWithNewPassword(const Common& common, const UserOptions& options, PasswordCommand command) {
  const auto password = NewPassword(common, options);
  if (!password) return Complain(password.error().message, kUsage);
  return RunOnCluster(common, [&](Cluster& cluster) {
    if (!cluster.login.uses_tls()) WarnOfPlaintext("the new password", cluster.bootstrap);
    return command(cluster, common, options, *password);
  });
}

host::Task<int> RetirePassword(Cluster& cluster, Common common, UserOptions options) {
  admin::RetirePasswordRequest request;
  request.set_name(options.resource_name());
  const auto retired = co_await ChangeSecurity<admin::RetirePasswordResponse>(
      cluster, common, "Users/RetirePassword", request);
  if (!retired) co_return Complain(retired.error());
  PrintUser(common, options, StatusOf(common));
  co_return kOk;
}

host::Task<int> DeleteUser(Cluster& cluster, Common common, UserOptions options) {
  admin::DeleteUserRequest request;
  request.set_name(options.resource_name());
  const auto [declined, deleted] = co_await DeleteFromSecurity<admin::DeleteUserResponse>(
      cluster, common, "Users/DeleteUser", request,
      {"Delete the user " + options.name + ", and close its connections?", Asks::kIfAttended});
  if (declined) co_return *declined;
  if (!deleted) co_return Complain(deleted.error());
  PrintUser(common, options, StatusOf(common));
  if (!common.dry_run) {
    std::cerr << "Its ACLs and roles remain, and apply to a certificate, a token or a new user of "
              << "that name. See: weir acl list " << ShellWord("User:" + options.name) << '\n';
  }
  co_return kOk;
}

host::Task<int> ListUsers(Cluster& cluster, Common common) {
  const auto all = co_await AskAllPages<admin::ListUsersResponse>(cluster, "Users/ListUsers",
                                                                  admin::ListUsersRequest());
  if (!all) co_return Complain(all.error());
  Listing listing({"user", "mechanisms", "has_previous_password", "iterations"});
  listing.OnlyIfWide({"iterations"});
  for (const admin::User& user : all->users()) {
    Json mechanisms = Json::array();
    Json iterations = Json::array();
    for (const auto& credential : user.credentials()) {
      const bool is_256 = credential.mechanism() == admin::SCRAM_MECHANISM_SHA_256;
      mechanisms.push_back(is_256 ? "SCRAM-SHA-256" : "SCRAM-SHA-512");
      iterations.push_back(credential.iterations());
    }
    listing.Add({user.name().substr(user.name().find('/') + 1), mechanisms,
                 user.has_previous_password(), iterations});
  }
  Print(common, listing);
  co_return kOk;
}

CLI::App* AddUserChange(CLI::App* verb, Invocation& invocation, UserOptions& options) {
  // ACLs are written with the prefix, so people type it here too.
  const auto without_prefix = [](const std::string& name) {
    return name.starts_with("User:") ? name.substr(name.find(':') + 1) : name;
  };
  verb->add_option("NAME", options.name, "The user")->required()->transform(without_prefix);
  AddFormat(verb, invocation);
  AddDryRun(verb, invocation);
  return verb;
}

void AddPasswordChange(CLI::App* verb, Invocation& invocation, std::shared_ptr<UserOptions> options,
                       PasswordCommand command) {
  AddUserChange(verb, invocation, *options);
  auto* file = verb->add_option("--new-password-file", options->password_file,
                                "The file with the new password; -: standard input")
                   ->check(NotEmpty());
  verb->add_flag("--generate", options->generate, "Generate a password, and print it once")
      ->excludes(file);
  OnNamed(verb, invocation, [options, command](const Common& common) {
    return RunWithNewPassword(common, *options, command);
  });
}

}  // namespace

void AddUserCommands(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<UserOptions>();
  CLI::App* noun = app.add_subcommand("user", "Manage the users who log in with a password");
  noun->require_subcommand(1);

  CLI::App* create = noun->add_subcommand("create", "Create a user for SCRAM, PLAIN and gRPC");
  create->footer(
      "Prompts for the password unless an option gives it. Grant rights with weir acl allow.\n"
      "Examples:\n  weir user create alice\n  weir user create billing --generate\n"
      "  weir user create bob --new-password-file bob.password");
  create->add_flag("--if-not-exists", options->if_not_exists,
                   "Succeed if the user exists, and leave its password unchanged");
  AddPasswordChange(create, invocation, options, CreateUser);
  AddAllowUnusualNames(create, invocation);

  CLI::App* set = noun->add_subcommand("set-password", "Change a user's password");
  set->footer(
      "To rotate without downtime: --keep-previous, update the clients, then retire-password.\n"
      "Examples:\n  weir user set-password alice\n"
      "  weir user set-password billing --generate --keep-previous");
  set->add_flag("--keep-previous", options->keep_previous,
                "The current password stays valid until retire-password");
  AddPasswordChange(set, invocation, options, SetPassword);

  CLI::App* retire =
      noun->add_subcommand("retire-password", "Stop accepting a user's previous password");
  retire->footer("Examples:\n  weir user retire-password billing");
  OnCluster(AddUserChange(retire, invocation, *options), invocation,
            [options](Cluster& cluster, Common common) {
              return RetirePassword(cluster, std::move(common), *options);
            });

  CLI::App* remove = noun->add_subcommand("delete", "Delete a user and close its connections");
  remove->footer("Examples:\n  weir user delete alice");
  AddYes(AddUserChange(remove, invocation, *options), invocation);
  OnCluster(remove, invocation, [options](Cluster& cluster, Common common) {
    return DeleteUser(cluster, std::move(common), *options);
  });

  CLI::App* list = noun->add_subcommand("list", "List the users who have a password");
  list->footer("Examples:\n  weir user list");
  AddFormat(list, invocation);
  OnCluster(list, invocation, ListUsers);
}

}  // namespace weir::cli
