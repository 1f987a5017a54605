// SPDX-License-Identifier: Apache-2.0
// Runs the rounds of the mirrors that are this node's, in its first shard, and tells how they go.
// Every shard takes their offsets to the group coordinators.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "proto/node/mirroring.pb.h"
#include "storage/features/mirroring/groups/core/local_offset.h"
#include "storage/shard/feature.h"

namespace weir::mirror {

class SyncFeature : public storage::FeatureOf<SyncFeature> {
 public:
  explicit SyncFeature(const storage::ShardCore& core);
  ~SyncFeature() override;

  void ImageApplied(const metadata::Image& before, const metadata::Image& after) override;

  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;
  void ReportHealth(node::v1::HealthReport& report) override;

 private:
  struct Running;

  void Assign(const metadata::Image& image);
  void Wake(const std::string& mirror, bool copies_more);
  // With `groups`, it also compares this cluster with what the rounds last read.
  Answer<node::v1::ReadSyncResponse> Describe(
      const std::string& mirror, const std::optional<Answer<LocalGroups>>& groups) const;
  host::Task<Answer<node::v1::ReadSyncResponse>> ServeReadSync(node::v1::ReadSyncRequest request);

  // By the mirror's name.
  std::map<std::string, std::unique_ptr<Running>> running_;
};

}  // namespace weir::mirror
