// SPDX-License-Identifier: Apache-2.0
#include "cli/profile/profiles.h"

#include <unistd.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>

#include "cli/output/whole_file.h"
#include "cli/output/yaml.h"
#include "cli/words/quantity.h"
#include "common/flags/paths.h"
#include "common/input/bounded_read.h"
#include "common/text/nearest.h"

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

fs::path ProfilesPath() {
  for (auto [variable, within] :
       {std::pair("XDG_CONFIG_HOME", "weir"), std::pair("HOME", ".config/weir")}) {
    const char* folder = std::getenv(variable);
    const std::string path = folder == nullptr ? "" : flags::PathIn(folder).value_or("");
    if (!path.empty()) return fs::path(path) / within / "profiles.yaml";
  }
  return {};
}

std::unexpected<Error> WrongAt(const YAML::Mark& mark, const std::string& what) {
  return Fail(Error::Kind::kInvalid, "line " + std::to_string(mark.line + 1) + ": " + what);
}

// What is not understood would be lost with the next change.
Result<void> CheckKeys(const YAML::Node& node, const std::string& one, const std::string& other) {
  const std::string right = "write '" + one + ":' or '" + other + ":' here";
  if (!node.IsMap()) return WrongAt(node.Mark(), right);
  for (const auto& member : node) {
    const std::string key = member.first.Scalar();
    if (key != one && key != other)
      return WrongAt(member.first.Mark(), right + ", not '" + key + ":'");
  }
  return {};
}

std::string TextIn(const YAML::Node& node) { return node ? node.Scalar() : ""; }

Result<void> ReadCredential(const YAML::Node& key, const YAML::Node& value, Credentials& into) {
  const std::string& name = key.Scalar();
  if (name == "tls") {
    if (YAML::convert<bool>::decode(value, into.tls)) return {};
    return WrongAt(key.Mark(), "write 'tls: true' or 'tls: false'");
  }
  if (name == "password" || name == "token") {
    return WrongAt(key.Mark(), "a profile holds no secret: write '" + name + "_file:' and a path");
  }
  std::string known = "write 'bootstrap:', 'description:', 'tls:'";
  for (const CredentialField& field : kCredentialFields) {
    known += std::string(", '") + field.key + ":'";
    if (name != field.key) continue;
    into.*field.member = value.Scalar();
    return {};
  }
  return WrongAt(key.Mark(), known + " here, not '" + name + ":'");
}

Result<Profile> ReadProfile(const YAML::Node& node) {
  if (!node.IsMap()) return WrongAt(node.Mark(), "write 'bootstrap:' or 'description:' here");
  Profile profile{TextIn(node["bootstrap"]), TextIn(node["description"])};
  for (const auto& member : node) {
    if (member.first.Scalar() == "bootstrap" || member.first.Scalar() == "description") continue;
    auto read = ReadCredential(member.first, member.second, profile.credentials);
    if (!read) return std::unexpected(read.error());
  }
  return profile;
}

// An alias repeats a text without taking space in the file.
size_t TextBytesOf(const YAML::Node& profile) {
  size_t bytes = 0;
  if (!profile.IsMap()) return bytes;
  for (const auto& member : profile)
    bytes += member.first.Scalar().size() + member.second.Scalar().size();
  return bytes;
}

std::string TooManyProfiles() {
  return "the profiles may have at most " + std::to_string(input::kProfiles.bytes_max >> 20) +
         " MiB together: delete or shorten some";
}

Result<Profiles> Read(const YAML::Node& root) {
  if (root.IsNull()) return Profiles();
  if (auto keys = CheckKeys(root, "current", "profiles"); !keys)
    return std::unexpected(keys.error());
  Profiles profiles{.current = TextIn(root["current"])};
  const YAML::Node all = root["profiles"];
  if (all && !all.IsNull() && !all.IsMap())
    return WrongAt(all.Mark(), "write 'NAME:' for each profile");
  size_t expanded_bytes = 0;
  for (const auto& each : all) {
    expanded_bytes += TextBytesOf(each.second);
    if (expanded_bytes > input::kProfiles.bytes_max)
      return WrongAt(each.first.Mark(), TooManyProfiles());
    const auto profile = ReadProfile(each.second);
    if (!profile) return std::unexpected(profile.error());
    const std::string name = each.first.Scalar();
    const auto checked = CheckProfile(name, *profile);
    if (!checked) return WrongAt(each.first.Mark(), checked.error().message);
    if (!profiles.by_name.emplace(name, *profile).second) {
      return WrongAt(each.first.Mark(), name + " is there twice; give one another name");
    }
  }
  return profiles;
}

}  // namespace

Result<Profile> Profiles::Find(const std::string& name) const {
  if (const auto found = by_name.find(name); found != by_name.end()) return found->second;
  std::vector<std::string> names;
  for (const auto& [each, profile] : by_name) names.push_back(each);
  const auto nearest = Nearest(name, names);
  return Fail(Error::Kind::kInvalid, "there is no profile " + name +
                                         (nearest ? "; did you mean " + *nearest + "?"
                                                  : "; see which there are: weir profile list"));
}

Result<void> CheckProfile(const std::string& name, const Profile& profile) {
  auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
  };
  if (name.empty() || !std::ranges::all_of(name, is_plain)) {
    return Fail(Error::Kind::kInvalid,
                "'" + name + "' is no name for a profile: write letters, digits, '.', '_' and '-'");
  }
  if (profile.bootstrap.contains("://")) {
    return Fail(Error::Kind::kInvalid,
                "'" + profile.bootstrap + "' is a URL: write host:port alone");
  }
  if (auto endpoints = ParseEndpoints(profile.bootstrap); !endpoints)
    return std::unexpected(endpoints.error());
  return CheckCredentials(profile.credentials);
}

Json JsonOf(const Credentials& credentials) {
  Json fields = Json::object();
  if (credentials.tls) fields["tls"] = true;
  for (const CredentialField& field : kCredentialFields) {
    if (!(credentials.*field.member).empty()) fields[field.key] = credentials.*field.member;
  }
  return fields;
}

std::string ToText(const Profiles& profiles) {
  Json all = Json::object();
  for (const auto& [name, profile] : profiles.by_name) {
    all[name] = {{"bootstrap", profile.bootstrap}, {"description", profile.description}};
    all[name].update(JsonOf(profile.credentials));
  }
  return YamlOf({{"current", profiles.current}, {"profiles", all}}) + "\n";
}

Result<Profiles> ParseProfiles(const std::string& text) {
  try {
    return Read(YAML::Load(text));
  } catch (const YAML::Exception& error) {
    return WrongAt(error.mark, "that is no YAML: " + error.msg);
  }
}

Result<Profiles> LoadProfiles() {
  const fs::path path = ProfilesPath();
  if (access(path.c_str(), F_OK) != 0) return Profiles();
  const auto text = input::ReadFile(path, input::kProfiles);
  if (!text) return std::unexpected(text.error());
  auto profiles = ParseProfiles(*text);
  if (!profiles) return std::unexpected(profiles.error().While(path.string()));
  return profiles;
}

std::string ProfilesDirectory() { return ProfilesPath().parent_path().string(); }

Result<void> SaveProfiles(const Profiles& profiles) {
  const fs::path path = ProfilesPath();
  if (path.empty())
    return Fail(Error::Kind::kInvalid, "profiles have no place: set HOME or XDG_CONFIG_HOME");
  const std::string text = ToText(profiles);
  if (text.size() > input::kProfiles.bytes_max)
    return Fail(Error::Kind::kInvalid, TooManyProfiles());
  return WriteWholeFile(path, text, Readers::kOwner);
}

}  // namespace weir::cli
