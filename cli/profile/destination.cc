// SPDX-License-Identifier: Apache-2.0
#include "cli/profile/destination.h"

#include <algorithm>
#include <cstdlib>

#include "cli/dev/processes/dev_process.h"
#include "cli/profile/profiles.h"
#include "cli/words/quantity.h"
#include "common/flags/values.h"

namespace weir::cli {
namespace {

std::string Variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : flags::Unquoted(value);
}

Result<Destination> At(const std::string& bootstrap, const std::string& chosen_by,
                       const std::string& profile = "") {
  auto endpoints = ParseEndpoints(bootstrap);
  if (!endpoints) return std::unexpected(endpoints.error().While("reading " + chosen_by));
  return Destination{*endpoints, chosen_by, profile};
}

// Without a name: the one in use.
Result<Destination> OfProfile(std::string name, const std::string& chosen_by) {
  const auto profiles = LoadProfiles();
  if (!profiles) return std::unexpected(profiles.error());
  if (name.empty()) name = profiles->current;
  if (name.empty()) {
    return Fail(Error::Kind::kNotFound,
                "which cluster? Give --bootstrap host:port or --profile, set WEIR_BOOTSTRAP, or "
                "start one here with: weir dev start");
  }
  const auto profile = profiles->Find(name);
  if (!profile) return std::unexpected(profile.error().While(chosen_by));
  return At(profile->bootstrap, chosen_by, name);
}

}  // namespace

Result<Destination> FindDestination(const std::string& bootstrap_flag,
                                    const std::string& profile_flag) {
  if (!bootstrap_flag.empty()) return At(bootstrap_flag, "--bootstrap");
  if (!profile_flag.empty()) return OfProfile(profile_flag, "--profile");
  if (auto value = Variable("WEIR_BOOTSTRAP"); !value.empty()) return At(value, "WEIR_BOOTSTRAP");
  if (auto name = Variable("WEIR_PROFILE"); !name.empty()) return OfProfile(name, "WEIR_PROFILE");
  const auto state = LoadDevState(kDevFolder);
  if (state) {
    const auto nodes = state->Endpoints(/*of_controllers=*/false);
    return Destination{
        .endpoints = nodes,
        .chosen_by = kDevFolder,
        .is_stopped = nodes.empty() || std::ranges::none_of(state->processes, IsRunning)};
  }
  if (state.error().kind != Error::Kind::kNotFound) return std::unexpected(state.error());
  return OfProfile("", "weir profile use");
}

}  // namespace weir::cli
