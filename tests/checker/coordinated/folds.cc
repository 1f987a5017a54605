// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/coordinated/folds.h"

#include <utility>

#include "common/metadata/internal_topics.h"
#include "common/records/batch.h"
#include "storage/coordinator/coordinators.h"
#include "storage/storage_node.h"

namespace weir::checker {
namespace {

using coordinator::Coordinators;

constexpr Duration kBetweenLooks = std::chrono::seconds(1);
constexpr size_t kReadBytes = 1 << 20;

template <class State>
struct Fold {
  State state;
  Offset end;

  void Add(const Bytes& batches) {
    records::BatchRun run(batches);
    while (const auto batch = run.Next().value()) {
      // That of groups or of transactions, by the namespace of the state.
      state = Apply(std::move(state), batch->header, batch->bytes);
      end = batch->header.end_offset();
    }
  }
};

}  // namespace

template <class State, class Find>
host::Task<void> Folds::Compare(Replica replica, Find find) {
  Fold<State> fresh;
  while (storage::StorageNode* node = cluster_.node(replica.node)) {
    partition::Partition* partition = node->Find(replica.id);
    if (partition == nullptr || partition->settled_log() == nullptr) co_return;
    if (fresh.end >= partition->high_watermark()) {
      const auto* held = (node->CoordinatorsOf(replica.id)->*find)(replica.id);
      if (held == nullptr || Offset(held->position().index) != fresh.end) co_return;
      uncompared_.erase(replica);
      if (held->committed() == fresh.state) co_return;
      co_return findings_.Add(Checker::kFolds, replica.node, " holds of ", replica.topic, '/',
                              replica.id.index, " what its log does not say up to ", fresh.end);
    }
    const auto read = co_await host::Await<Result<Bytes>>([&](auto done) {
      const Offset from = std::max(fresh.end, partition->log()->start());
      partition->ReadCommitted(from, kReadBytes, lifetime_.Bind(std::move(done)));
    });
    if (!read || read->empty()) co_return;
    fresh.Add(*read);
  }
}

void Folds::LookInFull() {
  uncompared_ = Replicas();
  cluster_.world().RunUntil([this] { return uncompared_.empty(); }, 5 * kBetweenLooks);
  for (const auto& [node, topic, id] : uncompared_) {
    findings_.Add(Checker::kFolds, node, " does not fold ", topic, '/', id.index, " to its end");
  }
}

std::set<Folds::Replica> Folds::Replicas() {
  std::set<Replica> all;
  for (const std::string& name : cluster_.node_names()) {
    const storage::StorageNode* node = cluster_.node(name);
    if (node == nullptr) continue;
    for (const auto& [id, partition] : node->image().partitions) {
      const std::string& topic = node->image().topics.Find(id.topic)->name;
      if (!metadata::IsInternalTopic(topic) || !partition.ReplicaOn(node->id())) continue;
      all.insert({name, topic, id});
    }
  }
  return all;
}

void Folds::LookOnAndOn() {
  for (const Replica& replica : Replicas()) Look(replica);
  cluster_.world().After(kBetweenLooks, lifetime_.Bind([this] { LookOnAndOn(); }));
}

void Folds::Look(const Replica& replica) {
  host::Spawn(replica.topic == metadata::kOffsetsTopic
                  ? Compare<coordinator::group::State>(replica, &Coordinators::FindGroups)
                  : Compare<coordinator::txn::State>(replica, &Coordinators::FindTransactions));
}

}  // namespace weir::checker
