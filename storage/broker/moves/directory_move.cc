// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/moves/directory_move.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/planted_bug.h"
#include "proto/node/replica_moves.pb.h"
#include "storage/partition/proto_ids.h"

namespace weir::broker {
namespace {

// Nothing reports that the source is open again, or has written its last records.
constexpr Duration kPollInterval = std::chrono::milliseconds(100);
constexpr Duration kPausedPollInterval = std::chrono::milliseconds(5);
constexpr Duration kCallInterval = std::chrono::milliseconds(200);
// For the work on the disks. It is half of the time after which a follower leaves the ISR.
constexpr Duration kPauseMax = std::chrono::seconds(5);

// A pause takes effect only afterwards, so the log can still grow.
bool IsHandingOver(partition::Partition* replica) {
  return replica != nullptr && replica->handover().is_under_way();
}

}  // namespace

DirectoryMove::DirectoryMove(Environment& environment, PartitionId id, Directory& source,
                             Directory& target, std::function<void()> ended)
    : environment_(environment),
      id_(id),
      source_(source),
      target_(target),
      ended_(std::move(ended)),
      step_soon_(environment.host.strand, [this] { Step(); }),
      timer_(environment.host.strand, [this] { Step(); }),
      future_(id, {.folders = environment.partitions.folders(),
                   .directory = target,
                   .throttle = environment.throttle,
                   .source = [this] { return SourceReplica(); },
                   .changed = [this] { Review(); }}) {
  LOG(INFO) << "moving " << id << " from " << source.path() << " to " << target.path();
  Enter(Phase::kCopying);
}

void DirectoryMove::Enter(Phase phase) {
  phase_ = phase;
  const bool is_paused =
      phase == Phase::kPaused || phase == Phase::kSealing || phase == Phase::kSwitching;
  std::optional<ReplicaMove> move = ReplicaMove{&target_, is_paused};
  if (PLANTED_BUG("move: the replica serves during the switch")) move->is_paused = false;
  if (phase == Phase::kEnded) move.reset();
  environment_.partitions.SetMove(id_, move);
  Review();
}

void DirectoryMove::Step() {
  if (phase_ == Phase::kEnded) return ended_();
  const bool is_urgent = phase_ == Phase::kPaused;
  timer_.Set(environment_.host.clock.Now() + (is_urgent ? kPausedPollInterval : kPollInterval));
  if (phase_ == Phase::kDiscarding) return Discard();
  if (phase_ == Phase::kSwitching) return Switch();
  if (const auto why = WhyAbandon()) return Abandon(*why);
  if (phase_ == Phase::kCopying) return Copy();
  if (phase_ == Phase::kPaused) return CopyTail();
  if (!future_.is_sealed()) return;
  call_not_before_ = {};
  Enter(Phase::kSwitching);
}

// After an earlier move, the replica may still be open in the directory that it has left.
partition::Partition* DirectoryMove::SourceReplica() const {
  const Partitions& partitions = environment_.partitions;
  return partitions.DirectoryOf(id_) == &source_ ? partitions.Find(id_) : nullptr;
}

std::optional<DirectoryId> DirectoryMove::AssignedDirectory() const {
  const metadata::Partition* record = image().partitions.Find(id_);
  const metadata::Replica* replica = record == nullptr ? nullptr : record->ReplicaOn(self());
  if (replica == nullptr) return std::nullopt;
  return replica->directory;
}

bool DirectoryMove::IsPauseOverdue() const {
  return environment_.host.clock.Now() > paused_at_ + kPauseMax;
}

std::optional<std::string> DirectoryMove::WhyAbandon() const {
  if (AssignedDirectory() != source_.id()) return "the replica is no longer assigned there";
  if (!source_.works() || !target_.works()) return "one of the two directories has failed";
  if (future_.failure()) return future_.failure()->message;
  if (phase_ == Phase::kSealing && IsPauseOverdue()) return "syncing the copy takes too long";
  return std::nullopt;
}

void DirectoryMove::Abandon(const std::string& why) {
  LOG(ERROR) << "cannot move " << id_ << " from " << source_.path() << " to " << target_.path()
             << ": " << why;
  has_failed_ = true;
  Enter(Phase::kDiscarding);
}

void DirectoryMove::Cancel() {
  has_failed_ = false;
  if (phase_ >= Phase::kSwitching) return;
  LOG(INFO) << "the move of " << id_ << " to " << target_.path() << " is cancelled";
  Enter(Phase::kDiscarding);
}

void DirectoryMove::Copy() {
  if (environment_.partitions.folders().IsRemovingStrays(target_)) return;
  const Instant now = environment_.host.clock.Now();
  if (!environment_.throttle.IsReady(now)) {
    timer_.Set(std::min(environment_.throttle.ReadyAt(), now + kPollInterval));
  } else if (future_.is_idle()) {
    future_.Advance();
  }
  // A pause that began without a controller would last until there is one.
  if (future_.is_nearly_complete()) CallController(/*validate_only=*/true);
}

// The throttle does not hold up a paused replica.
void DirectoryMove::CopyTail() {
  if (IsPauseOverdue()) {
    call_not_before_ = environment_.host.clock.Now() + kPauseMax;
    return Enter(Phase::kCopying);
  }
  if (!future_.is_idle()) return;
  if (!future_.IsComplete()) return future_.Advance();
  if (IsHandingOver(SourceReplica())) return;
  future_.Seal();
  Enter(Phase::kSealing);
}

// An earlier call may still take effect, unless the metadata shows that it cannot.
void DirectoryMove::Switch() {
  const std::optional<DirectoryId> assigned = AssignedDirectory();
  if (assigned == target_.id()) {
    LOG(INFO) << id_ << " has moved to " << target_.path();
    return Enter(Phase::kEnded);
  }
  if (assigned != source_.id()) return Abandon("the replica is no longer assigned there");
  const metadata::Node* node = image().nodes.Find(self());
  if (node == nullptr || !node->Offers(target_.id())) return Abandon("the target has failed");
  if (target_.works()) CallController(/*validate_only=*/false);
}

void DirectoryMove::Discard() {
  if (future_.is_discarded()) return Enter(Phase::kEnded);
  if (future_.is_idle()) future_.Discard();
}

void DirectoryMove::CallController(bool validate_only) {
  const metadata::Node* node = image().nodes.Find(self());
  if (is_calling_ || environment_.host.clock.Now() < call_not_before_ || node == nullptr) return;
  node::v1::SwitchDirectoryRequest request;
  request.set_node_id(self().value());
  request.set_node_epoch(node->epoch.value());
  partition::PutId(id_, &request);
  request.set_partition_epoch(image().partitions.Find(id_)->partition_epoch.value());
  request.set_directory_id(target_.id().ToBytes());
  request.set_validate_only(validate_only);
  is_calling_ = true;
  environment_.call_controller(
      node::v1::ReplicaMoves::kSwitchDirectory, Bytes::FromString(request.SerializeAsString()),
      lifetime_.Bind([this](const host::CallStatus& status, const Pieces&) {
        is_calling_ = false;
        const Instant now = environment_.host.clock.Now();
        call_not_before_ = now + kCallInterval;
        if (!status.ok()) {
          LOG_EVERY_T(WARNING, 10) << id_ << " cannot switch directories yet: " << status.message;
        } else if (phase_ == Phase::kCopying && future_.is_nearly_complete() &&
                   !IsHandingOver(SourceReplica())) {
          paused_at_ = now;
          Enter(Phase::kPaused);
        }
      }));
}

}  // namespace weir::broker
