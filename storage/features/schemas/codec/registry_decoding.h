// SPDX-License-Identifier: Apache-2.0
// Decodes for one reader. A job runs on a snapshot as if that were current and the reader could
// read every schema. The strand then checks both for the schemas that the records named, and
// discards the run if either was wrong. So the usual case costs no call and no second run.
#pragma once

#include <memory>
#include <set>
#include <utility>

#include "storage/features/schemas/codec/snapshot_decoder.h"
#include "storage/features/schemas/replica/registry.h"
#include "storage/shard/record_schemas.h"

namespace weir::registry {

class RegistryDecoding final : public storage::Decoding,
                               public std::enable_shared_from_this<RegistryDecoding> {
 public:
  // `registry` outlives it.
  RegistryDecoding(Registry& registry, storage::TopicReader reader)
      : registry_(registry), reader_(std::move(reader)) {}

  host::Task<Answer<void>> Run(host::Work* work, Job job) override;
  host::Task<Answer<WallTime>> Confirm() override;

 private:
  using DecoderPtr = std::shared_ptr<SnapshotDecoder>;

  static host::Task<Answer<void>> RunUntilSettled(std::shared_ptr<RegistryDecoding> self,
                                                  host::Work* work, std::shared_ptr<const Job> job);
  host::Task<DecoderPtr> RunOnce(host::Work* work, std::shared_ptr<const Job> job,
                                 std::set<SchemaKey> denied);
  host::Task<Outcome<void>> CatchUp();
  // Whether a newer state could give another result.
  bool IsInDoubt(const SnapshotDecoder& decoder) const;
  host::Task<std::set<SchemaKey>> FindDenied(DecoderPtr decoder) const;

  Registry& registry_;
  const storage::TopicReader reader_;
  // Without `needs_certainty` it catches up only once.
  bool has_caught_up_ = false;
  // Schemas of other subjects than the topic's own, which a current state has chosen.
  std::set<SchemaKey> confirmed_;
};

}  // namespace weir::registry
