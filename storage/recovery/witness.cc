// SPDX-License-Identifier: Apache-2.0
#include "storage/recovery/witness.h"

#include <algorithm>
#include <utility>

#include "common/edge/methods.h"
#include "common/metadata/snapshot.h"
#include "proto/node/witness.pb.h"
#include "storage/recovery/set_aside.h"

namespace weir::storage {
namespace {

using node::v1::TestifyRequest;
using node::v1::Testimony;

constexpr Duration kToldEvery = std::chrono::milliseconds(500);

Testimony Testify(const session::Session& session, const TestifyRequest& request) {
  const session::SessionConfig& config = session.config();
  Testimony said;
  if (!config.cluster.is_nil()) said.set_cluster_id(config.cluster.ToBytes());
  said.set_node_id(config.node.value());
  said.set_applied_index(session.image().index.value());
  said.set_mark(std::ranges::max(config.marks).value());
  said.set_active_controller(session.active_controller());
  if (request.with_snapshot()) said.set_snapshot(metadata::WriteSnapshot(session.image()));
  return said;
}

}  // namespace

node::v1::LogEnds LogEndsOf(const broker::Partitions& partitions,
                            const std::vector<PartitionId>& ids, era::Era era) {
  node::v1::LogEnds ends;
  for (const PartitionId& id : ids) {
    const partition::Partition* here = partitions.Find(id);
    const log::Log* log = here ? here->settled_log() : nullptr;
    // Until it has heard that nobody leads, its log may grow.
    if (!log || here->state().assignment.leader_epoch != LeaderEpoch(era::FirstEpoch(era)))
      continue;
    auto* end = ends.add_ends();
    end->set_topic_id(id.topic.ToBytes());
    end->set_partition(id.index.value());
    end->set_last_epoch(log->epochs().latest().value_or(kNoLeaderEpoch).value());
    end->set_end_offset(log->end().value());
  }
  return ends;
}

Witness::Witness(host::Host host, const session::Session& session, Config config)
    : clock_(host.clock),
      session_(session),
      config_(std::move(config)),
      era_(era::Of(config_.mark)),
      timer_(host.strand, [this] { TellLogEnds(); }) {}

host::Methods Witness::Methods() const {
  host::Methods methods;
  methods[node::v1::Witness::kTestify] = edge::Unary<TestifyRequest, Testimony>(
      [this](const host::Caller&, const TestifyRequest& request, auto respond) {
        respond(host::CallStatus::Ok(), Testify(session_, request));
      });
  return methods;
}

bool Witness::Admits(const metadata::Image& snapshot) {
  const era::Era era = era::Of(snapshot.index);
  if (era == era::Era(0)) return true;
  // Another recovery of the same copy has had the same era, so the quorum must know the mark too.
  const metadata::Node* self = snapshot.nodes.Find(session_.config().node);
  if (session_.image().index == LogIndex(0) && !std::exchange(has_seen_snapshot_, true) &&
      self != nullptr)
    era_ = std::min(era_, era::Of(self->mark));
  if (era > era_ && session_.image().index == LogIndex(0)) {
    BeginSetAside(snapshot);
    return false;
  }
  if (era > era_ && LosesReplica(snapshot)) {
    config_.fail(
        {Error::Kind::kUnavailable,
         "the quorum was recovered, and does not know all replicas that are open here: start "
         "this node again, and it sets them aside"});
    return false;
  }
  era_ = era;
  doubted_.clear();
  for (const auto& [id, partition] : snapshot.partitions) {
    const bool is_here = partition.ReplicaOn(session_.config().node) != nullptr;
    if (is_here && era::AwaitsLongestLog(snapshot, partition)) doubted_.push_back(id);
  }
  timer_.Set(clock_.Now());
  return true;
}

bool Witness::LosesReplica(const metadata::Image& snapshot) const {
  const NodeId self = session_.config().node;
  return std::ranges::any_of(session_.image().partitions, [&](const auto& each) {
    const metadata::Replica* held = each.second.ReplicaOn(self);
    const metadata::Partition* after = held ? snapshot.partitions.Find(each.first) : nullptr;
    return held && (!after || std::ranges::count(after->replicas, *held) == 0);
  });
}

void Witness::BeginSetAside(const metadata::Image& snapshot) {
  if (std::exchange(is_setting_aside_, true)) return;
  auto done = [this, era = era::Of(snapshot.index)](const Result<void>& how) {
    if (!how)
      return config_.fail(
          how.error().While("setting aside what the recovered quorum does not know"));
    is_setting_aside_ = false;
    era_ = era;
  };
  host::Spawn<Result<void>>(SetAside(config_.folders, session_.config().node, snapshot),
                            lifetime_.Bind(done));
}

void Witness::TellLogEnds() {
  const metadata::Image& image = session_.image();
  std::erase_if(doubted_, [&](const PartitionId& id) {
    const metadata::Partition* partition = image.partitions.Find(id);
    return !partition || !era::AwaitsLongestLog(image, *partition);
  });
  if (doubted_.empty()) return;
  config_.tell_log_ends(doubted_);
  timer_.Set(clock_.Now() + kToldEvery);
}

}  // namespace weir::storage
