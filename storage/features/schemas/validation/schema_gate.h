// SPDX-License-Identifier: Apache-2.0
// Validates the schemas of the batches that a shard appends as a leader, and samples those of other
// topics. A batch whose ids are all in order passes at once, and any other goes to the CheckQueue.
// One strand.
#pragma once

#include <memory>
#include <unordered_map>

#include "storage/broker/append_gate.h"
#include "storage/features/schemas/replica/registry.h"
#include "storage/features/schemas/validation/check_queue.h"
#include "storage/features/schemas/validation/core/id_scan.h"
#include "storage/features/schemas/validation/core/usage_table.h"

namespace weir::registry {

class SchemaGate final : public broker::AppendGate {
 public:
  // `registry` outlives it.
  explicit SchemaGate(Registry& registry)
      : registry_(registry), host_(registry.core().host), queue_(registry, usage_) {}

  std::shared_ptr<records::ContentsObserver> ObserverFor(const TopicId& id) override;
  bool TryPass(const PartitionId& partition, const Bytes& batch,
               const records::ContentsObserver* observer) override;
  void Submit(Request request, Done done) override;

  void ShareBufferWith(const SchemaGate& first) { queue_.ShareBufferWith(first.queue_); }
  void ImageChanged(const metadata::Image& before, const metadata::Image& after);
  void Tick();
  const UsageTable& usage() const { return usage_; }

 private:
  struct Topic {
    RulesPtr rules;
    bool is_sample_due = false;
    SchemaResolver resolver = {};
    Instant resolver_expires = {};
  };

  // Null if this node does not know the topic.
  Topic* Find(const TopicId& id);
  // Whether the ids alone show that the batch is valid.
  bool PassesScan(const TopicId& id, Topic& topic, const Bytes& batch, const IdScan* observed);
  bool Accepts(const TopicId& id, Topic& topic, const IdScan& scan);
  void RecordSample(const TopicId& id, const IdScan& scan);

  Registry& registry_;
  const host::Host host_;
  UsageTable usage_;
  CheckQueue queue_;
  std::unordered_map<TopicId, Topic> topics_;
  Instant next_sample_;
};

}  // namespace weir::registry
