// SPDX-License-Identifier: Apache-2.0
// The part of the schema registry that validates produced records, and reports which schemas are in
// use.
#pragma once

#include "proto/node/node_schema_usage.pb.h"
#include "storage/features/schemas/replica/registry.h"
#include "storage/features/schemas/validation/gap_watch.h"
#include "storage/features/schemas/validation/schema_gate.h"
#include "storage/shard/feature.h"

namespace weir::registry {

class ValidationFeature final : public storage::FeatureOf<ValidationFeature> {
 public:
  // `registry` outlives it.
  explicit ValidationFeature(Registry& registry)
      : FeatureOf(registry.core()), registry_(registry), gate_(registry), gaps_(registry) {}

  void Start(storage::FeaturePorts& ports) override {
    if (shards_.front() != this) gate_.ShareBufferWith(shards_.front()->gate_);
    ports.append_gate = &gate_;
  }
  void ImageReceived(const metadata::Image& before, const metadata::Image& after) override {
    gate_.ImageChanged(before, after);
  }
  void Tick() override {
    gate_.Tick();
    gaps_.Tick();
  }
  void ReportHealth(node::v1::HealthReport& report) override {
    gaps_.Report(gate_.usage(), report);
  }

  host::Methods ClientMethods() override;
  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;
  host::Task<telemetry::Reading> ReadMetrics(Duration patience) override;

 private:
  host::Task<Answer<node::v1::GetSchemaUsageResponse>> ServeGetUsage(
      node::v1::GetSchemaUsageRequest request);

  Registry& registry_;
  SchemaGate gate_;
  GapWatch gaps_;
};

}  // namespace weir::registry
