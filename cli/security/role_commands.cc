// SPDX-License-Identifier: Apache-2.0
#include <memory>

#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/security/commands.h"
#include "cli/security/security_change.h"
#include "cli/words/acl_words.h"
#include "proto/admin/security.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct RoleOptions {
  std::string name;
  // Principals.
  std::vector<std::string> members;
  bool if_not_exists = false;

  std::string resource_name() const { return "roles/" + name; }
};

int PrintRole(const Common& common, const RoleOptions& options, const std::string& status) {
  Listing listing({"role", "status"});
  listing.Add({options.name, status});
  Print(common, listing);
  return kOk;
}

host::Task<int> CreateRole(Cluster& cluster, Common common, RoleOptions options) {
  admin::CreateRoleRequest request;
  request.set_name(options.resource_name());
  request.mutable_members()->Add(options.members.begin(), options.members.end());
  const auto created = co_await ChangeSecurity<admin::CreateRoleResponse>(
      cluster, common, "Roles/CreateRole", request);
  if (!created && options.if_not_exists && created.error().reason == "DUPLICATE_RESOURCE") {
    co_return PrintRole(common, options, "EXISTS");
  }
  co_return created ? PrintRole(common, options, StatusOf(common)) : Complain(created.error());
}

host::Task<int> UpdateMembers(Cluster& cluster, Common common, RoleOptions options, bool adds) {
  admin::UpdateRoleRequest request;
  request.set_name(options.resource_name());
  (adds ? request.mutable_add_members() : request.mutable_remove_members())
      ->Add(options.members.begin(), options.members.end());
  const auto updated = co_await ChangeSecurity<admin::UpdateRoleResponse>(
      cluster, common, "Roles/UpdateRole", request);
  co_return updated ? PrintRole(common, options, StatusOf(common)) : Complain(updated.error());
}

host::Task<int> AddMembers(Cluster& cluster, Common common, RoleOptions options) {
  return UpdateMembers(cluster, std::move(common), std::move(options), /*adds=*/true);
}

host::Task<int> RemoveMembers(Cluster& cluster, Common common, RoleOptions options) {
  return UpdateMembers(cluster, std::move(common), std::move(options), /*adds=*/false);
}

host::Task<int> DeleteRole(Cluster& cluster, Common common, RoleOptions options) {
  admin::DeleteRoleRequest request;
  request.set_name(options.resource_name());
  const auto [declined, deleted] = co_await DeleteFromSecurity<admin::DeleteRoleResponse>(
      cluster, common, "Roles/DeleteRole", request,
      {"Delete the role " + options.name + " and its ACLs?", Asks::kIfAttended});
  if (declined) co_return *declined;
  co_return deleted ? PrintRole(common, options, StatusOf(common)) : Complain(deleted.error());
}

host::Task<int> ListRoles(Cluster& cluster, Common common) {
  const auto all = co_await AskAllPages<admin::ListRolesResponse>(cluster, "Roles/ListRoles",
                                                                  admin::ListRolesRequest());
  if (!all) co_return Complain(all.error());
  Listing listing({"role", "members"});
  for (const admin::Role& role : all->roles()) {
    listing.Add({role.name().substr(role.name().find('/') + 1), ListOf(role.members())});
  }
  Print(common, listing);
  co_return kOk;
}

using RoleCommand = host::Task<int> (*)(Cluster&, Common, RoleOptions);

int RunRoleChange(const Common& common, RoleOptions options, RoleCommand command) {
  if (options.name.starts_with("Role:")) options.name.erase(0, options.name.find(':') + 1);
  for (std::string& member : options.members) {
    const auto principal = ParsePrincipal(member);
    if (!principal) return Complain(principal.error().message, kUsage);
    member = *principal;
  }
  return RunOnCluster(common, [&](Cluster& cluster) { return command(cluster, common, options); });
}

}  // namespace

void AddRoleCommands(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<RoleOptions>();
  CLI::App* noun = app.add_subcommand("role", "Manage roles: sets of users who share ACLs");
  noun->require_subcommand(1);
  auto add = [&](const char* name, const char* help, const char* footer, RoleCommand command) {
    CLI::App* verb = noun->add_subcommand(name, help)->footer(footer);
    verb->add_option("NAME", options->name, "The role")->required();
    AddFormat(verb, invocation);
    AddDryRun(verb, invocation);
    OnNamed(verb, invocation, [options, command](const Common& common) {
      return RunRoleChange(common, *options, command);
    });
    return verb;
  };
  auto members = [&](CLI::App* verb) {
    return verb->add_option("MEMBER", options->members,
                            "Users, or Group:NAME for a group in OAuth tokens");
  };
  CLI::App* create = add("create", "Create a role",
                         "Its members get the ACLs of the principal Role:NAME.\n"
                         "Examples:\n  weir role create analysts alice bob Group:data-science\n"
                         "  weir acl allow Role:analysts read 'topic:orders-*' 'group:analysts-*'",
                         CreateRole);
  members(create);
  AddAllowUnusualNames(create, invocation);
  create->add_flag("--if-not-exists", options->if_not_exists,
                   "Succeed if the role exists, and leave its members unchanged");
  CLI::App* extend =
      add("add", "Add members to a role", "Examples:\n  weir role add analysts bob", AddMembers);
  members(extend)->required();
  AddAllowUnusualNames(extend, invocation);
  members(add("remove", "Remove members from a role", "Examples:\n  weir role remove analysts bob",
              RemoveMembers))
      ->required();
  AddYes(add("delete", "Delete a role and its ACLs", "Examples:\n  weir role delete analysts",
             DeleteRole),
         invocation);
  CLI::App* list = noun->add_subcommand("list", "List the roles and their members");
  list->footer("Examples:\n  weir role list");
  AddFormat(list, invocation);
  OnCluster(list, invocation, ListRoles);
}

}  // namespace weir::cli
