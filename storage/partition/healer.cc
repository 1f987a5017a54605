// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/healer.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/codec/message.h"
#include "common/codec/payload.h"
#include "common/edge/refusal_status.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/partition.h"
#include "storage/partition/proto_ids.h"
#include "storage/partition/words.h"

namespace weir::partition {
namespace {

constexpr Duration kBackoff = std::chrono::milliseconds(100);
constexpr Duration kBackoffMax = std::chrono::seconds(30);
constexpr size_t kCopyBytes = 1 << 20;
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
      timer_(host.strand, [this] {
        if (present_) return Later("it takes too long");
        ServeNext();
      }) {}

template <class F>
auto Healer::InRound(F f) {
  return lifetime_.Bind([this, round = round_, f = std::move(f)](auto&&... args) mutable {
    if (round == round_) f(std::forward<decltype(args)>(args)...);
  });
}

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
  if (present_) return;
  auto next =
      std::ranges::min_element(wards_, {}, [](const auto& entry) { return entry.second.due; });
  if (next == wards_.end()) return timer_.Set(Instant::Never());
  if (next->second.due > host_.clock.Now()) return timer_.Set(next->second.due);
  present_ = next->first;
  Begin();
}

void Healer::Begin() {
  ++round_;
  timer_.Set(host_.clock.Now() + kRoundMax);
  Partition* partition = find_(*present_);
  // What failed is looked at again when it is opened again.
  if (!partition || partition->failure()) return Leave();
  log::Log* log = partition->settled_log();
  if (log == nullptr) return Later("its log is being opened, cut or closed");
  if (log->damages().empty()) {
    LOG(INFO) << *present_ << " is whole";
    // Idempotent producers may be waiting for the log to fold the repaired batches.
    partition->Upkeep(std::nullopt);
    return Leave();
  }
  // Discarding is the last resort, because the bucket may have lost an earlier record unnoticed.
  const bool has_no_source =
      wards_.at(*present_).was_refused || partition->state().assignment.replicas.size() == 1;
  const auto uploaded_end = partition->shared_log().UploadedEndOf(log->damages().front());
  if (has_no_source && uploaded_end) return Discard(*log, *uploaded_end);
  accepted_ = std::exchange(wards_.at(*present_).accepted, std::nullopt);
  log->Repair(std::bind_front(Supply, std::weak_ptr(self_), round_),
              InRound([this](const Result<void>& repaired) {
                wards_.at(*present_).was_refused =
                    !repaired && repaired.error().kind == Error::Kind::kCorrupt;
                if (!repaired) return Later(repaired.error().message);
                Conclude(*present_, accepted_, "its log was closed");
                Begin();
              }));
}

void Healer::Discard(log::Log& log, Offset end) {
  LOG(WARNING) << *present_ << " deletes its local records below offset " << end
               << ": some are damaged, and the bucket has them";
  log.DeleteBefore(end, InRound([this](const Result<void>& deleted) {
                     deleted ? Begin() : Later(deleted.error().message);
                   }));
}

Partition* Healer::PartitionIn(const std::weak_ptr<Healer*>& healer, uint64_t round) {
  const auto alive = healer.lock();
  return alive && (*alive)->round_ == round ? (*alive)->find_(*(*alive)->present_) : nullptr;
}

host::Task<Result<Bytes>> Healer::Supply(std::weak_ptr<Healer*> healer, uint64_t round, Offset from,
                                         Offset to) {
  // The log, for as long as this round gives something up in the epoch that it was accepted in.
  const auto accepting_log = [&]() -> log::Log* {
    Partition* partition = PartitionIn(healer, round);
    if (partition == nullptr || !partition->leads()) return nullptr;
    const std::optional<AcceptedLoss>& accepted = (*healer.lock())->accepted_;
    const bool holds = accepted && partition->shared_log().epoch() == accepted->epoch;
    return holds ? partition->settled_log() : nullptr;
  };
  auto fetched = co_await Fetch(healer, round, from, to);
  if (fetched || accepting_log() == nullptr) co_return fetched;
  const log::Damage* lost = (*healer.lock())->accepted_->ranges.Find(from, from + 1);
  // With kUnavailable, the log would not ask for the ranges behind this one.
  if (lost == nullptr) co_return Fail(Error::Kind::kCorrupt, fetched.error().message);
  auto substitutes = co_await host::Await<Result<Bytes>>([&](auto done) {
    accepting_log()->Substitutes(from, std::min(to, lost->to), std::move(done));
  });
  co_return accepting_log() == nullptr ? fetched : substitutes;
}

host::Task<Result<Bytes>> Healer::Fetch(std::weak_ptr<Healer*> healer, uint64_t round, Offset from,
                                        Offset to) {
  const auto find = [&] { return PartitionIn(healer, round); };
  Error failure{Error::Kind::kUnavailable, "no other replica is known to hold it now"};
  const auto epoch = find() ? find()->shared_log().epoch() : std::nullopt;
  if (!epoch) co_return std::unexpected(failure);
  if (find()->shared_log().IsOnlyHolderOf(from)) failure.kind = Error::Kind::kCorrupt;
  for (const NodeId holder : find()->shared_log().HoldersOf(from)) {
    Healer* self = *healer.lock();
    self->timer_.Set(self->host_.clock.Now() + kRoundMax);
    auto copied = co_await host::Await<Result<Bytes>>(
        [&](auto done) { self->Copy(holder, *epoch, from, to, std::move(done)); });
    // Both logs must still be the leader's, or the front of it.
    if (!find() || find()->shared_log().epoch() != epoch) {
      co_return Fail(Error::Kind::kUnavailable, "another leads since it was copied");
    }
    if (copied) {
      self->mended_bytes_ += copied->size();
      LOG_EVERY_T(INFO, 1) << *self->present_ << ": damaged bytes are replaced by those of node "
                           << holder;
      co_return copied;
    }
    if (failure.kind == Error::Kind::kUnavailable) failure = copied.error();
  }
  co_return std::unexpected(failure);
}

void Healer::Copy(NodeId holder, LeaderEpoch epoch, Offset from, Offset to,
                  Callback<void(Result<Bytes>)> done) {
  const std::string source = "node " + std::to_string(holder.value());
  const auto endpoint = endpoint_of_(holder);
  if (!endpoint) {
    return AnswerLater<Result<Bytes>>(
        host_.strand, std::move(done),
        Fail(Error::Kind::kUnavailable, "nobody knows where " + source + " is"));
  }
  node::v1::CopyRequest request;
  request.set_cluster_id(cluster_().ToBytes());
  PutId(*present_, &request);
  request.set_leader_epoch(epoch.value());
  request.set_from(from.value());
  request.set_to(to.value());
  request.set_max_bytes(static_cast<int32_t>(kCopyBytes));
  host_.network.Call(
      *endpoint, node::v1::Replication::kCopy, {Bytes::FromString(request.SerializeAsString())},
      kCopyTimeout,
      [source, done = std::move(done)](const host::CallStatus& status,
                                       const Bytes& message) mutable {
        if (!status.ok()) {
          // A replica that lacks these batches may still have the next ones.
          const ErrorCode code = edge::ToRefusal(status).code;
          const bool lacks_them =
              code == ErrorCode::kKafkaStorageError || code == ErrorCode::kOffsetOutOfRange;
          return done(Fail(lacks_them ? Error::Kind::kCorrupt : Error::Kind::kUnavailable,
                           source + " has none for it: " + status.message));
        }
        node::v1::CopyResponse header;
        auto records =
            codec::SplitPayload(message, node::v1::CopyResponse::kRecordsFieldNumber, &header);
        if (!records)
          return done(Fail(Error::Kind::kUnavailable, source + " sends no CopyResponse"));
        done(*std::move(records));
      });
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

void Healer::Later(const std::string& complaint) {
  Conclude(*present_, accepted_, complaint);
  Ward& ward = wards_.at(*present_);
  ward.backoff = std::clamp(ward.backoff * 2, kBackoff, kBackoffMax);
  ward.due = host_.clock.Now() + ward.backoff;
  if (std::exchange(ward.complaint, complaint) != complaint) {
    LOG(WARNING) << *present_ << " is damaged, and cannot be mended now: " << complaint;
  }
  ++round_;
  present_.reset();
  ServeNext();
}

void Healer::Leave() {
  Conclude(*present_, wards_.at(*present_).accepted, "its log is not open");
  wards_.erase(*present_);
  ++round_;
  present_.reset();
  ServeNext();
}

host::UnaryMethod Healer::Method() {
  return [this](const host::Caller&, Bytes bytes, host::Reply reply) {
    node::v1::CopyRequest request;
    std::optional<PartitionId> id;
    if (codec::ParseMessage(bytes.view(), &request)) id = IdOf(request);
    if (!id) {
      return reply(edge::ToStatus({ErrorCode::kInvalidRequest, "not a CopyRequest"}), {});
    }
    const ClusterId ours = cluster_();
    if (ours == ClusterId() || request.cluster_id() != ours.ToBytes()) {
      return reply(edge::ToStatus({ErrorCode::kInconsistentClusterId,
                                   "this node belongs to cluster " + ours.ToString()}),
                   {});
    }
    Partition* partition = find_(*id);
    if (!partition) {
      return reply(edge::ToStatus({ErrorCode::kNotLeaderOrFollower, "it has no replica here"}), {});
    }
    const size_t most = request.max_bytes() > 0
                            ? std::min(static_cast<size_t>(request.max_bytes()), kCopyBytes)
                            : kCopyBytes;
    partition->shared_log().CopyFor(
        LeaderEpoch(request.leader_epoch()), Offset(request.from()), Offset(request.to()), most,
        [reply = std::move(reply)](Answer<Bytes> copied) mutable {
          if (!copied) return reply(edge::ToStatus(copied.error()), {});
          reply(
              host::CallStatus::Ok(),
              codec::WithPayload(node::v1::CopyResponse(),
                                 node::v1::CopyResponse::kRecordsFieldNumber, std::move(*copied)));
        });
  };
}

}  // namespace weir::partition
