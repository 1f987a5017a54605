// SPDX-License-Identifier: Apache-2.0
// The options of `weir mirror check`, `create` and `update`, and the definition that they give.
#pragma once

#include <CLI/CLI.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/mirroring/source/source_settings.h"
#include "common/base/error.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::cli {

// What is absent or empty was not given.
struct SpecArguments {
  SourceSettings source;
  std::string config_file;
  std::string password_file;
  std::string registry_password_file;
  std::vector<std::string> topics;
  std::vector<std::string> excluded_topics;
  std::vector<std::string> groups;
  std::vector<std::string> excluded_groups;
  std::vector<std::string> excluded_settings;
  std::vector<std::string> skip_expired_topics;
  std::optional<bool> copies_acls;
  std::optional<bool> copies_quotas;
  std::optional<bool> follows_deletions;
  std::optional<bool> skips_expired;
  std::string throttle;
  std::optional<int32_t> replication_factor;
  std::string sync_interval;
  // Options that go back to their defaults, without their dashes.
  std::vector<std::string> resets;
};

void AddSpecOptions(CLI::App* verb, SpecArguments& arguments);
void AddResetOption(CLI::App* verb, SpecArguments& arguments);

struct MirrorDefinition {
  admin::v1::MirrorSpec spec;
  admin::v1::MirrorSecrets secrets;
};

// These read files, print warnings, and may prompt for a password.
Result<MirrorDefinition> NewDefinition(const SpecArguments& arguments);
// Has only the secrets that were given.
Result<MirrorDefinition> ChangedDefinition(const SpecArguments& arguments,
                                           const admin::v1::MirrorSpec& before);

}  // namespace weir::cli
