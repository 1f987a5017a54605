// SPDX-License-Identifier: Apache-2.0
#include "bench/lean/workload.h"

#include <glog/logging.h>
#include <sys/prctl.h>

#include <algorithm>
#include <deque>
#include <future>
#include <map>
#include <thread>

#include "bench/lean/connection.h"
#include "common/records/batch.h"

namespace weir::bench {
namespace {

constexpr std::chrono::seconds kLeaderTimeout(30);
constexpr std::chrono::milliseconds kLeaderRetry(20);

// Metadata can name a leader before that leader has opened the partition.
bool IsServed(const Route& route) {
  Connection connection(route.leader, route.topic, route.security);
  return std::ranges::all_of(route.partitions, [&](int32_t partition) {
    // An offset beyond the end gets an immediate response, even from an empty partition.
    return connection.Fetch(partition, Offset::Max(), 1).error == kOffsetOutOfRange;
  });
}

std::vector<Route> GroupByLeader(const std::vector<Address>& leaders, const std::string& topic) {
  std::map<Address, std::vector<int32_t>> partitions;
  for (int32_t index = 0; const Address& leader : leaders) partitions[leader].push_back(index++);
  std::vector<Route> routes;
  for (const auto& [leader, led] : partitions) routes.push_back({leader, topic, led});
  return routes;
}

// Sends one batch to the route's partitions in turn, and checks the acknowledgements.
class Producer {
 public:
  Producer(const Route& route, const PrebuiltBatch& batch,
           std::function<void(SteadyClock::duration)> on_gap = nullptr)
      : route_(route),
        batch_(batch),
        on_gap_(std::move(on_gap)),
        connection_(route.leader, route.topic, route.security),
        end_offsets_(route.partitions.size()) {}

  void Send() { connection_.SendProduce(route_.partitions[sent_++ % end_offsets_.size()], batch_); }

  void Receive() {
    const ProduceResult result = connection_.ReceiveProduce();
    RecordGap();
    const size_t slot = acknowledged_++ % end_offsets_.size();
    CHECK_EQ(result.error, 0) << "Produce error code from " << route_.leader.ToString()
                              << " for partition " << route_.partitions[slot];
    // Other connections may append in between.
    CHECK_GE(result.base_offset, end_offsets_[slot]) << "offsets overlap";
    end_offsets_[slot] = result.base_offset + batch_.records();
    tally_.records += batch_.records();
    tally_.batch_bytes += std::ssize(batch_.bytes());
    ++tally_.requests;
  }

  bool WaitForResponse(SteadyClock::time_point until) {
    return connection_.WaitForResponse(until - SteadyClock::now());
  }
  size_t in_flight() const { return sent_ - acknowledged_; }
  const Tally& tally() const { return tally_; }

 private:
  void RecordGap() {
    const auto now = SteadyClock::now();
    const auto gap = now - std::exchange(last_response_, now);
    tally_.longest_gap = std::max(tally_.longest_gap, gap);
    if (on_gap_) on_gap_(gap);
  }

  const Route& route_;
  const PrebuiltBatch& batch_;
  const std::function<void(SteadyClock::duration)> on_gap_;
  Connection connection_;
  std::vector<Offset> end_offsets_;
  size_t sent_ = 0;
  size_t acknowledged_ = 0;
  SteadyClock::time_point last_response_ = SteadyClock::now();
  Tally tally_;
};

// Returns the offset after the last whole batch. Kafka may cut the last batch of a response short.
Offset CountBatches(std::string_view batches, Offset next, Tally& tally) {
  while (batches.size() >= records::kHeaderBytes) {
    const auto header = records::ParseHeader(batches);
    CHECK(header.has_value()) << "the batch at offset " << next << " has an invalid header";
    if (header->size() > batches.size()) break;
    CHECK_EQ(header->base_offset, next);
    next = header->end_offset();
    tally.records += header->count;
    tally.batch_bytes += static_cast<int64_t>(header->size());
    batches.remove_prefix(header->size());
  }
  return next;
}

void ReadPartition(Connection& connection, int32_t partition, const ReadPlan& plan, Tally& tally) {
  Offset next(0);
  for (Offset end = Offset::Max(); next < end && SteadyClock::now() < plan.end;) {
    const FetchResult result = connection.Fetch(partition, next, plan.fetch_bytes);
    CHECK_EQ(result.error, 0) << "Fetch error code for partition " << partition << " at " << next;
    end = std::min(end, result.high_watermark);
    next = CountBatches(result.batches, next, tally);
    ++tally.requests;
  }
}

// A batch's offset tells when it was due.
Tally Follow(const Route& route, const PrebuiltBatch& batch, const PacePlan& plan) {
  constexpr int32_t kFetchBytes = 4 << 20;
  Connection connection(route.leader, route.topic, route.security);
  Tally read;
  Tally timed;
  Offset next(0);
  int64_t timed_records = 0;
  for (auto due = plan.first_due; due < plan.end;) {
    const FetchResult result = connection.Fetch(route.partitions.front(), next, kFetchBytes);
    CHECK_EQ(result.error, 0) << "Fetch error code at " << next;
    next = CountBatches(result.batches, next, read);
    for (; timed_records < read.records; timed_records += batch.records(), due += plan.interval) {
      if (due >= plan.warm_up_end) timed.deliveries.push_back(SteadyClock::now() - due);
    }
  }
  return timed;
}

}  // namespace

void Tally::Add(const Tally& other) {
  records += other.records;
  requests += other.requests;
  batch_bytes += other.batch_bytes;
  longest_gap = std::max(longest_gap, other.longest_gap);
  latencies.insert(latencies.end(), other.latencies.begin(), other.latencies.end());
  deliveries.insert(deliveries.end(), other.deliveries.begin(), other.deliveries.end());
}

std::vector<Route> FindRoutes(const Address& bootstrap, const std::string& topic,
                              const Security& security) {
  Connection connection(bootstrap, topic, security);
  const auto deadline = SteadyClock::now() + kLeaderTimeout;
  while (true) {
    std::vector<Route> routes = GroupByLeader(connection.Leaders(), topic);
    for (Route& route : routes) route.security = security;
    if (!routes.empty() && std::ranges::all_of(routes, IsServed)) return routes;
    CHECK(SteadyClock::now() < deadline) << "topic " << topic << " is missing or has no leaders";
    std::this_thread::sleep_for(kLeaderRetry);
  }
}

Tally Fill(const Route& route, const PrebuiltBatch& batch, const FillPlan& plan) {
  Producer producer(route, batch, plan.on_gap);
  for (int64_t sent = 0; sent < plan.records_max && SteadyClock::now() < plan.end;
       sent += batch.records()) {
    producer.Send();
    if (producer.in_flight() == plan.in_flight_max) producer.Receive();
  }
  while (producer.in_flight() > 0) producer.Receive();
  return producer.tally();
}

Tally Pace(const Route& route, const PrebuiltBatch& batch, const PacePlan& plan) {
  // The default timer slack of 50 microseconds would be added to every latency.
  PCHECK(prctl(PR_SET_TIMERSLACK, 1) == 0);
  std::vector<std::future<Tally>> consumers(plan.consumers);
  for (auto& consumer : consumers) {
    consumer = std::async(std::launch::async, Follow, route, std::cref(batch), plan);
  }
  Producer producer(route, batch);
  std::deque<SteadyClock::time_point> pending;
  std::vector<SteadyClock::duration> latencies;
  for (auto due = plan.first_due; due < plan.end || !pending.empty();) {
    if (due >= plan.end || producer.WaitForResponse(due)) {
      producer.Receive();
      const auto was_due = pending.front();
      pending.pop_front();
      if (was_due >= plan.warm_up_end) latencies.push_back(SteadyClock::now() - was_due);
    } else {
      producer.Send();
      pending.push_back(std::exchange(due, due + plan.interval));
    }
  }
  Tally tally = producer.tally();
  tally.latencies = std::move(latencies);
  for (auto& consumer : consumers) tally.Add(consumer.get());
  return tally;
}

Tally Read(const Route& route, const ReadPlan& plan) {
  Connection connection(route.leader, route.topic, route.security);
  Tally tally;
  do {
    for (int32_t partition : route.partitions) ReadPartition(connection, partition, plan, tally);
  } while (plan.repeats && SteadyClock::now() < plan.end);
  return tally;
}

}  // namespace weir::bench
