// SPDX-License-Identifier: Apache-2.0
#include <iostream>

#include "cli/cluster/commands.h"
#include "cli/profile/destination.h"
#include "cli/profile/profiles.h"

namespace weir::cli {
namespace {

struct ProfileOptions {
  std::string name;
  std::string description;
  bool replace = false;
};

int Save(const Common& common, const Profiles& profiles, const std::string& name) {
  if (auto saved = SaveProfiles(profiles); !saved) return Complain(saved.error().message);
  Listing listing({"profile", "status", "current"});
  listing.Add({name, "OK", profiles.current == name});
  Print(common, listing);
  const auto meant = FindDestination("", "");
  if (profiles.current == name && meant && meant->profile != name) {
    std::cerr << "Here " << meant->chosen_by << " goes before it, unless you give --profile "
              << name << ".\n";
  }
  return kOk;
}

int Create(const Common& common, const ProfileOptions& options, Profiles profiles) {
  if (common.bootstrap.empty())
    return Complain("where is the cluster? Give --bootstrap host:port,...", kUsage);
  const Profile profile{common.bootstrap, options.description};
  if (auto checked = CheckProfile(options.name, profile); !checked)
    return Complain(checked.error().message, kUsage);
  if (profiles.by_name.contains(options.name) && !options.replace) {
    return Complain("there is a profile " + options.name + " already; change it with --replace");
  }
  if (profiles.by_name.empty()) profiles.current = options.name;
  profiles.by_name[options.name] = profile;
  return Save(common, profiles, options.name);
}

int Use(const Common& common, const ProfileOptions& options, Profiles profiles) {
  if (auto found = profiles.Find(options.name); !found) return Complain(found.error().message);
  profiles.current = options.name;
  return Save(common, profiles, options.name);
}

int Delete(const Common& common, const ProfileOptions& options, Profiles profiles) {
  if (auto found = profiles.Find(options.name); !found) return Complain(found.error().message);
  if (int code = ConfirmedIfAttended(common, "Forget the profile " + options.name + "?");
      code != kOk)
    return code;
  profiles.by_name.erase(options.name);
  if (profiles.current == options.name) profiles.current.clear();
  return Save(common, profiles, options.name);
}

int List(const Common& common) {
  const auto profiles = LoadProfiles();
  if (!profiles) return Complain(profiles.error().message);
  Listing listing({"profile", "current", "bootstrap", "description"});
  for (const auto& [name, profile] : profiles->by_name) {
    listing.Add({name, name == profiles->current, profile.bootstrap, profile.description});
  }
  Print(common, listing);
  return kOk;
}

int Current(const Common& common) {
  const auto meant = FindDestination(common.bootstrap, common.profile);
  if (!meant) return Complain(meant.error().message, kUsage);
  PrintObject(common, {{"profile", meant->profile.empty() ? Json() : Json(meant->profile)},
                       {"bootstrap", meant->endpoints},
                       {"chosen_by", meant->chosen_by}});
  return kOk;
}

}  // namespace

void AddProfileCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand("profile", "Clusters by name, and which one is meant");
  noun->require_subcommand(1);
  auto options = std::make_shared<ProfileOptions>();
  auto add = [&](const char* name, const char* help, const char* footer) {
    CLI::App* verb = noun->add_subcommand(name, help)->footer(footer);
    AddFormat(verb, invocation);
    return verb;
  };
  auto changes = [&](CLI::App* verb, auto change) {
    verb->add_option("NAME", options->name, "The profile")->required();
    OnNamed(verb, invocation, [options, change](const Common& common) {
      const auto profiles = LoadProfiles();
      return profiles ? change(common, *options, *profiles) : Complain(profiles.error().message);
    });
  };
  CLI::App* create =
      add("create", "Give a cluster a name; the first is in use at once",
          "They are kept in ~/.config/weir/profiles.yaml, or under $XDG_CONFIG_HOME.\n"
          "Examples:\n  weir profile create prod --bootstrap node-1:9292,node-2:9292");
  create->add_option("-b,--bootstrap", invocation.common.bootstrap, "Storage nodes, host:port,...");
  create->add_option("-d,--description", options->description, "What it is for");
  create->add_flag("--replace", options->replace, "In place of one that has this name");
  changes(create, Create);
  changes(
      add("use", "Mean this cluster where no other is named", "Examples:\n  weir profile use prod"),
      Use);
  OnNamed(add("list", "All profiles", "Examples:\n  weir profile list"), invocation, List);
  OnNamed(
      add("current", "Which cluster is meant here, and why",
          "The first of: --bootstrap, --profile, $WEIR_BOOTSTRAP, $WEIR_PROFILE, the cluster of\n"
          "weir dev in ./.weir, the profile in use.\n"
          "Examples:\n  weir profile current"),
      invocation, Current);
  CLI::App* remove = add("delete", "Forget a profile; its cluster is not touched",
                         "Examples:\n  weir profile delete prod");
  AddYes(remove, invocation);
  changes(remove, Delete);
}

}  // namespace weir::cli
