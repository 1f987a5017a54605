// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/update_features.h"

#include <set>

#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/asking.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster/kafka_features.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Upgrades = std::vector<admin::v1::UpgradeFeatureRequest>;

// In which direction a level is to go, in Kafka's numbers: the others go down.
constexpr int8_t kUpgrade = 1;

weir::Answer<Upgrades> UpgradesIn(const UpdateFeaturesRequest& request) {
  const auto& fixed_levels = KafkaFeatureLevels();
  std::set<std::string_view> named;
  Upgrades upgrades;
  for (const auto& update : request.feature_updates) {
    const std::string feature(update.feature);
    if (!named.insert(update.feature).second) {
      return Refuse(ErrorCode::kInvalidRequest, "feature '" + feature + "' is named twice");
    }
    if (update.upgrade_type != kUpgrade) {
      return Refuse(ErrorCode::kInvalidUpdateVersion,
                    "feature '" + feature + "' cannot go down: levels only rise");
    }
    if (const auto fixed = fixed_levels.find(update.feature); fixed != fixed_levels.end()) {
      if (update.max_version_level == fixed->second) continue;
      return Refuse(ErrorCode::kInvalidUpdateVersion,
                    "feature '" + feature + "' is at level " + std::to_string(fixed->second) +
                        " and cannot be set: it follows from the version of Weir");
    }
    auto& upgrade = upgrades.emplace_back();
    upgrade.set_name("features/" + feature);
    upgrade.set_level(update.max_version_level);
  }
  return upgrades;
}

host::Task<weir::Answer<void>> Upgrade(Broker& broker, host::Caller caller, Upgrades upgrades,
                                       bool validate_only) {
  for (admin::v1::UpgradeFeatureRequest& upgrade : upgrades) {
    upgrade.set_validate_only(validate_only);
    auto done = co_await AskFor<admin::v1::UpgradeFeatureResponse>(
        broker, caller, admin::v1::Features::kUpgradeFeature, upgrade);
    if (!done) co_return std::unexpected(done.error());
  }
  co_return weir::Answer<void>();
}

// All of them, or none.
host::Task<weir::Answer<void>> Update(Broker& broker, host::Caller caller,
                                      const UpdateFeaturesRequest& request) {
  auto upgrades = UpgradesIn(request);
  if (!upgrades) co_return std::unexpected(upgrades.error());
  auto possible = co_await Upgrade(broker, caller, *upgrades, true);
  if (!possible || request.validate_only) co_return possible;
  co_return co_await Upgrade(broker, caller, *upgrades, false);
}

host::Task<void> Respond(Broker& broker, std::shared_ptr<Call<UpdateFeaturesApi>> call) {
  const weir::Answer<void> updated = co_await Update(broker, call->caller(), call->request());
  UpdateFeaturesResponse response{.error_message = std::nullopt};
  if (!updated) {
    // The admin API's code for a level that cannot be set is not the one that Kafka uses here.
    const ErrorCode code = updated.error().code;
    response.error_code = static_cast<int16_t>(
        code == ErrorCode::kFeatureUpdateFailed ? ErrorCode::kInvalidUpdateVersion : code);
    response.error_message = updated.error().message;
    co_return call->Answer(response);
  }
  for (const auto& update : call->request().feature_updates) {
    response.results.push_back({.feature = update.feature, .error_message = std::nullopt});
  }
  call->Answer(response);
}

}  // namespace

void UpdateFeaturesApi::Serve(Broker& broker, std::shared_ptr<Call<UpdateFeaturesApi>> call) {
  if (AnswerIfDenied(broker, *call, AclOperation::kAlter)) return;
  host::Spawn(Respond(broker, std::move(call)));
}

}  // namespace weir::kafka
