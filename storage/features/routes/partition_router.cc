// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/partition_router.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/codec/message.h"

namespace weir::route {
namespace {

// A new leader matches about this much again. Exactly once does not depend on it.
constexpr Duration kSaveEvery = std::chrono::seconds(1);
constexpr Duration kMetadataPoll = std::chrono::milliseconds(20);
constexpr Duration kBucketPoll = std::chrono::milliseconds(100);
constexpr uint32_t kGenerationsPerRestore = 1 << 16;

// Old metadata has only a mark. It ends with the next change of the ISR, so a single replica
// would keep it for ever.
bool WasElectedUncleanlySince(const Assignment& assignment, LeaderEpoch epoch) {
  const auto* partition = assignment.shard.peers->image().partitions.Find(assignment.source);
  if (partition == nullptr) return false;
  if (partition->unclean_epoch != kNoLeaderEpoch) return partition->unclean_epoch > epoch;
  return partition->recovering && partition->replicas.size() > 1 && assignment.epoch > epoch;
}

}  // namespace

PartitionRouter::PartitionRouter(Assignment assignment, RouteStatus& status, Checkpoint first)
    : assignment_(std::move(assignment)),
      status_(status),
      first_(std::move(first)),
      client_(assignment_),
      timer_(assignment_.shard.host.strand, [this] { Review(); }) {
  client_.Swap({}, [this](Versioned stored) {
    loaded_ = std::move(stored);
    Review();
  });
}

void PartitionRouter::Review() {
  partition::Partition* source = assignment_.FindSource();
  if (source == nullptr) return;
  if (loaded_) {
    // With older metadata, it would take a target's past for its present.
    if (assignment_.shard.peers->image().index < LogIndex(loaded_->metadata_index())) {
      takeover_.Fail("the metadata of the source's leader is out of date", assignment_.Now());
      return timer_.Set(assignment_.Now() + kMetadataPoll);
    }
    if (!TakeOverFrom(*loaded_, *source)) {
      takeover_.Fail("it waits for the source's leader epochs from the bucket", assignment_.Now());
      return timer_.Set(assignment_.Now() + kBucketPoll);
    }
    takeover_.Succeed();
    loaded_.reset();
  }
  if (!pipeline_) return;
  if (pipeline_->has_diverged()) RestartAfterLoss(pipeline_->position());
  if (checkpoint_.has_inherited_producer() && checkpoint_.layouts().empty() &&
      status_.differs_from_predecessor) {
    // A partition would drop records that the predecessor had meant for another one.
    StartGeneration(checkpoint_, pipeline_->position());
    CreatePipeline(pipeline_->position());
  }
  if (UpdateLayouts(checkpoint_, status_.targets, source->log()->end())) {
    durability_ = Durability::kUnsent;
  }
  // No leader sends anything before it has stored a checkpoint.
  const Offset unread = version_ == 0 ? pipeline_->position() : source->log()->end();
  if (status_.may_accept_all_json && AcceptAllJson(checkpoint_, unread)) {
    durability_ = Durability::kUnsent;
  }
  UpdateSchemaView(*pipeline_, unread);
  if (durability_ == Durability::kStored &&
      source->state().assignment.leader_epoch == assignment_.epoch) {
    source->NoteCheckpoint(assignment_.route_created_in);
  }
  StartOrStop(*pipeline_);
  Save(*pipeline_);
}

void PartitionRouter::UpdateSchemaView(Pipeline& pipeline, Offset unread) {
  if (pipeline.awaits_context() &&
      NameSchemaContext(checkpoint_, status_.schema_context, pipeline.position())) {
    durability_ = Durability::kUnsent;
  }
  if (FollowSchemaContext(checkpoint_, status_.schema_context, pipeline.position(), unread))
    durability_ = Durability::kUnsent;
  if (const auto& newer = pipeline.newer_view()) {
    checkpoint_.mutable_schemas()->set_registered_until_ms(newer->registered_until.ms);
    checkpoint_.mutable_schemas()->set_confirmed_end(newer->confirmed_end.value());
    durability_ = Durability::kUnsent;
  }
}

void PartitionRouter::StartOrStop(Pipeline& pipeline) {
  const auto found = status_.skips.find(assignment_.source);
  const auto skip = found == status_.skips.end() ? std::nullopt : std::optional(found->second);
  const bool may_run = durability_ == Durability::kStored && status_.plan != nullptr &&
                       !status_.is_paused && !status_.obstacle;
  if (std::exchange(skip_, skip) != skip || !may_run) pipeline.Stop();
  if (!may_run || pipeline.is_running()) return;
  pipeline.Start(
      {.plan = status_.plan, .targets = status_.targets, .checkpoint = checkpoint_, .skip = skip});
}

bool PartitionRouter::TakeOverFrom(const Versioned& loaded, partition::Partition& source) {
  version_ = loaded.version();
  if (version_ == 0 || !codec::ParseMessage(loaded.progress(), &checkpoint_)) {
    checkpoint_ = first_;
    // A restored route can get the metadata index, and so the producer ids, that it had before.
    const auto restores =
        static_cast<uint32_t>(assignment_.shard.peers->image().bucket.restore_count);
    checkpoint_.set_generation(restores * kGenerationsPerRestore);
    if (LeaderEpoch(first_.leader_epoch()) == kNoLeaderEpoch) {
      checkpoint_.set_leader_epoch(assignment_.epoch.value());
    }
  }
  const auto writer = source.offsets().EndOf(LeaderEpoch(checkpoint_.leader_epoch()));
  if (!writer && source.leads()) return false;
  // A later leader has written it, and this node will soon hear that it does not lead.
  if (!writer || !*writer) return true;
  const Offset writer_end = (*writer)->end;
  const bool may_lack_routed_records =
      version_ > 0 &&
      WasElectedUncleanlySince(assignment_, LeaderEpoch(checkpoint_.leader_epoch()));
  checkpoint_.set_leader_epoch(assignment_.epoch.value());
  counts_ = checkpoint_.counts();
  const bool ignores_loss = PLANTED_BUG("route: a loss below its start is ignored") &&
                            checkpoint_.position() == first_.position();
  if (Offset(checkpoint_.position()) > writer_end && !ignores_loss) {
    RestartAfterLoss(writer_end);
  } else if (may_lack_routed_records) {
    // A target's source end does not show the loss once this leader has tried to send that far.
    RestartAfterLoss(Offset(checkpoint_.position()));
  } else {
    CreatePipeline(writer_end);
  }
  return true;
}

void PartitionRouter::CreatePipeline(Offset earlier_end) {
  durability_ = Durability::kUnsent;
  Outbox outbox(ProducerOf(assignment_.route_created_in, assignment_.source, checkpoint_),
                Offset(checkpoint_.position()), earlier_end);
  pipeline_ = std::make_unique<Pipeline>(assignment_, std::move(outbox),
                                         [this](const Counts& counts) { Progressed(counts); });
}

// A deposed leader gets here too when it meets its successor's batches. It cannot store the
// checkpoint, so it sends nothing more.
void PartitionRouter::RestartAfterLoss(Offset position) {
  LOG(WARNING) << assignment_.Name() << " starts again at offset " << position
               << ": records may have been routed that this leader's log does not have";
  StartGeneration(checkpoint_, position);
  CreatePipeline(position);
}

void PartitionRouter::Save(Pipeline& pipeline) {
  if (client_.is_busy()) return;
  if (durability_ == Durability::kUnsent) {
    durability_ = Durability::kSent;
  } else if (pipeline.position() == Offset(checkpoint_.position())) {
    return;
  } else if (assignment_.Now() < next_save_) {
    return timer_.Set(next_save_);
  }
  next_save_ = assignment_.Now() + kSaveEvery;
  SetPosition(checkpoint_, pipeline.position(), counts_);
  Versioned proposed;
  proposed.set_version(version_ + 1);
  proposed.set_metadata_index(assignment_.shard.peers->image().index.value());
  proposed.set_progress(checkpoint_.SerializeAsString());
  client_.Swap(proposed,
               [this, proposed](Versioned stored) { Saved(proposed, std::move(stored)); });
}

void PartitionRouter::Saved(const Versioned& proposed, Versioned stored) {
  if (stored.version() == proposed.version() && stored.progress() == proposed.progress()) {
    version_ = stored.version();
    if (durability_ == Durability::kSent) durability_ = Durability::kStored;
  } else {
    pipeline_.reset();
    loaded_ = std::move(stored);
  }
  Review();
}

void PartitionRouter::Progressed(const Counts& counts) {
  AddCounts(counts, counts_);
  AddCounts(counts, status_.totals);
  timer_.Set(pipeline_->newer_view() ? assignment_.Now() : next_save_);
}

std::optional<Obstacle> PartitionRouter::FindObstacle() const {
  if (status_.is_paused) return std::nullopt;
  if (status_.obstacle) return status_.obstacle;
  if (loaded_) return takeover_.Lasting(assignment_.Now());
  return pipeline_ && pipeline_->is_running() ? pipeline_->obstacle() : client_.obstacle();
}

node::v1::RouteProgress PartitionRouter::Progress() const {
  node::v1::RouteProgress progress;
  progress.set_partition(assignment_.source.index.value());
  progress.set_position(pipeline_ ? pipeline_->position().value() : -1);
  progress.set_lag(pipeline_ ? pipeline_->Lag() : 0);
  *progress.mutable_counts() = counts_;
  progress.set_leader_epoch(assignment_.epoch.value());
  if (const auto obstacle = FindObstacle()) {
    progress.set_is_held(obstacle->is_hold);
    progress.set_next_step(obstacle->next_step);
    progress.set_stuck_reason(obstacle->reason);
    progress.set_stuck_for_ms((assignment_.Now() - obstacle->since) / std::chrono::milliseconds(1));
  }
  return progress;
}

}  // namespace weir::route
