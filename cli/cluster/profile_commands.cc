// SPDX-License-Identifier: Apache-2.0
#include <unistd.h>

#include <filesystem>
#include <iostream>

#include "cli/cluster/commands.h"
#include "cli/profile/destination.h"
#include "cli/profile/profiles.h"

namespace weir::cli {
namespace {

struct ProfileOptions {
  std::string name;
  std::optional<std::string> description;
  bool replace = false;
};

int Save(const Common& common, const Profiles& profiles, const std::string& name) {
  if (auto saved = SaveProfiles(profiles); !saved) return Complain(saved.error().message);
  Listing listing({"profile", "status", "current"});
  listing.Add({name, "OK", profiles.current == name});
  Print(common, listing);
  const auto meant = FindDestination("", "");
  if (profiles.current == name && meant && meant->profile != name) {
    std::cerr << "Here " << meant->chosen_by << " takes precedence, unless you give --profile "
              << name << ".\n";
  }
  return kOk;
}

// Those of the options, in a form that works from any directory.
Credentials CredentialsToStore(const Common& common) {
  std::error_code ignored;
  const Credentials credentials =
      WithAbsolutePaths(common.credentials, std::filesystem::current_path(ignored));
  for (const CredentialField& field : kCredentialFields) {
    const std::string& path = credentials.*field.member;
    if (!field.is_path || path.empty() || access(path.c_str(), R_OK) == 0) continue;
    std::cerr << "weir: warning: " << field.option << ": " << path << " cannot be read now\n";
  }
  return credentials;
}

int Create(const Common& common, const ProfileOptions& options, Profiles profiles) {
  if (common.bootstrap.empty())
    return Complain("where is the cluster? Give --bootstrap host:port,...", kUsage);
  const Profile profile{common.bootstrap, options.description.value_or(""),
                        CredentialsToStore(common)};
  if (auto checked = CheckProfile(options.name, profile); !checked)
    return Complain(checked.error().message, kUsage);
  if (profiles.by_name.contains(options.name) && !options.replace) {
    return Complain("there is a profile " + options.name + " already; change it with --replace");
  }
  if (profiles.by_name.empty()) profiles.current = options.name;
  profiles.by_name[options.name] = profile;
  return Save(common, profiles, options.name);
}

int Set(const Common& common, const ProfileOptions& options, Profiles profiles) {
  auto profile = profiles.Find(options.name);
  if (!profile) return Complain(profile.error().message);
  if (common.bootstrap.empty() && !options.description && common.credentials == Credentials()) {
    return Complain("give what to change, such as --bootstrap, --tls-ca or --user", kUsage);
  }
  if (!common.bootstrap.empty()) profile->bootstrap = common.bootstrap;
  profile->description = options.description.value_or(profile->description);
  profile->credentials = Merged(CredentialsToStore(common), profile->credentials);
  if (auto checked = CheckProfile(options.name, *profile); !checked) {
    return Complain(checked.error().message, kUsage);
  }
  profiles.by_name[options.name] = *profile;
  return Save(common, profiles, options.name);
}

int Use(const Common& common, const ProfileOptions& options, Profiles profiles) {
  if (auto found = profiles.Find(options.name); !found) return Complain(found.error().message);
  profiles.current = options.name;
  return Save(common, profiles, options.name);
}

int Delete(const Common& common, const ProfileOptions& options, Profiles profiles) {
  if (auto found = profiles.Find(options.name); !found) return Complain(found.error().message);
  if (int code = ConfirmedIfAttended(common, "Delete the profile " + options.name + "?");
      code != kOk)
    return code;
  profiles.by_name.erase(options.name);
  if (profiles.current == options.name) profiles.current.clear();
  return Save(common, profiles, options.name);
}

int List(const Common& common) {
  const auto profiles = LoadProfiles();
  if (!profiles) return Complain(profiles.error().message);
  Listing listing({"profile", "current", "bootstrap", "description", "credentials"});
  listing.OnlyIfWide({"credentials"});
  for (const auto& [name, profile] : profiles->by_name) {
    listing.Add({name, name == profiles->current, profile.bootstrap, profile.description,
                 JsonOf(profile.credentials)});
  }
  Print(common, listing);
  return kOk;
}

int Current(const Common& common) {
  const auto meant = FindDestination(common);
  if (!meant) return Complain(meant.error().message, kUsage);
  Json current = {{"profile", meant->profile.empty() ? Json() : Json(meant->profile)},
                  {"bootstrap", meant->endpoints},
                  {"chosen_by", meant->chosen_by}};
  current.update(JsonOf(meant->credentials));
  if (!meant->credentials.password.empty()) current["password_from"] = "WEIR_CLI_PASSWORD";
  PrintObject(common, current);
  return kOk;
}

}  // namespace

void AddProfileCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun =
      app.add_subcommand("profile", "Save cluster addresses and credentials as named profiles");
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
      add("create", "Create a profile; the first one becomes the default",
          "They are kept in ~/.config/weir/profiles.yaml, or under $XDG_CONFIG_HOME.\n"
          "A profile also keeps --tls, --tls-ca, --tls-cert, --tls-key, --user, --password-file\n"
          "and --token-file: the paths, never a secret.\n"
          "Examples:\n  weir profile create prod --bootstrap node-1:9292,node-2:9292\n"
          "  weir profile create prod --bootstrap node-1:9292 --tls-ca ca.crt --user alice");
  CLI::App* set =
      add("set", "Change a profile's address or credentials",
          "Options that you leave out keep their values, but a new user, certificate or token\n"
          "replaces the old login.\n"
          "Examples:\n"
          "  weir profile set prod --user alice --password-file alice.password\n"
          "  weir profile set prod --tls-ca ca.crt --tls-cert admin.crt --tls-key admin.key");
  for (CLI::App* verb : {create, set}) {
    verb->add_option("-b,--bootstrap", invocation.common.bootstrap, "Storage nodes, host:port,...");
    verb->add_option_function<std::string>(
        "-d,--description", [options](const std::string& text) { options->description = text; },
        "A description of the profile");
  }
  changes(set, Set);
  create->add_flag("--replace", options->replace, "Replace an existing profile of this name");
  changes(create, Create);
  changes(add("use", "Make a profile the default", "Examples:\n  weir profile use prod"), Use);
  OnNamed(add("list", "List the profiles", "Examples:\n  weir profile list"), invocation, List);
  OnNamed(add("current", "Show which cluster and credentials are in use, and why",
              "The cluster is the first of: --bootstrap, --profile, $WEIR_BOOTSTRAP,\n"
              "$WEIR_PROFILE, the dev cluster in ./.weir, the default profile. Credentials come\n"
              "from the options, the variables WEIR_CLI_*, and the chosen profile or dev cluster.\n"
              "Examples:\n"
              "  weir profile current"),
          invocation, Current);
  CLI::App* remove = add("delete", "Delete a profile; its cluster is not affected",
                         "Examples:\n  weir profile delete prod");
  AddYes(remove, invocation);
  changes(remove, Delete);
}

}  // namespace weir::cli
