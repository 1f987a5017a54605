// SPDX-License-Identifier: Apache-2.0
#include "cli/profile/destination.h"

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <optional>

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
                "which cluster? Give --bootstrap host:port or --profile, set WEIR_BOOTSTRAP (weir "
                "dev run prints it), or "
                "start one here with: weir dev start");
  }
  const auto profile = profiles->Find(name);
  if (!profile) return std::unexpected(profile.error().While(chosen_by));
  auto destination = At(profile->bootstrap, chosen_by, name);
  if (!destination) return destination;
  destination->credentials = WithAbsolutePaths(profile->credentials, ProfilesDirectory());
  return destination;
}

// Nothing if no variable names a cluster.
std::optional<Result<Destination>> OfEnvironment() {
  if (auto value = Variable("WEIR_BOOTSTRAP"); !value.empty()) return At(value, "WEIR_BOOTSTRAP");
  if (auto name = Variable("WEIR_PROFILE"); !name.empty()) return OfProfile(name, "WEIR_PROFILE");
  return std::nullopt;
}

// With the credentials that its own source stores.
Result<Destination> Choose(const std::string& bootstrap_flag, const std::string& profile_flag) {
  if (!bootstrap_flag.empty()) return At(bootstrap_flag, "--bootstrap");
  if (!profile_flag.empty()) return OfProfile(profile_flag, "--profile");
  if (auto named = OfEnvironment()) return *named;
  const std::string folder = NearestDevFolder();
  if (folder != kDevFolder) {
    // Scripts that rely on the default profile must not change their cluster.
    auto profile = OfProfile("", "weir profile use");
    if (profile)
      std::cerr << "weir: using the profile " << profile->profile << ", not " << folder << '\n';
    if (const auto all = LoadProfiles(); !all || !all->current.empty()) return profile;
  }
  const auto state = LoadDevState(folder);
  if (state) return DestinationOf(*state);
  if (state.error().kind != Error::Kind::kNotFound) return std::unexpected(state.error());
  return OfProfile("", "weir profile use");
}

bool EnvironmentNamesAnother(const Destination& chosen) {
  const auto named = OfEnvironment();
  if (!named) return false;
  return !*named || !std::ranges::all_of(chosen.endpoints, [&](const std::string& endpoint) {
    return std::ranges::count((*named)->endpoints, endpoint) > 0;
  });
}

}  // namespace

Result<Destination> FindDestination(const std::string& bootstrap_flag,
                                    const std::string& profile_flag, const Credentials& options) {
  auto chosen = Choose(bootstrap_flag, profile_flag);
  if (!chosen) return chosen;
  auto environment = CredentialsInEnvironment();
  if (!environment) return std::unexpected(environment.error());
  if (environment->has_login() && EnvironmentNamesAnother(*chosen)) {
    *environment = WithoutLogin(*environment);
    chosen->ignores_environment_login = true;
  }
  // In the order in which they choose the cluster.
  Credentials& credentials = chosen->credentials;
  credentials = chosen->chosen_by == "--profile"
                    ? Merged(Merged(options, credentials), *environment)
                    : Merged(Merged(options, *environment), credentials);
  return chosen;
}

Destination DestinationOf(const DevState& state) {
  const auto nodes = state.Endpoints(/*of_controllers=*/false);
  Destination destination{
      .endpoints = nodes,
      .chosen_by = kDevFolder,
      .is_stopped = nodes.empty() || std::ranges::none_of(state.processes, IsRunning),
      .controllers = state.Endpoints(/*of_controllers=*/true)};
  if (state.is_secure && !state.processes.empty()) {
    const std::string certificates = state.processes.front().folder + "/" + kDevCertificates;
    destination.credentials = {.tls_ca = certificates + "/ca.crt",
                               .tls_cert = certificates + "/admin.crt",
                               .tls_key = certificates + "/admin.key"};
  }
  return destination;
}

Result<Credentials> ExplicitCredentials(const std::string& profile_flag,
                                        const Credentials& options) {
  const auto environment = CredentialsInEnvironment();
  if (!environment) return environment;
  Credentials credentials = options;
  if (!profile_flag.empty()) {
    const auto profile = OfProfile(profile_flag, "--profile");
    if (!profile) return std::unexpected(profile.error());
    credentials = Merged(credentials, profile->credentials);
  }
  return Merged(credentials, *environment);
}

}  // namespace weir::cli
