// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/clients/applications.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "proto/admin/records.pb.h"
#include "tests/combined/clients/replay.h"
#include "tests/kafka/queues/topic_messages.h"

namespace weir::combined {
namespace {

using Verdict = Delivery::Verdict;

constexpr Duration kTransactionTimeout = std::chrono::seconds(3);
constexpr Duration kCallTime = std::chrono::seconds(2);
constexpr int kReceiveWaitMs = 300;
constexpr int kReceiveRecordsMax = 50;

Sighting SightingOf(const admin::v1::ReceivedRecord& record) {
  CHECK(record.headers_size() > 0) << "the record at " << record.offset() << " has lost its header";
  return {std::stoul(record.headers(0).value()), record.key(),
          record.has_value() ? std::optional(record.value()) : std::nullopt};
}

}  // namespace

Applications::Applications(Workload& workload, client::Routing& routing, bool has_transactions)
    : workload_(workload),
      agent_(workload.host, workload.nodes),
      admin_(workload.host, routing, {kCallTime, kCallTime}) {
  host::Spawn(Produce(AddWriter("")));
  host::Spawn(ReplayTopics());
  if (workload.has_queue) host::Spawn(Work());
  if (workload.has_schemas) host::Spawn(schemas_.emplace(workload).Run());
  if (workload.has_forwarder) {
    host::Spawn(Click(AddWriter("")));
    host::Spawn(Forward(AddWriter("")));
  }
  if (!has_transactions) return;
  host::Spawn(Transact(AddWriter("shop-1")));
  host::Spawn(Transact(AddWriter("shop-2")));
  host::Spawn(Copy(AddWriter("copier")));
  if (workload.has_mirror) host::Spawn(CommitFirstOffsets());
}

Writer& Applications::AddWriter(const std::string& transactional_id) {
  return writers_.emplace_back(workload_, transactional_id, kTransactionTimeout);
}

Task<void> Applications::Rest(int least_ms, int most_ms) {
  return agent_.Sleep(std::chrono::milliseconds(agent_.Draw(least_ms, most_ms)));
}

// It overwrites or deletes keys of any age, and leaves many alone, whose loss nothing excuses.
Draft Applications::DrawDraft(const PartitionId& partition) {
  const std::deque<Record>& records = workload_.history.records;
  if (records.empty() || agent_.OneIn(4)) return {};
  const Record& earlier = records[agent_.Draw(0, static_cast<int>(records.size()) - 1)];
  if (earlier.partition != partition) return {};
  return {.key = earlier.key, .is_tombstone = agent_.OneIn(3)};
}

Task<bool> Applications::WriteEvents(Writer& writer) {
  const PartitionIndex index(agent_.Draw(0, workload_.topics.at(kEvents).partitions - 1));
  std::vector<Draft> drafts(agent_.Draw(1, 4));
  for (Draft& draft : drafts) draft = DrawDraft(workload_.IdOf(kEvents, index));
  return writer.Write(kEvents, index, std::move(drafts));
}

Task<void> Applications::Produce(Writer& writer) {
  while (true) {
    co_await Rest(50, 250);
    if (!workload_.are_writers_paused) co_await WriteEvents(writer);
  }
}

Task<void> Applications::Transact(Writer& writer) {
  co_await writer.Init();
  while (true) {
    co_await Rest(50, 600);
    if (workload_.are_writers_paused) continue;
    co_await writer.Begin();
    bool is_written = co_await WriteEvents(writer);
    co_await Rest(0, 200);
    if (is_written) is_written = co_await writer.Write(kOrders, PartitionIndex(0), {Draft()});
    if (is_written) is_written = co_await WriteEvents(writer);
    co_await writer.End(is_written && !agent_.OneIn(4));
  }
}

// It keeps no position of its own, so the group's offset alone decides what is copied.
Task<void> Applications::Copy(Writer& writer) {
  const Topic orders = workload_.topics.at(kOrders);
  const PartitionIndex only(0);
  co_await writer.Init();
  while (true) {
    co_await Rest(100, 500);
    const auto bookmark = co_await FetchBookmark(writer.agent(), kCopierGroup, orders, only);
    if (!bookmark) continue;
    const Offset from = std::max(bookmark->offset, Offset(0));
    const auto fetched = co_await FetchCommitted(writer.agent(), orders, only, from);
    if (!fetched || fetched->next == from) continue;
    std::vector<Draft> drafts;
    for (const auto& [offset, order] : SightingsOf(*fetched, from)) {
      drafts.push_back({.copy_of = order.id});
    }
    co_await writer.Begin();
    bool is_written = true;
    if (!drafts.empty()) is_written = co_await writer.Write(kInvoices, only, std::move(drafts));
    if (is_written) is_written = co_await writer.CommitOffset(kCopierGroup, kOrders, fetched->next);
    co_await writer.End(is_written);
  }
}

Task<void> Applications::Click(Writer& writer) {
  while (true) {
    co_await Rest(100, 400);
    if (!workload_.are_writers_paused) co_await writer.Write(kClicks, PartitionIndex(0), {Draft()});
  }
}

// It deletes its input as soon as a commit is acknowledged, as Kafka Streams does.
Task<void> Applications::Forward(Writer& writer) {
  const Topic clicks = workload_.topics.at(kClicks);
  const PartitionIndex only(0);
  const auto consumer =
      kafka::coordinated::Member::Make(writer.agent(), {.group = kForwarderGroup, .topic = clicks});
  while (true) {
    co_await Rest(100, 400);
    const auto bookmark = co_await FetchBookmark(writer.agent(), kForwarderGroup, clicks, only);
    if (!bookmark) continue;
    const Offset start = co_await kafka::queues::FetchLogStart(writer.agent(), kClicks, only);
    const Offset from = std::max(bookmark->offset, start);
    const auto fetched = co_await FetchCommitted(writer.agent(), clicks, only, from);
    if (!fetched || fetched->next <= bookmark->offset) continue;
    std::vector<Draft> drafts;
    for (const auto& [offset, click] : SightingsOf(*fetched, from)) {
      drafts.push_back({.copy_of = click.id});
    }
    if (!drafts.empty() && !co_await writer.Write(kVisits, only, std::move(drafts))) continue;
    const ErrorCode committed =
        co_await consumer->Commit({.generation = -1}, {only, fetched->next});
    if (committed == ErrorCode::kNone && agent_.OneIn(2)) co_await TrimClicks(fetched->next);
  }
}

Task<void> Applications::TrimClicks(Offset end) {
  admin::v1::TrimRecordsRequest request;
  request.set_name(std::string("topics/") + kClicks);
  request.add_partitions(0);
  request.set_offset(end.value());
  std::deque<Trim>& trims = workload_.history.trims;
  Trim& trim = trims.emplace_back(
      Trim{workload_.IdOf(kClicks, PartitionIndex(0)), end, {workload_.now(), kNever}});
  const auto trimmed =
      co_await Call<admin::v1::TrimRecordsResponse>("Records/TrimRecords", request);
  if (!trimmed) co_return;
  trim.period.until = workload_.now();
  trim.is_confirmed = true;
}

// A mirror that copied these would rewind the group's member at the standby.
Task<void> Applications::CommitFirstOffsets() {
  const auto consumer = kafka::coordinated::Member::Make(
      agent_, {.group = kAuditGroup, .topic = workload_.topics.at(kOrders)});
  for (int64_t offset = 0;; offset = 1 - offset) {
    co_await consumer->Commit({.generation = -1}, {PartitionIndex(0), Offset(offset)});
    co_await Rest(200, 600);
  }
}

Task<void> Applications::ReplayTopics() {
  while (true) {
    co_await Rest(300, 1500);
    const bool has_target = workload_.topics.contains(kRouteTarget);
    const Topic topic = workload_.topics.at(has_target && agent_.OneIn(4) ? kRouteTarget : kEvents);
    Replay replay(workload_, agent_, topic.name,
                  PartitionIndex(agent_.Draw(0, topic.partitions - 1)));
    co_await replay.Complete(std::chrono::milliseconds(agent_.Draw(0, 150)), false);
  }
}

Task<void> Applications::Work() {
  admin::v1::ReceiveRecordsRequest request;
  request.set_name(kQueue);
  request.set_topic(kEvents);
  request.set_max_records(kReceiveRecordsMax);
  request.set_wait_ms(kReceiveWaitMs);
  while (true) {
    co_await Rest(10, 150);
    if (workload_.is_queue_paused) continue;
    const WallTime requested_at = workload_.now();
    const auto received =
        co_await Call<admin::v1::ReceiveRecordsResponse>("Queues/ReceiveRecords", request);
    VLOG_IF(1, !received) << workload_.now() << ": no records: " << received.error().message;
    if (received && !received->records().empty()) co_await Acknowledge(*received, requested_at);
  }
}

Verdict Applications::DrawVerdict(int delivery_count) {
  if (!agent_.OneIn(8)) return Verdict::kAccepted;
  return agent_.OneIn(2) && delivery_count < kDeliveryLimit ? Verdict::kReleased
                                                            : Verdict::kRejected;
}

Task<void> Applications::Acknowledge(const admin::v1::ReceiveRecordsResponse& received,
                                     WallTime requested_at) {
  admin::v1::AcknowledgeRecordsRequest request;
  request.set_name(kQueue);
  request.set_topic(kEvents);
  std::map<std::string, Delivery*> by_receipt;
  for (const admin::v1::ReceivedRecord& record : received.records()) {
    if (workload_.IsRedriven(SightingOf(record).id, {record.timestamp_ms()})) {
      request.add_accept(record.receipt());
      continue;
    }
    const Verdict verdict = DrawVerdict(record.delivery_count());
    Delivery& delivery = workload_.history.deliveries.emplace_back(
        Delivery{SightingOf(record), requested_at, workload_.now(), verdict});
    by_receipt[record.receipt()] = &delivery;
    VLOG(1) << workload_.now() << ": record " << delivery.record.id << " is delivered from "
            << record.partition() << '/' << record.offset() << ", with the verdict "
            << static_cast<int>(verdict);
    if (verdict == Verdict::kAccepted) request.add_accept(record.receipt());
    if (verdict == Verdict::kReleased) request.add_release(record.receipt());
    if (verdict == Verdict::kRejected) request.add_reject(record.receipt());
  }
  const auto response =
      co_await Call<admin::v1::AcknowledgeRecordsResponse>("Queues/AcknowledgeRecords", request);
  if (!response) co_return;
  for (const auto& result : response->results()) {
    const auto delivery = by_receipt.find(result.receipt());
    if (!result.reason().empty() || delivery == by_receipt.end()) continue;
    delivery->second->confirmed_at = workload_.now();
  }
}

}  // namespace weir::combined
