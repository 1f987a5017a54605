// SPDX-License-Identifier: Apache-2.0
// Runs a Copier for each mirror whose partitions a shard leads, and tells how far they have come.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "proto/node/mirroring.pb.h"
#include "storage/features/mirroring/config.h"
#include "storage/shard/feature.h"

namespace weir::mirror {

class Copier;
class FetchMemory;

class CopyFeature : public storage::FeatureOf<CopyFeature> {
 public:
  CopyFeature(const storage::ShardCore& core, const Config& config);
  ~CopyFeature() override;

  void ImageApplied(const metadata::Image& before, const metadata::Image& after) override;
  void Opened(const PartitionId& id) override { Reconsider(id); }
  void LeadershipChanged(const PartitionId& id) override { Reconsider(id); }
  void Closing(const PartitionId& id) override;
  void HighWatermarkRaised(const PartitionId& id, Offset high_watermark) override;
  void Tick() override;

  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;
  void ReportHealth(node::v1::HealthReport& report) override;

 private:
  void Reconsider(const PartitionId& id);
  host::Task<void> ShareThrottles();
  host::Task<Answer<node::v1::ReadCopiesResponse>> ServeReadCopies(
      node::v1::ReadCopiesRequest request);

  std::shared_ptr<FetchMemory> memory_;
  // By the mirror's name. One stays for as long as its mirror, and is idle without partitions.
  std::map<std::string, std::unique_ptr<Copier>> copiers_;
  Lifetime lifetime_;
};

}  // namespace weir::mirror
