// SPDX-License-Identifier: Apache-2.0
// Clusters by name, in a YAML file of the user's that may be edited by hand.
#pragma once

#include <map>
#include <string>

#include "cli/output/listing.h"
#include "cli/profile/credentials.h"
#include "common/base/error.h"

namespace weir::cli {

struct Profile {
  // host:port,host:port,...
  std::string bootstrap;
  std::string description;
  // Invariant: without a password.
  Credentials credentials = {};
  bool operator==(const Profile&) const = default;
};

struct Profiles {
  std::map<std::string, Profile> by_name;
  // Empty: none is in use.
  std::string current;

  Result<Profile> Find(const std::string& name) const;
  bool operator==(const Profiles&) const = default;
};

Result<void> CheckProfile(const std::string& name, const Profile& profile);

// The fields that are set, except a password.
Json JsonOf(const Credentials& credentials);

std::string ToText(const Profiles& profiles);
Result<Profiles> ParseProfiles(const std::string& text);

// weir/profiles.yaml in $XDG_CONFIG_HOME, else in ~/.config. Where there is no file, there are
// none.
Result<Profiles> LoadProfiles();
// That file's directory, from which relative paths in it are taken.
std::string ProfilesDirectory();
Result<void> SaveProfiles(const Profiles& profiles);

}  // namespace weir::cli
