// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/copy/broker_fetcher.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/host/sleep.h"
#include "common/host/work.h"
#include "common/metadata/config_definition.h"
#include "common/records/batch.h"
#include "common/records/limits.h"
#include "storage/features/mirroring/source/topics.h"

namespace weir::mirror {
namespace {

using kafka::client::Boundary;
using std::chrono::milliseconds;
using PartitionResult = kafka::FetchResponse::Partition;

constexpr size_t kFetchBytesMin = 16 << 10;
constexpr size_t kFetchBytesMax = 8 << 20;
constexpr milliseconds kFetchWait{500};
// A request that waits at the source keeps out a partition that becomes ready meanwhile.
constexpr milliseconds kBusyWait{10};
constexpr milliseconds kIdleDelay{2};
constexpr milliseconds kTailReadTime{100};
// The source may have to read from its bucket.
constexpr Duration kFetchTimeout = std::chrono::seconds(30);
constexpr milliseconds kSourceThrottleMax{60'000};
// Each request lists all partitions, which costs both sides about a microsecond for each.
constexpr Duration kPacePerPartition = std::chrono::microseconds(20);
// From the first on, the source compares epochs. From the second on, it names topics by id.
constexpr int kVersionWithEpochs = 12;
constexpr int kVersionWithIds = 13;

using ResultKey = std::tuple<std::string_view, Uuid, int32_t>;

std::map<ResultKey, const PartitionResult*> ResultsOf(const kafka::FetchResponse& response) {
  std::map<ResultKey, const PartitionResult*> results;
  for (const auto& topic : response.responses) {
    for (const PartitionResult& result : topic.partitions) {
      results.emplace(ResultKey(topic.topic, topic.topic_id, result.partition_index), &result);
    }
  }
  return results;
}

ResultKey KeyOf(const kafka::client::TopicPartition& name, const Uuid& topic_id, int version) {
  return version >= kVersionWithIds ? ResultKey("", topic_id, name.partition)
                                    : ResultKey(name.topic, {}, name.partition);
}

bool IsServed(const PartitionResult& result) {
  return result.error_code == 0 && result.diverging_epoch.end_offset < 0 &&
         result.log_start_offset >= 0 && result.log_start_offset <= result.high_watermark;
}

host::Task<std::vector<Inspection>> InspectAll(host::Work& work, std::vector<Fetched> all) {
  co_return co_await host::Computed(work, [all = std::move(all)] {
    std::vector<Inspection> inspections;
    inspections.reserve(all.size());
    for (const Fetched& fetched : all) inspections.push_back(Inspect(fetched));
    return inspections;
  });
}

}  // namespace

BrokerFetcher::BrokerFetcher(FetchParts& parts, host::Endpoint broker)
    : parts_(parts),
      host_(parts.link.core->host),
      broker_(std::move(broker)),
      alarm_(host_.strand) {
  host::Spawn(Run());
}

BrokerFetcher::~BrokerFetcher() {
  if (connection_) connection_->Close();
}

void BrokerFetcher::Assign(std::vector<Assigned> partitions) {
  assigned_ = std::move(partitions);
  Wake();
}

host::Task<void> BrokerFetcher::Run() {
  while (true) {
    const Instant now = host_.clock.Now();
    if (const Instant at = std::max(not_before_, parts_.throttle.ReadyAt()); at > now) {
      co_await alarm_.SleepUntil(std::min(at, now + kFetchWait));
      continue;
    }
    const Plan plan = MakePlan();
    if (plan.items.empty()) {
      co_await alarm_.SleepUntil(plan.next_at);
      continue;
    }
    const WallTime sent_at = host_.clock.WallNow();
    const Answer<void> connected = co_await Connect();
    if (!connected) {
      FailAll(plan, connected.error());
      continue;
    }
    const Plan tails = UncheckedTails(plan);
    const Answer<Response> response = co_await Fetch(tails.items.empty() ? plan : tails);
    if (!response) {
      FailAll(plan, response.error());
      continue;
    }
    const size_t bytes = response->frame.body.size();
    const milliseconds throttle(response->message.throttle_time_ms);
    not_before_ = host_.clock.Now() + std::clamp(throttle, milliseconds(0), kSourceThrottleMax);
    if (bytes < kFetchBytesMax / 8) {
      not_before_ = std::max(not_before_, now + kPacePerPartition * std::ssize(plan.items));
    }
    // This is how Kafka applies a quota.
    if (throttle > milliseconds(0) && response->message.responses.empty()) continue;
    if (tails.items.empty()) {
      co_await Deliver(plan, *response, sent_at);
    } else {
      parts_.throttle.Take(static_cast<int64_t>(bytes), host_.clock.Now());
      CheckTails(tails, *response);
    }
  }
}

host::Task<Answer<void>> BrokerFetcher::Connect() {
  if (connection_ && connection_->is_usable()) co_return Answer<void>();
  auto connected = co_await Within(lifetime_, parts_.link.client.Connect(broker_));
  if (!connected) co_return std::unexpected(connected.error());
  connection_ = *std::move(connected);
  checked_.clear();
  co_return Answer<void>();
}

// With ZooKeeper, a broker can lose its last records in a crash and go on in the same leader epoch.
// So can any cluster that returns from a snapshot of its disks.
BrokerFetcher::Plan BrokerFetcher::UncheckedTails(const Plan& plan) {
  Plan tails{.next_at = host_.clock.Now()};
  for (const Item& item : plan.items) {
    // Without an id, nothing else would show that the topic was recreated during a pause.
    const auto last = fetched_at_.find(item.name);
    if (last != fetched_at_.end() && tails.next_at - last->second > kFetchWait) {
      checked_.erase(item.name);
      fetched_at_.erase(last);
    }
    if (item.from.log_end == Offset(0)) checked_.insert(item.name);
    if (checked_.contains(item.name)) continue;
    tails.items.push_back(item);
    tails.items.back().from.fetch_offset = item.from.log_end - int64_t{1};
  }
  return tails;
}

void BrokerFetcher::CheckTails(const Plan& tails, const Response& response) {
  const auto results = ResultsOf(response.message);
  bool may_be_full = false;
  for (const Item& item : tails.items) {
    const auto found =
        results.find(KeyOf(item.name, item.assigned.topic_id, response.frame.version));
    const PartitionResult result = found == results.end() ? PartitionResult() : *found->second;
    if (!IsServed(result) &&
        result.error_code != std::to_underlying(ErrorCode::kOffsetOutOfRange)) {
      Refused(item, result);
      continue;
    }
    const Bytes there = result.records ? Join(*result.records) : Bytes();
    if (there.size() < records::kHeaderBytes) {
      if (!may_be_full) checked_.insert(item.name);
      continue;
    }
    may_be_full = true;
    const auto partition = item.assigned.partition.lock();
    if (!partition) continue;
    auto agrees = [this, name = item.name, connection = connection_] {
      if (connection == connection_) checked_.insert(name);
    };
    partition->CompareLastBatch(item.from,
                                std::string(there.view().substr(0, records::kHeaderBytes)),
                                lifetime_.Bind(agrees));
  }
  not_before_ = std::max(not_before_, host_.clock.Now() + kTailReadTime);
}

// The source fills a response in the request's order, and sends a batch above the limit only for
// the first partition with records. So those come first that were served longest ago.
BrokerFetcher::Plan BrokerFetcher::MakePlan() const {
  const Instant now = host_.clock.Now();
  Plan plan;
  for (const Assigned& assigned : assigned_) {
    const auto partition = assigned.partition.lock();
    if (!partition || !partition->is_copying()) continue;
    const auto from = partition->ready_at() <= now ? partition->position() : std::nullopt;
    if (!from) {
      const bool is_delayed = partition->ready_at() > now && !partition->awaits_followers();
      plan.next_at = std::min(plan.next_at, is_delayed ? partition->ready_at() : now + kBusyWait);
      continue;
    }
    plan.items.push_back(
        {assigned, partition->name(), *from, !partition->is_promoting(), partition->served_at()});
  }
  std::ranges::sort(plan.items, {}, [](const Item& item) {
    return std::tie(item.can_wait, item.served_at, item.name);
  });
  return plan;
}

kafka::FetchRequest BrokerFetcher::RequestOf(const Plan& plan) const {
  size_t bytes = std::min(parts_.memory->bytes_max() / 2, kFetchBytesMax);
  if (parts_.bytes_per_second > 0) {
    bytes = std::min(bytes, static_cast<size_t>(parts_.bytes_per_second / 4));
  }
  const auto max_bytes = static_cast<int32_t>(std::max(bytes, kFetchBytesMin));
  const Instant now = host_.clock.Now();
  const Duration wait = std::min(plan.next_at, now + kFetchWait) - now;
  kafka::FetchRequest request{
      .max_wait_ms = static_cast<int32_t>(
          std::max(kBusyWait, std::chrono::duration_cast<milliseconds>(wait)).count()),
      .min_bytes = 1,
      .max_bytes = max_bytes};
  for (const auto& [assigned, name, from, can_wait, served_at] : plan.items) {
    if (request.topics.empty() || request.topics.back().topic != name.topic) {
      request.topics.push_back({.topic = name.topic, .topic_id = assigned.topic_id});
    }
    const bool compares = assigned.leader_epoch != kNoLeaderEpoch &&
                          from.fetch_offset == from.log_end &&
                          !PLANTED_BUG("mirror: epochs are not compared");
    request.topics.back().partitions.push_back(
        {.partition = name.partition,
         .current_leader_epoch = assigned.leader_epoch.value(),
         .fetch_offset = from.fetch_offset.value(),
         .last_fetched_epoch = compares ? from.last_epoch.value() : -1,
         .partition_max_bytes =
             from.fetch_offset < from.log_end ? static_cast<int32_t>(kFetchBytesMin) : max_bytes});
  }
  return request;
}

// A fetch by name does not notice a recreated topic, so the ids are read after its response.
host::Task<Answer<void>> BrokerFetcher::ConfirmTopicIds(const Plan& plan,
                                                        const Response& response) {
  const auto results = ResultsOf(response.message);
  std::map<std::string, Uuid> ids;
  for (const Item& item : plan.items) {
    const auto found = results.find(ResultKey(item.name.topic, {}, item.name.partition));
    if (item.assigned.topic_id.is_nil() || found == results.end()) continue;
    const bool is_idle =
        IsServed(*found->second) && found->second->high_watermark == item.from.log_end.value();
    if (!is_idle) ids[item.name.topic] = item.assigned.topic_id;
  }
  if (ids.empty()) co_return Answer<void>();
  std::vector<std::string> names;
  names.reserve(ids.size());
  for (const auto& [name, id] : ids) names.push_back(name);
  const auto metadata = co_await Within(lifetime_, parts_.link.client.Metadata(std::move(names)));
  if (!metadata) co_return std::unexpected(metadata.error());
  for (const auto& [name, topic] : (*metadata)->topics) {
    if (ids.contains(name) && topic.id != ids.at(name)) {
      co_return Refuse(ErrorCode::kUnknownTopicId, "the source's topic " + name + " has changed");
    }
  }
  co_return Answer<void>();
}

host::Task<Answer<BrokerFetcher::Response>> BrokerFetcher::Fetch(const Plan& plan) {
  kafka::FetchRequest request = RequestOf(plan);
  if (connection_->VersionOf(kafka::FetchRequest::kMessage) < kVersionWithEpochs) {
    for (auto& topic : request.topics) {
      for (auto& partition : topic.partitions) partition.last_fetched_epoch = -1;
    }
  }
  const bool has_ids =
      std::ranges::none_of(request.topics, &Uuid::is_nil, &kafka::FetchRequest::Topic::topic_id);
  kafka::client::CallOptions options{
      .timeout = kFetchTimeout,
      // From version 5 on, a response has the log start offset.
      .version_min = 5,
      .version_max = has_ids ? kVersionWithIds : kVersionWithEpochs,
      .response_bytes_max = records::kBatchBytesMax + (2 * kFetchBytesMax),
      .reserve = [memory = parts_.memory](size_t bytes) {
        return FetchMemory::Reserve(memory, bytes);
      }};
  auto response =
      co_await Within(lifetime_, connection_->Call<kafka::FetchApi>(request, std::move(options)));
  if (!response) co_return response;
  if (const ErrorCode code{response->message.error_code}; code != ErrorCode::kNone) {
    co_return Refuse(code, broker_ + " refuses to fetch: " + std::string(NameOf(code)));
  }
  if (response->frame.version >= kVersionWithIds) co_return response;
  const Answer<void> confirmed = co_await ConfirmTopicIds(plan, *response);
  if (!confirmed) co_return std::unexpected(confirmed.error());
  co_return response;
}

host::Task<void> BrokerFetcher::Deliver(const Plan& plan, const Response& response,
                                        WallTime sent_at) {
  const auto results = ResultsOf(response.message);
  std::vector<std::pair<const Item*, SourceLog>> with_records;
  std::vector<Fetched> uninspected;
  std::vector<const Item*> out_of_range;
  int64_t bytes = 0;
  for (const Item& item : plan.items) {
    const auto found =
        results.find(KeyOf(item.name, item.assigned.topic_id, response.frame.version));
    const PartitionResult* result = found == results.end() ? nullptr : found->second;
    if (result != nullptr &&
        result->error_code == std::to_underlying(ErrorCode::kOffsetOutOfRange)) {
      out_of_range.push_back(&item);
    } else if (result == nullptr || !IsServed(*result)) {
      Refused(item, result != nullptr ? *result : PartitionResult());
    } else {
      if (item.assigned.topic_id.is_nil()) fetched_at_[item.name] = host_.clock.Now();
      Fetched fetched{.records = result->records ? Join(*result->records) : Bytes(),
                      .source = {Offset(result->log_start_offset), Offset(result->high_watermark),
                                 item.assigned.leader_epoch},
                      .log_end = item.from.log_end,
                      .last_epoch = item.from.last_epoch};
      if (fetched.records.empty()) {
        if (const auto partition = item.assigned.partition.lock()) {
          partition->Take(item.from, Inspect(fetched), fetched.source, sent_at,
                          response.frame.reservation);
        }
        continue;
      }
      bytes += static_cast<int64_t>(fetched.records.size());
      with_records.emplace_back(&item, fetched.source);
      uninspected.push_back(std::move(fetched));
    }
  }
  // A source that does not wait must not be asked in a busy loop.
  if (bytes == 0) not_before_ = std::max(not_before_, host_.clock.Now() + kIdleDelay);
  parts_.fetched_bytes += bytes;
  parts_.throttle.Take(bytes, host_.clock.Now());
  if (!uninspected.empty()) {
    const auto inspections =
        co_await Within(lifetime_, InspectAll(host_.work, std::move(uninspected)));
    co_await TakeAll(with_records, inspections, response, sent_at);
  }
  if (!out_of_range.empty()) co_await ResolveOutOfRange(std::move(out_of_range));
}

// The copy's own compaction settings may be older than the source's, or be excluded.
host::Task<void> BrokerFetcher::TakeAll(
    const std::vector<std::pair<const Item*, SourceLog>>& fetched,
    const std::vector<Inspection>& inspections, const Response& response, WallTime sent_at) {
  std::set<std::string> compacted;
  for (size_t i = 0; i < fetched.size(); ++i) {
    const auto partition = fetched[i].first->assigned.partition.lock();
    if (inspections[i].has_gaps || (partition && partition->is_compacted()))
      compacted.insert(fetched[i].first->name.topic);
  }
  Answer<std::map<std::string, Answer<SourceSettings>>> settings;
  if (!compacted.empty()) {
    std::vector<std::string> names(compacted.begin(), compacted.end());
    settings = co_await Within(lifetime_, ReadSettings(parts_.link.client, std::move(names)));
  }
  for (size_t i = 0; i < fetched.size(); ++i) {
    auto [item, source] = fetched[i];
    const auto partition = item->assigned.partition.lock();
    if (!partition) continue;
    if (compacted.contains(item->name.topic)) {
      const Answer<SourceSettings> own =
          settings ? settings->at(item->name.topic) : std::unexpected(settings.error());
      if (!own) {
        partition->Postpone(source, sent_at, SourceProblem(own.error()));
        continue;
      }
      const metadata::Image& image = parts_.link.core->image();
      const TopicId* copy = image.topic_ids.Find(item->name.topic);
      if (copy != nullptr && CompactsMore(parts_.link.spec, image, *copy, *own)) {
        partition->Postpone(source, sent_at,
                            {Causes::CAUSE_LOCAL,
                             "it waits for the source's new compaction settings to be copied"});
        continue;
      }
      if (const auto found = own->find("cleanup.policy"); found != own->end())
        source.is_compacted = found->second.value.contains("compact");
      if (const auto found = own->find("delete.retention.ms"); found != own->end()) {
        source.delete_retention_ms = metadata::ParseNumber(found->second.value).value_or(INT64_MAX);
      }
    }
    partition->Take(item->from, inspections[i], source, sent_at, response.frame.reservation);
  }
}

// The error does not say on which side of the log the offset lies.
host::Task<void> BrokerFetcher::ResolveOutOfRange(std::vector<const Item*> items) {
  std::vector<kafka::client::TopicPartition> names;
  names.reserve(items.size());
  for (const Item* item : items) names.push_back(item->name);
  const kafka::client::Client client = parts_.link.client;
  const auto starts =
      co_await Within(lifetime_, client.ListOffsets(parts_.metadata, names, Boundary::kLogStart));
  const auto ends = co_await Within(
      lifetime_, client.ListOffsets(parts_.metadata, names, Boundary::kHighWatermark));
  for (const Item* item : items) {
    const auto partition = item->assigned.partition.lock();
    if (!partition) continue;
    const Answer<Offset>& start = starts.at(item->name);
    const Answer<Offset>& end = ends.at(item->name);
    if (start && end) {
      partition->OutOfRange(item->from, *start, *end);
    } else {
      partition->Fail(SourceProblem(start ? end.error() : start.error()));
      parts_.refresh();
    }
  }
}

void BrokerFetcher::Refused(const Item& item, const PartitionResult& result) {
  const auto partition = item.assigned.partition.lock();
  if (!partition) return;
  if (result.error_code == 0 && result.diverging_epoch.end_offset >= 0) {
    return partition->Diverged(item.from, "the source's log differs from the copy from offset " +
                                              std::to_string(result.diverging_epoch.end_offset) +
                                              " on, or earlier");
  }
  const auto code = static_cast<ErrorCode>(result.error_code);
  const std::string what =
      code == ErrorCode::kNone ? "no valid offsets" : std::string(NameOf(code));
  partition->Fail(SourceProblem({code, broker_ + " responds to a fetch with " + what}));
  parts_.refresh();
}

void BrokerFetcher::FailAll(const Plan& plan, const Refusal& refusal) {
  for (const Item& item : plan.items) {
    if (const auto partition = item.assigned.partition.lock()) {
      partition->Fail(SourceProblem(refusal));
    }
  }
  parts_.refresh();
}

}  // namespace weir::mirror
