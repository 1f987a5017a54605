// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/feature_list.h"

#include <glog/logging.h>

#include <utility>

namespace weir::storage {
namespace {

void AddMethods(host::Methods more, host::Methods& methods) {
  methods.merge(more);
  CHECK(more.empty()) << "two features serve " << more.begin()->first;
}

}  // namespace

FeatureList::FeatureList(std::vector<std::unique_ptr<Feature>> features)
    : features_(std::move(features)) {}

FeatureList::~FeatureList() {
  while (!features_.empty()) features_.pop_back();
}

FeaturePorts FeatureList::Start(const std::vector<const FeatureList*>& shards) {
  FeaturePorts ports;
  for (size_t i = 0; i < features_.size(); ++i) {
    std::vector<Feature*> instances;
    for (const FeatureList* shard : shards) instances.push_back(shard->features_.at(i).get());
    features_[i]->Meet(instances);
    features_[i]->Start(ports);
  }
  return ports;
}

void FeatureList::AddRulesTo(access::Guard& guard) const {
  for (const auto& feature : features_) guard.AddRules(feature->AccessRules());
}

host::Methods FeatureList::ClientMethods() const {
  host::Methods methods;
  for (const auto& feature : features_) AddMethods(feature->ClientMethods(), methods);
  return methods;
}

host::Methods FeatureList::InternalMethods() const {
  host::Methods methods;
  for (const auto& feature : features_) AddMethods(feature->InternalMethods(), methods);
  return methods;
}

Result<void> FeatureList::Listen() const {
  for (const auto& feature : features_) {
    RETURN_IF_ERROR(feature->Listen());
  }
  return {};
}

void FeatureList::Review(node::v1::HealthReport& report) const {
  for (const auto& feature : features_) {
    feature->Tick();
    feature->ReportHealth(report);
  }
}

host::Task<std::vector<telemetry::Reading>> FeatureList::ReadMetrics(Duration patience) const {
  std::vector<telemetry::Reading> readings;
  for (const auto& feature : features_) {
    telemetry::Reading reading = co_await feature->ReadMetrics(patience);
    if (reading) readings.push_back(std::move(reading));
  }
  co_return readings;
}

host::Task<Result<BackupPart>> FeatureList::BackUp(metadata::Image image) const {
  BackupPart all;
  for (const auto& feature : features_) {
    Result<BackupPart> part = co_await feature->BackUp(image);
    if (!part) co_return part;
    all.MergeFrom(*part);
  }
  co_return all;
}

}  // namespace weir::storage
