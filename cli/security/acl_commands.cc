// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <memory>
#include <set>

#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/security/acl_arguments.h"
#include "cli/security/commands.h"
#include "cli/security/security_change.h"
#include "cli/words/acl_words.h"
#include "common/base/strings.h"
#include "common/text/nearest.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

using Filters = std::vector<admin::AclFilter>;

// With a column for `status`, unless that is empty.
template <class Acls>
Listing ListingOf(const Acls& acls, const std::string& status = "") {
  std::vector<std::string> columns = {"permission", "principal", "operation", "resource", "host"};
  if (!status.empty()) columns.emplace_back("status");
  Listing listing(columns);
  for (const admin::Acl& acl : acls) {
    const Json fields = JsonOf(acl);
    std::vector<Json> row(fields.begin(), fields.end());
    row.emplace_back(status);
    listing.Add(std::move(row));
  }
  return listing;
}

// Without "users/" or "roles/".
template <class Resources>
std::vector<std::string> ShortNames(const Resources& resources) {
  std::vector<std::string> names;
  for (const auto& each : resources) names.push_back(each.name().substr(each.name().find('/') + 1));
  return names;
}

host::Task<void> NoteUnknownRole(Cluster& cluster, std::string name) {
  const auto all = co_await AskAllPages<admin::ListRolesResponse>(cluster, "Roles/ListRoles",
                                                                  admin::ListRolesRequest());
  if (!all) co_return;
  const std::vector<std::string> names = ShortNames(all->roles());
  if (std::ranges::count(names, name) > 0) co_return;
  const auto nearest = Nearest(name, names);
  std::cerr << "weir: note: there is no role " << name << ", so this applies to nobody yet; "
            << (nearest ? "did you mean " + *nearest + "?" : "see weir role create") << '\n';
}

// Users with a certificate or a token are not listed, so only a near miss is worth a note.
host::Task<void> NoteMisspeltUser(Cluster& cluster, std::string name) {
  const auto all = co_await AskAllPages<admin::ListUsersResponse>(cluster, "Users/ListUsers",
                                                                  admin::ListUsersRequest());
  if (!all) co_return;
  const std::vector<std::string> names = ShortNames(all->users());
  if (std::ranges::count(names, name) > 0) co_return;
  if (const auto nearest = Nearest(name, names)) {
    std::cerr << "weir: note: no user " << name << " has a password; did you mean " << *nearest
              << "?\n";
  }
}

host::Task<int> CreateAcls(Cluster& cluster, Common common, std::vector<admin::Acl> acls) {
  admin::CreateAclsRequest request;
  request.mutable_acls()->Add(acls.begin(), acls.end());
  const auto created = co_await ChangeSecurity<admin::CreateAclsResponse>(
      cluster, common, "Acls/CreateAcls", request);
  if (!created) co_return Complain(created.error());
  const std::string principal = acls.front().principal();
  const std::string name = principal.substr(principal.find(':') + 1);
  if (principal.starts_with("Role:")) co_await NoteUnknownRole(cluster, name);
  if (principal.starts_with("User:") && name != security::kWildcard) {
    co_await NoteMisspeltUser(cluster, name);
  }
  Print(common, ListingOf(acls, StatusOf(common)));
  co_return kOk;
}

host::Task<client::Outcome<std::vector<admin::Acl>>> FindAcls(Cluster& cluster, Filters filters) {
  std::vector<admin::Acl> found;
  std::set<std::string> seen;
  for (const admin::AclFilter& filter : filters) {
    admin::ListAclsRequest request;
    *request.mutable_matching() = filter;
    request.set_include_inherited(true);
    const auto all =
        co_await AskAllPages<admin::ListAclsResponse>(cluster, "Acls/ListAcls", request);
    if (!all) co_return std::unexpected(all.error());
    for (const admin::Acl& acl : all->acls()) {
      if (seen.insert(acl.SerializeAsString()).second) found.push_back(acl);
    }
  }
  co_return found;
}

host::Task<int> ListAcls(Cluster& cluster, Common common, Filters filters, bool shows_inherited) {
  auto found = co_await FindAcls(cluster, filters);
  if (!found) co_return Complain(found.error());
  const admin::AclFilter& filter = filters.front();
  const size_t left_out = std::erase_if(*found, [&](const admin::Acl& acl) {
    return !shows_inherited && filter.has_principal() && acl.principal() != filter.principal();
  });
  Print(common, ListingOf(*found));
  if (left_out > 0) {
    std::cerr << "weir: note: ACLs of roles or of User:* apply too; add --inherited to see them\n";
  }
  co_return kOk;
}

// A person is shown what the filters match. A script needs --yes only if that may be everything.
host::Task<int> DeleteAcls(Cluster& cluster, Common common, Filters filters) {
  const bool is_broad = !filters.front().has_principal() && !filters.front().has_resource_name();
  const auto show = [&](const admin::DeleteAclsResponse& preview) {
    if (common.yes || !IsAttended() || preview.removed().empty()) return;
    ListingOf(preview.removed()).PrintText(std::cerr, Terminal::Errors());
  };
  admin::DeleteAclsRequest request;
  request.mutable_filters()->Add(filters.begin(), filters.end());
  const auto [declined, deleted] = co_await DeleteFromSecurity<admin::DeleteAclsResponse>(
      cluster, common, "Acls/DeleteAcls", request,
      is_broad ? Question{"Delete ACLs of every principal on every resource?", Asks::kAlways}
               : Question{"Delete these ACLs?", Asks::kIfAttended},
      show);
  if (declined) co_return *declined;
  if (!deleted) co_return Complain(deleted.error());
  // Whoever revokes a right must not believe that it is gone.
  if (deleted->removed().empty()) {
    co_return Complain("no ACL matches exactly, so none was deleted; see: weir acl list");
  }
  Print(common, ListingOf(deleted->removed(), StatusOf(common)));
  co_return kOk;
}

std::string RuleText(const admin::Acl& acl) {
  const Json rule = JsonOf(acl);
  const std::string text = Joined({TextOf(rule["permission"]), TextOf(rule["principal"]),
                                   TextOf(rule["operation"]), TextOf(rule["resource"])},
                                  " ");
  return acl.host() == security::kWildcard ? text : text + " --host " + acl.host();
}

host::Task<int> Explain(Cluster& cluster, Common common, admin::ExplainAccessRequest request) {
  const auto explained =
      co_await Ask<admin::ExplainAccessResponse>(cluster, "Acls/ExplainAccess", request);
  if (!explained) co_return Complain(explained.error());
  Json rule;
  if (explained->has_rule()) {
    rule = common.for_programs() ? JsonOf(explained->rule()) : Json(RuleText(explained->rule()));
  }
  const ResourcePattern resource{
      .type = static_cast<security::ResourceType>(request.resource_type()),
      .name = request.resource_name()};
  PrintObject(common, {{"principal", explained->principal()},
                       {"operation", WordOf(static_cast<security::Operation>(request.operation()))},
                       {"resource", WordOf(resource)},
                       {"allowed", explained->allowed()},
                       {"reason", explained->reason()},
                       {"rule", rule},
                       {"enforced", explained->enforced()}});
  co_return kOk;
}

// Mistakes in the arguments are reported before any cluster is looked for.
template <class Parsed, class Command>
int RunParsed(const Common& common, const Result<Parsed>& parsed, Command command) {
  if (!parsed) return Complain(parsed.error().message, kUsage);
  return RunOnCluster(common, [&](Cluster& cluster) { return command(cluster, common, *parsed); });
}

void AddHosts(CLI::App* verb, AclArguments& arguments, const char* help) {
  verb->add_option("--host", arguments.hosts, help)
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(NotEmpty());
}

void AddRule(CLI::App* verb, Invocation& invocation) {
  auto arguments = std::make_shared<AclArguments>(AclArguments{.permission = verb->get_name()});
  verb->add_option("PRINCIPAL", arguments->principal, "A user, '*', Role:NAME or Group:NAME")
      ->required()
      ->check(NotEmpty());
  verb->add_option("OPERATION", arguments->operations,
                   "read, write, create, delete, alter, describe, describe-configs, alter-configs "
                   "or all; several with commas")
      ->required()
      ->check(NotEmpty());
  verb->add_option("RESOURCE", arguments->resources,
                   "topic:NAME, 'topic:PREFIX*', 'topic:*', group:NAME, transactional-id:NAME, "
                   "subject:NAME or cluster")
      ->required();
  AddHosts(verb, *arguments, "Only for clients at this IP address; may be repeated");
  AddFormat(verb, invocation);
  AddDryRun(verb, invocation);
  AddAllowUnusualNames(verb, invocation);
  OnNamed(verb, invocation, [arguments](const Common& common) {
    return RunParsed(common, AclsOf(*arguments), CreateAcls);
  });
}

std::shared_ptr<AclArguments> AddFilter(CLI::App* verb, Invocation& invocation) {
  auto arguments = std::make_shared<AclArguments>();
  verb->add_option("PRINCIPAL,--principal", arguments->principal, "Only ACLs of this principal")
      ->check(NotEmpty());
  verb->add_option("OPERATION,--operation", arguments->operations, "Only of these operations")
      ->check(NotEmpty());
  verb->add_option("RESOURCE,--resource", arguments->resources, "Only with exactly this pattern")
      ->check(NotEmpty());
  AddHosts(verb, *arguments, "Only with exactly this host");
  verb->add_option("--permission", arguments->permission, "Only those that allow, or deny")
      ->check(CLI::IsMember({"allow", "deny"}));
  AddFormat(verb, invocation);
  return arguments;
}

void AddListAcls(CLI::App* noun, Invocation& invocation) {
  CLI::App* list = noun->add_subcommand("list", "List ACLs");
  list->footer(
      "Examples:\n  weir acl list\n  weir acl list alice --inherited\n"
      "  weir acl list --applies-to topic:orders-eu");
  auto arguments = AddFilter(list, invocation);
  list->add_option("--applies-to", arguments->applies_to,
                   "Only ACLs that cover this resource: by name, prefix or wildcard")
      ->check(NotEmpty())
      ->excludes("--resource");
  auto shows_inherited = std::make_shared<bool>();
  list->add_flag("--inherited", *shows_inherited,
                 "Also the ACLs that the principal gets through its roles, or as User:*");
  OnNamed(list, invocation, [arguments, shows_inherited](const Common& common) {
    return RunParsed(common, FiltersOf(*arguments),
                     [&](Cluster& cluster, const Common&, const Filters& filters) {
                       return ListAcls(cluster, common, filters, *shows_inherited);
                     });
  });
}

void AddDeleteAcls(CLI::App* noun, Invocation& invocation) {
  CLI::App* remove = noun->add_subcommand("delete", "Delete the ACLs that match a filter");
  remove->footer(
      "It deletes what weir acl list shows for the same arguments, rules that deny included.\n"
      "Without a principal or a resource, it needs --yes or asks first.\n"
      "Examples:\n  weir acl delete alice write topic:orders\n"
      "  weir acl delete alice --permission allow --dry-run\n"
      "  weir acl delete --resource 'topic:orders-*'");
  auto arguments = AddFilter(remove, invocation);
  AddDryRun(remove, invocation, "Only show what would be deleted");
  AddYes(remove, invocation);
  OnNamed(remove, invocation, [arguments](const Common& common) {
    return RunParsed(common, FiltersOf(*arguments), DeleteAcls);
  });
}

void AddExplain(CLI::App* noun, Invocation& invocation) {
  auto arguments = std::make_shared<AclArguments>();
  CLI::App* explain = noun->add_subcommand(
      "explain", "Show whether a user may do something, and which rule decides");
  explain->add_option("USER", arguments->principal, "The user")->required()->check(NotEmpty());
  explain->add_option("OPERATION", arguments->operations, "Such as read, write or describe")
      ->required()
      ->check(NotEmpty());
  explain->add_option("RESOURCE", arguments->resources, "Such as topic:orders, group:g or cluster")
      ->required();
  AddHosts(explain, *arguments,
           "The client's IP address; without it, ACLs for specific hosts are ignored");
  explain->add_option("--group", arguments->groups, "A group in the user's token; may be repeated")
      ->allow_extra_args(false);
  explain->footer(
      "It succeeds whether the operation is allowed or denied.\n"
      "Examples:\n  weir acl explain alice write topic:orders\n"
      "  weir acl explain bob read group:billing --host 10.0.0.7 --format json");
  AddFormat(explain, invocation);
  OnNamed(explain, invocation, [arguments](const Common& common) {
    return RunParsed(common, ExplainRequestOf(*arguments), Explain);
  });
}

}  // namespace

void AddAclCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand("acl", "Manage who may do what, and explain a denial");
  noun->require_subcommand(1);
  AddRule(
      noun->add_subcommand("allow", "Allow operations on resources")
          ->footer("A producer needs write on its topics, and on its transactional-id if it has\n"
                   "one. A consumer needs read on its topics and on its group. The rights on\n"
                   "the subjects TOPIC-key and TOPIC-value follow from those on the topic.\n"
                   "Examples:\n  weir acl allow alice write topic:orders\n"
                   "  weir acl allow bob read 'topic:orders-*' group:billing\n"
                   "  weir acl allow ci read,write 'subject:com.example.*'\n"
                   "  weir acl allow Role:operators describe,alter cluster --host 10.0.0.7"),
      invocation);
  AddRule(noun->add_subcommand("deny", "Deny operations, whatever other ACLs allow")
              ->footer("It does not apply to super users.\n"
                       "Examples:\n  weir acl deny bob read topic:orders-private"),
          invocation);
  AddListAcls(noun, invocation);
  AddDeleteAcls(noun, invocation);
  AddExplain(noun, invocation);
}

}  // namespace weir::cli
