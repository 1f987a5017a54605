// SPDX-License-Identifier: Apache-2.0
// Features, and up to which level all processes can go along.
#include <utility>
#include <vector>

#include "common/metadata/features.h"
#include "controller/decide/levels.h"
#include "controller/service/admin_methods.h"
#include "controller/service/names.h"

namespace weir::service {
namespace {

// All that take part but this one, which is active.
std::vector<metadata::Voter> OtherControllers(const metadata::Image& image) {
  std::vector<metadata::Voter> others = image.voters;
  std::erase_if(others, [&](const auto& voter) { return voter.id == image.opened_by; });
  return others;
}

// By the image of the moment in which the others were asked.
void ListFeatures(const AdminCalls* calls, edge::Respond<admin::v1::ListFeaturesResponse> respond) {
  auto list = [asked_at = calls->image(),
               respond = std::move(respond)](const AdminCalls::Said& others) mutable {
    admin::v1::ListFeaturesResponse response;
    response.set_metadata_index(asked_at.index.value());
    for (const metadata::FeatureRange& ours : metadata::SupportedFeatures()) {
      auto* feature = response.add_features();
      feature->set_name("features/" + ours.name);
      const int32_t* level = asked_at.features.Find(ours.name);
      feature->set_level(level ? *level : 0);
      decide::CommonLevels common = decide::CommonLevelsOf(asked_at, ours, others);
      feature->set_min_level(common.min_level);
      feature->set_max_level(common.max_level);
      for (std::string& name : common.behind) feature->add_behind(std::move(name));
    }
    respond(host::CallStatus::Ok(), std::move(response));
  };
  calls->Inquire(OtherControllers(calls->image()), std::move(list));
}

Answer<decide::UpgradeFeature> UpgradeIn(const admin::v1::UpgradeFeatureRequest& request) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  auto feature = FeatureIn(request.name());
  if (!feature) return std::unexpected(feature.error());
  return decide::UpgradeFeature{*feature, request.level(), metadata::SupportedFeatures(),
                                request.validate_only(), *request_id};
}

// Whether all can go along, each of the others says itself.
void UpgradeFeature(const AdminCalls* calls, const admin::v1::UpgradeFeatureRequest& request,
                    AdminCalls::Commanded then) {
  auto command = UpgradeIn(request);
  if (!command) return then(std::unexpected(command.error()));
  calls->Inquire(
      OtherControllers(calls->image()),
      [command = *std::move(command), then = std::move(then)](AdminCalls::Said others) mutable {
        command.others = std::move(others);
        then(std::move(command));
      });
}

}  // namespace

host::Methods FeatureMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[admin::v1::Features::kListFeatures] =
      calls->Ask<admin::v1::ListFeaturesRequest, admin::v1::ListFeaturesResponse>(
          [calls](const auto&, auto respond) { ListFeatures(calls, std::move(respond)); });
  methods[admin::v1::Features::kUpgradeFeature] = calls->Change<admin::v1::UpgradeFeatureResponse>(
      [calls](const admin::v1::UpgradeFeatureRequest& request, AdminCalls::Commanded then) {
        UpgradeFeature(calls, request, std::move(then));
      });
  return methods;
}

}  // namespace weir::service
