// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/healer.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/codec/payload.h"
#include "common/edge/serve.h"
#include "common/host/sleep.h"
#include "storage/partition/partition.h"
#include "storage/partition/proto_ids.h"
#include "storage/partition/words.h"

namespace weir::partition {
namespace {

constexpr Duration kBackoff = std::chrono::milliseconds(100);
constexpr Duration kBackoffMax = std::chrono::seconds(30);
constexpr size_t kCopyBytes = 1 << 20;
constexpr int kRecordsField = node::v1::CopyResponse::kRecordsFieldNumber;
constexpr Duration kCopyTimeout = std::chrono::seconds(10);
// Rewriting a segment does not take as long, unless the partition went away with it.
constexpr Duration kRoundMax = std::chrono::seconds(60);

}  // namespace

Healer::Healer(host::Host host, std::function<ClusterId()> cluster,
               std::function<Partition*(const PartitionId&)> find,
               std::function<std::optional<host::Endpoint>(NodeId)> endpoint_of)
    : host_(host),
      cluster_(std::move(cluster)),
      find_(std::move(find)),
      endpoint_of_(std::move(endpoint_of)),
      timer_(host.strand, [this] { round_ ? End("it takes too long") : ServeNext(); }) {}

void Healer::Heal(const PartitionId& id) {
  Ward& ward = wards_[id];
  ward.due = std::min(ward.due, host_.clock.Now());
  ServeNext();
}

void Healer::GiveUp(const PartitionId& id, AcceptedLoss loss) {
  Ward& ward = wards_[id];
  Conclude(id, ward.accepted, "a later request has replaced this one");
  ward.accepted = std::move(loss);
  ward.backoff = {};
  Heal(id);
}

std::vector<PartitionId> Healer::Unrepaired(size_t count_max) const {
  std::vector<PartitionId> unrepaired;
  for (const auto& [id, ward] : wards_) {
    if (unrepaired.size() == count_max) break;
    const Partition* partition = find_(id);
    if (partition == nullptr || !partition->is_open()) continue;
    if (!partition->log()->damages().empty()) unrepaired.push_back(id);
  }
  return unrepaired;
}

void Healer::ServeNext() {
  if (round_) return;
  auto next =
      std::ranges::min_element(wards_, {}, [](const auto& entry) { return entry.second.due; });
  const Instant due = next == wards_.end() ? Instant::Never() : next->second.due;
  if (due > host_.clock.Now()) return timer_.Set(due);
  Begin(next->first);
}

void Healer::Begin(PartitionId id) {
  round_ = std::make_shared<Round>(*this, id);
  timer_.Set(host_.clock.Now() + kRoundMax);
  Partition* partition = find_(id);
  // What failed is looked at again when it is opened again.
  if (!partition || partition->failure()) return End(std::nullopt);
  log::Log* log = partition->settled_log();
  if (log == nullptr) return End("its log is being opened, cut or closed");
  if (log->damages().empty()) {
    LOG(INFO) << id << " is whole";
    // Idempotent producers may be waiting for the log to fold the repaired batches.
    partition->Upkeep(std::nullopt);
    return End(std::nullopt);
  }
  const auto go_on = [this, id](const Result<void>& done) {
    if (!done) return End(done.error().message);
    Conclude(id, round_->accepted, "its log was closed");
    Begin(id);
  };
  // Discarding is the last resort, because the bucket may have lost an earlier record unnoticed.
  Ward& ward = wards_.at(id);
  const bool has_no_source = ward.was_refused || partition->state().assignment.replicas.size() == 1;
  const auto uploaded_end = partition->shared_log().UploadedEndOf(log->damages().front());
  if (has_no_source && uploaded_end) {
    LOG(WARNING) << id << " deletes its local records below offset " << *uploaded_end
                 << ": some are damaged, and the bucket has them";
    return log->DeleteBefore(*uploaded_end, round_->lifetime.Bind(go_on));
  }
  round_->accepted = std::exchange(ward.accepted, std::nullopt);
  log->Repair(std::bind_front(Supply, std::weak_ptr(round_)),
              round_->lifetime.Bind([&ward, go_on](const Result<void>& repaired) {
                ward.was_refused = !repaired && repaired.error().kind == Error::Kind::kCorrupt;
                go_on(repaired);
              }));
}

void Healer::End(std::optional<std::string> complaint) {
  const PartitionId id = round_->id;
  Ward& ward = wards_.at(id);
  if (complaint) {
    Conclude(id, round_->accepted, *complaint);
    ward.backoff = std::clamp(ward.backoff * 2, kBackoff, kBackoffMax);
    ward.due = host_.clock.Now() + ward.backoff;
    if (std::exchange(ward.complaint, *complaint) != *complaint) {
      LOG(WARNING) << id << " is damaged, and cannot be mended now: " << *complaint;
    }
  } else {
    Conclude(id, ward.accepted, "its log is not open");
    wards_.erase(id);
  }
  round_.reset();
  ServeNext();
}

Partition* Healer::PartitionIn(const std::weak_ptr<Round>& round) {
  return round.expired() ? nullptr : round.lock()->healer.find_(round.lock()->id);
}

host::Task<Result<Bytes>> Healer::Supply(std::weak_ptr<Round> round, Offset from, Offset to) {
  // The log, for as long as this round gives something up in the epoch that it was accepted in.
  const auto accepting_log = [&]() -> log::Log* {
    Partition* partition = PartitionIn(round);
    if (partition == nullptr || !partition->leads()) return nullptr;
    const std::optional<AcceptedLoss>& accepted = round.lock()->accepted;
    const bool holds = accepted && partition->shared_log().epoch() == accepted->epoch;
    return holds ? partition->settled_log() : nullptr;
  };
  auto fetched = co_await Fetch(round, from, to);
  if (fetched || accepting_log() == nullptr) co_return fetched;
  const log::Damage* lost = round.lock()->accepted->ranges.Find(from, from + 1);
  // With kUnavailable, the log would not ask for the ranges behind this one.
  if (lost == nullptr) co_return Fail(Error::Kind::kCorrupt, fetched.error().message);
  auto substitutes = co_await host::Await<Result<Bytes>>([&](auto done) {
    accepting_log()->Substitutes(from, std::min(to, lost->to), std::move(done));
  });
  co_return accepting_log() == nullptr ? fetched : substitutes;
}

host::Task<Result<Bytes>> Healer::Fetch(std::weak_ptr<Round> round, Offset from, Offset to) {
  Error failure{Error::Kind::kUnavailable, "no other replica is known to hold it now"};
  Partition* partition = PartitionIn(round);
  const auto epoch = partition ? partition->shared_log().epoch() : std::nullopt;
  if (!epoch) co_return std::unexpected(failure);
  if (partition->shared_log().IsOnlyHolderOf(from)) failure.kind = Error::Kind::kCorrupt;
  Healer& healer = round.lock()->healer;
  node::v1::CopyRequest request;
  request.set_cluster_id(healer.cluster_().ToBytes());
  PutId(partition->id(), &request);
  request.set_leader_epoch(epoch->value());
  request.set_from(from.value());
  request.set_to(to.value());
  request.set_max_bytes(static_cast<int32_t>(kCopyBytes));
  for (const NodeId holder : partition->shared_log().HoldersOf(from)) {
    auto copied = co_await healer.CopyFrom(holder, request);
    // Both logs must still be the leader's, or the front of it.
    partition = PartitionIn(round);
    if (partition == nullptr || partition->shared_log().epoch() != epoch) {
      co_return Fail(Error::Kind::kUnavailable, "another leads since it was copied");
    }
    if (copied) {
      healer.mended_bytes_ += copied->size();
      LOG_EVERY_T(INFO, 1) << partition->id() << ": damaged bytes are replaced by those of node "
                           << holder;
      co_return copied;
    }
    if (failure.kind == Error::Kind::kUnavailable) failure = copied.error();
  }
  co_return std::unexpected(failure);
}

// The healer may be gone once this has waited.
host::Task<Result<Bytes>> Healer::CopyFrom(NodeId holder, node::v1::CopyRequest request) {
  timer_.Set(host_.clock.Now() + kRoundMax);
  const auto endpoint = endpoint_of_(holder);
  if (!endpoint) {
    co_await host::Yield(host_.strand);
    co_return Fail(Error::Kind::kUnavailable, Text("nobody knows where node ", holder, " is"));
  }
  const auto [status, response] =
      co_await host::Await<std::pair<host::CallStatus, Bytes>>([&](auto done) {
        host_.network.Call(
            *endpoint, node::v1::Replication::kCopy, edge::Encode(request), kCopyTimeout,
            [done = std::move(done)](auto... result) mutable { done({std::move(result)...}); });
      });
  if (!status.ok()) {
    // A replica that lacks these batches may still have the next ones.
    const ErrorCode code = edge::ToRefusal(status).code;
    const bool lacks =
        code == ErrorCode::kKafkaStorageError || code == ErrorCode::kOffsetOutOfRange;
    co_return Fail(lacks ? Error::Kind::kCorrupt : Error::Kind::kUnavailable,
                   Text("node ", holder, " has none for it: ", status.message));
  }
  node::v1::CopyResponse header;
  if (auto records = codec::SplitPayload(response, kRecordsField, &header)) co_return *records;
  co_return Fail(Error::Kind::kUnavailable, Text("node ", holder, " sends no CopyResponse"));
}

void Healer::Conclude(const PartitionId& id, std::optional<AcceptedLoss>& loss,
                      const std::string& why_not) {
  if (!loss) return;
  const Partition* partition = find_(id);
  const auto is_accepted = [&](const log::Damage& damage) {
    return loss->ranges.Find(damage.from, damage.to) != nullptr;
  };
  Answer<void> answer;
  if (partition == nullptr || !partition->is_open() ||
      std::ranges::any_of(partition->log()->damages(), is_accepted)) {
    answer = Refuse(ErrorCode::kKafkaStorageError, why_not);
  }
  AnswerLater<Answer<void>>(host_.strand, std::move(loss->done), std::move(answer));
  loss.reset();
}

host::Task<Answer<Pieces>> Healer::ServeCopy(node::v1::CopyRequest request) {
  const std::optional<PartitionId> id = IdOf(request);
  if (!id) co_return Refuse(ErrorCode::kInvalidRequest, "not a CopyRequest");
  if (const ClusterId ours = cluster_();
      ours == ClusterId() || request.cluster_id() != ours.ToBytes()) {
    co_return Refuse(ErrorCode::kInconsistentClusterId,
                     "this node belongs to cluster " + ours.ToString());
  }
  Partition* partition = find_(*id);
  if (!partition) co_return Refuse(ErrorCode::kNotLeaderOrFollower, "it has no replica here");
  const size_t most = request.max_bytes() > 0 ? request.max_bytes() : kCopyBytes;
  CO_ASSIGN_OR_RETURN(Bytes copied, co_await host::Await<Answer<Bytes>>([&](auto done) {
                        partition->shared_log().CopyFor(
                            LeaderEpoch(request.leader_epoch()), Offset(request.from()),
                            Offset(request.to()), std::min(most, kCopyBytes), std::move(done));
                      }));
  co_return codec::WithPayload(node::v1::CopyResponse(), kRecordsField, std::move(copied));
}

host::UnaryMethod Healer::Method() {
  return std::get<host::UnaryMethod>(
      edge::Serve(node::v1::Replication::kCopy, this, &Healer::ServeCopy).second);
}

}  // namespace weir::partition
