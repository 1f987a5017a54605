// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/queue_leader.h"

#include <algorithm>
#include <chrono>

#include "common/api/responses.h"
#include "common/edge/serve.h"
#include "storage/features/queues/calls.h"
#include "storage/features/queues/core/delivery_decoder.h"
#include "storage/partition/proto_ids.h"

namespace weir::queues {
namespace {

constexpr Duration kResetCheckInterval = std::chrono::seconds(1);
constexpr size_t kDeadLetterReadBytes = 256 << 10;

struct Holder {
  ReceiverId id;
  share::Member member;
  TopicId topic;
};

Answer<Holder> HolderOf(const node::v1::Receiver& receiver) {
  RETURN_IF_ERROR(CheckGroupId(receiver.group_id()));
  const auto id = ReceiverId::FromBytes(receiver.id());
  const auto topic = TopicId::FromBytes(receiver.topic_id());
  if (!id || !topic) {
    return Refuse(ErrorCode::kInvalidRequest, "a receiver's id and topic_id have 16 bytes each");
  }
  return Holder{*id, {receiver.group_id(), MemberIdOf(*id)}, *topic};
}

std::vector<share::AckRange> ReleasesOf(const std::vector<share::AcquiredRange>& ranges) {
  std::vector<share::AckRange> releases;
  releases.reserve(ranges.size());
  for (const share::AcquiredRange& range : ranges) {
    releases.push_back({range.first, range.last, {share::AckType::kRelease}});
  }
  return releases;
}

host::Task<Answer<void>> AcknowledgeOne(share::SharePartitions* shares, std::string group,
                                        TopicId topic, Receipt receipt, share::AckType type) {
  co_return co_await host::Await<Answer<void>>([&](auto done) {
    shares->Acknowledge({group, MemberIdOf(receipt.receiver)}, {topic, receipt.partition},
                        {{receipt.offset, receipt.offset, {type}}}, std::move(done));
  });
}

host::Task<Answer<int64_t>> PurgeOne(share::SharePartitions* shares, std::string group,
                                     PartitionId partition, Offset end) {
  co_return co_await host::Await<Answer<int64_t>>(
      [&](auto done) { shares->Purge(group, partition, end, std::move(done)); });
}

void PutView(const share::LeaderView& view, node::v1::GetLeaderViewsResponse::View* out) {
  out->set_group_id(view.group);
  partition::PutId(view.partition, out);
  admin::v1::Backlog& backlog = *out->mutable_backlog();
  backlog.set_in_flight(view.in_flight);
  backlog.set_delayed(view.delayed);
  backlog.set_awaiting_dead_letter(view.awaiting_dead_letter);
  backlog.set_dead_letter_error(api::AsText(view.dead_letter_error));
  backlog.set_bad_header_count(view.bad_header_count);
  backlog.set_bad_header_error(api::AsText(view.bad_header_error));
}

}  // namespace

host::Methods QueueLeader::Methods(std::vector<QueueLeader*> shards) {
  shards_ = std::move(shards);
  return {edge::Serve(node::v1::NodeQueues::kAcquire, this, &QueueLeader::Acquire),
          edge::Serve(node::v1::NodeQueues::kCancelAcquire, this, &QueueLeader::Cancel),
          edge::Serve(node::v1::NodeQueues::kReturnRecords, this, &QueueLeader::Return),
          edge::Serve(node::v1::NodeQueues::kAcknowledge, this, &QueueLeader::Acknowledge),
          edge::Serve(node::v1::NodeQueues::kPurge, this, &QueueLeader::Purge),
          edge::Serve(node::v1::NodeQueues::kGetLeaderViews, this, &QueueLeader::GetViews),
          edge::Serve(node::v1::NodeQueues::kWakeSharePartitions, this, &QueueLeader::Wake),
          edge::Serve(node::v1::NodeQueues::kReadDeadLetters, this, &QueueLeader::ReadDeadLetters)};
}

host::Task<Answer<node::v1::AcquireResponse>> QueueLeader::Acquire(
    host::Caller /*caller*/, node::v1::AcquireRequest request) {
  const auto holder = HolderOf(request.receiver());
  if (!holder) co_return std::unexpected(holder.error());
  if (request.partitions().empty() || waits_.contains(holder->id)) {
    co_return Refuse(ErrorCode::kInvalidRequest,
                     "a receiver needs partitions, and waits only once");
  }
  const int32_t records_max = std::clamp(request.max_records(), 1, kRecordsMax);
  const auto bytes_max = static_cast<size_t>(std::clamp(request.max_bytes(), 1, kReceiveBytesMax));
  share::FetchCommand command{
      .member = holder->member,
      .partitions = {},
      .limits = {records_max, records_max, bytes_max, /*is_strict=*/true},
      .max_wait = std::chrono::milliseconds(std::clamp(request.wait_ms(), 0, kWaitMsMax)),
      .is_new_member = IsResetCheckDue(holder->member.group, holder->topic),
      .creates_group = true,
      .takes_whole_batches = true};
  for (const int32_t index : request.partitions()) {
    command.partitions.push_back({holder->topic, PartitionIndex(index)});
  }
  const auto first = host_.random.Next() % command.partitions.size();
  std::ranges::rotate(command.partitions, command.partitions.begin() + static_cast<int>(first));
  Fetched fetched = co_await Fetch(holder->id, std::move(command));
  if (fetched.empty()) co_return node::v1::AcquireResponse();
  co_return co_await Deliver(holder->id, holder->member, std::move(fetched), bytes_max);
}

// Receivers are not members, so the group's offsets can be reset between any two of their calls.
// The check costs a call to the coordinator for each partition.
bool QueueLeader::IsResetCheckDue(const std::string& group, const TopicId& topic) {
  const Instant now = host_.clock.Now();
  if (now >= checks_expire_at_) {
    checked_.clear();
    checks_expire_at_ = now + kResetCheckInterval;
  }
  return checked_.emplace(group, topic).second;
}

host::Task<QueueLeader::Fetched> QueueLeader::Fetch(ReceiverId receiver,
                                                    share::FetchCommand command) {
  co_return co_await host::Await<Fetched>([&](auto done) {
    auto fetched = [this, receiver](Fetched all) { EndWait(receiver, std::move(all)); };
    // The batches are dropped as soon as they are decoded.
    auto fetch = shares_->Fetch(std::move(command), std::move(fetched), /*let_go=*/nullptr);
    waits_.emplace(receiver, Wait{std::move(fetch), std::move(done)});
  });
}

void QueueLeader::EndWait(const ReceiverId& receiver, Fetched fetched) {
  auto entry = waits_.extract(receiver);
  if (entry.empty()) return;
  entry.mapped().fetch.reset();
  entry.mapped().done(std::move(fetched));
}

host::Task<node::v1::AcquireResponse> QueueLeader::Deliver(ReceiverId receiver,
                                                           share::Member member, Fetched fetched,
                                                           size_t bytes_max) {
  std::vector<DecodedDelivery> all = co_await host::Computed(host_.work, [&] {
    DeliveryDecoder decoder(receiver, bytes_max);
    std::vector<DecodedDelivery> decoded(fetched.size());
    for (size_t i = 0; i < fetched.size(); ++i) {
      if (const auto& delivery = fetched[i].delivery) {
        decoded[i] =
            decoder.Decode(fetched[i].partition.index, delivery->records, delivery->acquired);
      } else {
        decoded[i].error = delivery.error();
      }
    }
    return decoded;
  });
  node::v1::AcquireResponse response;
  for (size_t i = 0; i < all.size(); ++i) {
    const PartitionId& id = fetched[i].partition;
    DecodedDelivery& decoded = all[i];
    for (auto& record : decoded.records) *response.add_records() = std::move(record);
    if (!decoded.surplus.empty()) shares_->Return(member, id, std::move(decoded.surplus));
    // This counts as a delivery, so that the delivery limit takes such records out of the way.
    if (!decoded.unreadable.empty()) {
      shares_->Acknowledge(member, id, ReleasesOf(decoded.unreadable), [](const Answer<void>&) {});
    }
    if (decoded.error) *response.add_unavailable() = PartitionErrorOf(id.index, *decoded.error);
  }
  co_return response;
}

// The Acquire may have come over another connection, and so to another shard.
host::Task<Answer<node::v1::CancelAcquireResponse>> QueueLeader::Cancel(
    host::Caller /*caller*/, node::v1::CancelAcquireRequest request) {
  const auto holder = HolderOf(request.receiver());
  if (!holder) co_return std::unexpected(holder.error());
  for (QueueLeader* shard : shards_) {
    shard->host_.strand.Post([shard, id = holder->id] { shard->EndWait(id, {}); });
  }
  co_return node::v1::CancelAcquireResponse();
}

host::Task<Answer<node::v1::ReturnRecordsResponse>> QueueLeader::Return(
    host::Caller /*caller*/, node::v1::ReturnRecordsRequest request) {
  const auto holder = HolderOf(request.receiver());
  if (!holder) co_return std::unexpected(holder.error());
  std::map<int32_t, std::vector<share::AcquiredRange>> by_partition;
  for (const admin::v1::ReceivedRecord& record : request.records()) {
    const Offset offset(record.offset());
    if (offset < Offset(0) || offset == Offset::Max()) continue;
    by_partition[record.partition()].push_back(
        {offset, offset, static_cast<int16_t>(record.delivery_count())});
  }
  for (auto& [index, ranges] : by_partition) {
    shares_->Return(holder->member, {holder->topic, PartitionIndex(index)}, std::move(ranges));
  }
  co_return node::v1::ReturnRecordsResponse();
}

// Each receipt is acknowledged alone, because a share partition applies all ranges of a call or
// none. It still stores them together.
host::Task<Answer<admin::v1::AcknowledgeRecordsResponse>> QueueLeader::Acknowledge(
    host::Caller /*caller*/, node::v1::LeaderAcknowledgeRequest request) {
  const TopicId topic = TopicId::FromBytes(request.topic_id()).value_or(TopicId());
  std::vector<host::Task<Answer<void>>> calls;
  for (const auto& each : request.acknowledgements()) {
    const auto receipt = ParseReceipt(each.receipt());
    if (!receipt) co_return std::unexpected(receipt.error());
    calls.push_back(AcknowledgeOne(shares_, request.group_id(), topic, *receipt,
                                   static_cast<share::AckType>(each.type())));
  }
  admin::v1::AcknowledgeRecordsResponse response;
  for (const auto awaited = co_await host::All(std::move(calls));
       const Answer<void>& outcome : awaited) {
    auto* result = response.add_results();
    if (!outcome) PutRefusal(outcome.error(), result);
  }
  co_return response;
}

host::Task<Answer<admin::v1::PurgeQueueResponse>> QueueLeader::Purge(
    host::Caller /*caller*/, node::v1::LeaderPurgeRequest request) {
  CO_RETURN_IF_ERROR(CheckGroupId(request.group_id()));
  std::vector<host::Task<Answer<int64_t>>> calls;
  for (int i = 0; i < request.partitions_size(); ++i) {
    const auto& each = request.partitions(i);
    const auto id =
        coordinator::TopicPartition{each.topic(), each.partition()}.IdIn(peers_->image());
    const Offset end =
        i < request.end_offsets_size() ? Offset(request.end_offsets(i)) : Offset::Max();
    calls.push_back(PurgeOne(shares_, request.group_id(), id.value_or(PartitionId()), end));
  }
  const std::vector<Answer<int64_t>> counts = co_await host::All(std::move(calls));
  admin::v1::PurgeQueueResponse response;
  *response.mutable_partitions() = request.partitions();
  auto count = counts.begin();
  for (auto& each : *response.mutable_partitions()) {
    if (!*count) {
      co_return PartitionFailure(PlaceOf(each.topic(), each.partition()), count->error());
    }
    each.set_purged_count(**count++);
  }
  co_return response;
}

host::Task<Answer<node::v1::GetLeaderViewsResponse>> QueueLeader::GetViews(
    host::Caller /*caller*/, node::v1::GetLeaderViewsRequest request) {
  const std::set<std::string> groups(request.group_ids().begin(), request.group_ids().end());
  const auto only = groups.size() == 1 ? std::optional(*groups.begin()) : std::nullopt;
  const auto views = co_await host::Await<std::vector<share::LeaderView>>(
      [&](auto done) { shares_->Describe(only, std::move(done)); });
  node::v1::GetLeaderViewsResponse response;
  for (const share::LeaderView& view : views) {
    if (groups.contains(view.group)) PutView(view, response.add_views());
  }
  co_return response;
}

host::Task<Answer<node::v1::WakeSharePartitionsResponse>> QueueLeader::Wake(
    host::Caller /*caller*/, node::v1::WakeSharePartitionsRequest request) {
  for (const auto& each : request.partitions()) {
    const auto id = partition::IdOf(each);
    if (id && CheckGroupId(each.group_id())) shares_->Wake(each.group_id(), *id);
  }
  co_return node::v1::WakeSharePartitionsResponse();
}

host::Task<Answer<node::v1::ReadDeadLettersResponse>> QueueLeader::ReadDeadLetters(
    host::Caller /*caller*/, node::v1::ReadDeadLettersRequest request) {
  const broker::FetchCommand command{.partition = partition::IdOf(request).value_or(PartitionId()),
                                     .offset = Offset(std::max<int64_t>(request.offset(), 0)),
                                     .max_bytes = kDeadLetterReadBytes,
                                     .max_wait = coordinator::Peers::kPatience,
                                     .rack = {}};
  node::v1::ReadDeadLettersResponse response;
  if (request.has_ended_epoch()) {
    const auto end = co_await host::Await<partition::LeaderOffsets::EpochEndAnswer>([&](auto done) {
      records_->EndOf({}, command.partition, LeaderEpoch(request.ended_epoch()), std::move(done));
    });
    if (!end) co_return std::unexpected(end.error());
    response.set_next_offset(*end ? (*end)->end.value() : request.offset());
    co_return response;
  }
  const storage::LeaderRecords leader(host_.strand, *records_);
  const auto fetched = co_await leader.Fetch(command);
  if (!fetched) co_return std::unexpected(fetched.error());
  if (fetched->next <= command.offset) {
    co_return Refuse(ErrorCode::kRequestTimedOut, "the leader could not read in time; try again");
  }
  response.set_records(Join(fetched->records).ToString());
  response.set_next_offset(fetched->next.value());
  co_return response;
}

}  // namespace weir::queues
