// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/routes/routed_events.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/metadata/image.h"
#include "tests/workload/coordinated/pipeline.h"

namespace weir::workload {
namespace {

using checker::Checker;
using client::ReadRecord;

constexpr Duration kCallPatience = std::chrono::seconds(5);
constexpr Duration kLookAgain = std::chrono::milliseconds(200);
constexpr int32_t kPartitionsMax = 5;

// The patterns, and the same conditions as plain code. An event is {"kind":"a","amount":42}.
constexpr std::array<std::pair<const char*, size_t>, 4> kRules = {{
    {R"({"value": {"kind": ["a"]}})", 0},
    {R"({"value": {"amount": [{"numeric": [">=", 70]}]}})", 0},
    {R"({"value": {"kind": ["a", "b"]}})", 1},
    {R"({"headers": {"urgent": ["yes"]}})", 1},
}};

std::string ValueOf(const ReadRecord& event) { return event.value.value_or(Bytes()).ToString(); }
bool IsJson(const ReadRecord& event) { return ValueOf(event).ends_with('}'); }

bool Passes(size_t target, const ReadRecord& event) {
  const std::string value = ValueOf(event);
  const bool is_a = value.contains(R"("a")");
  if (target == 0) {
    return IsJson(event) && (is_a || std::stoi(value.substr(value.rfind(':') + 1)) >= 70);
  }
  if (target == 1) {
    return (IsJson(event) && (is_a || value.contains(R"("b")"))) || event.headers.size() > 1;
  }
  return !IsJson(event);
}

auto CollectInto(checker::TopicRecords& into) {
  return [&into](PartitionIndex partition, std::vector<ReadRecord> records) {
    for (ReadRecord& record : records) {
      const Offset offset = record.offset;
      into.try_emplace({partition, offset}, std::move(record));
    }
  };
}

}  // namespace

RoutedEvents::RoutedEvents(cluster::Cluster& cluster, RouteShape shape)
    : cluster_(cluster),
      host_(cluster.client_process().host()),
      shape_(std::move(shape)),
      admin_(host_, cluster.routing(), {.overall = kCallPatience}),
      writers_(cluster, TopicNamed(cluster, shape_.source), shape_.rate, shape_.transactors) {
  for (const std::string& topic : shape_.targets) {
    auto passes = [target = targets_.size(),
                   needs_keys = shape_.compacted.contains(topic)](const ReadRecord& event) {
      return Passes(target, event) && (event.key || !needs_keys);
    };
    targets_.push_back({.topic = topic,
                        .passes = passes,
                        .partition_counts = {TopicNamed(cluster, topic).partitions}});
  }
  CreateRoute();
  for (size_t target = 0; target < targets_.size(); ++target) Follow(target);
  if (shape_.operator_pause > Duration::zero()) OperateLater();
  if (!shape_.compacted.empty()) SkipHeldLater();
}

template <class Response>
std::optional<Response> RoutedEvents::Call(const std::string& method,
                                           const google::protobuf::MessageLite& request) {
  auto outcome = std::make_shared<std::optional<client::Outcome<Response>>>();
  admin_.Call<Response>(method, request, [outcome](auto answer) { *outcome = std::move(answer); });
  cluster_.world().RunUntil([&] { return outcome->has_value(); }, 2 * kCallPatience);
  const client::Outcome<Response> answer = outcome->value_or(std::unexpected(client::Failure()));
  return answer ? std::optional(*answer) : std::nullopt;
}

void RoutedEvents::CreateRoute() {
  admin::v1::CreateRouteRequest request;
  request.set_name("routes/" + shape_.name);
  request.set_source(shape_.source);
  request.set_invalid_target(shape_.targets.back());
  request.set_from_beginning(true);
  request.set_request_id(host_.random.NextUuid().ToBytes());
  for (const auto& [pattern, target] : kRules) {
    admin::v1::RouteRule* rule = request.add_rules();
    rule->set_pattern(pattern);
    rule->set_target(shape_.targets.at(target));
  }
  if (!Call<admin::v1::CreateRouteResponse>("Routes/CreateRoute", request)) {
    findings_.Add(Checker::kProgress, "route ", shape_.name, " was not created");
  }
}

// It reads uncommitted, and starts again when retention has overtaken it.
void RoutedEvents::Follow(size_t target) {
  const client::ConsumerConfig config{.topic = targets_[target].topic,
                                      .route_age = std::chrono::seconds(2),
                                      .give_up_after = Duration::max()};
  auto restart = [this, target](const Answer<void>& /*why*/) {
    host_.strand.RunAt(host_.clock.Now() + kLookAgain,
                       lifetime_.Bind([this, target] { Follow(target); }));
  };
  followers_[target] = std::make_unique<client::Consumer>(
      host_, cluster_.routing(), config,
      client::Consumer::Events{.records = CollectInto(targets_[target].seen), .end = restart});
  followers_[target]->Start();
}

std::optional<int64_t> RoutedEvents::ReadToTheEnd(const std::string& topic, bool read_committed,
                                                  checker::TopicRecords& into) {
  std::optional<bool> has_succeeded;
  client::Consumer consumer(host_, cluster_.routing(),
                            {.topic = topic, .until_end = true, .read_committed = read_committed},
                            {.records = CollectInto(into), .end = [&](const Answer<void>& how) {
                               has_succeeded = how.has_value();
                             }});
  consumer.Start();
  cluster_.world().RunUntil([&] { return has_succeeded.has_value(); }, kCallPatience);
  if (has_succeeded != true) return std::nullopt;
  int64_t sum = 0;
  for (const auto& [partition, position] : consumer.positions()) sum += position.value();
  return sum;
}

void RoutedEvents::OperateLater() {
  const auto thousandths = static_cast<int64_t>(host_.random.Next() % 2000);
  host_.strand.RunAt(host_.clock.Now() + (shape_.operator_pause * thousandths / 1000),
                     lifetime_.Bind([this] { Operate(); }));
}

void RoutedEvents::Operate() {
  if (has_ended_) return;
  OperateLater();
  if (!is_paused_ && host_.random.Next() % 4 != 0) {
    return AddPartition(targets_[host_.random.Next() % targets_.size()]);
  }
  is_paused_ = !is_paused_;
  // Requests to pause and to resume have the same fields.
  admin::v1::PauseRouteRequest request;
  request.set_name("routes/" + shape_.name);
  admin_.Call<admin::v1::PauseRouteResponse>(
      is_paused_ ? "Routes/PauseRoute" : "Routes/ResumeRoute", request, [](const auto& /*any*/) {});
}

void RoutedEvents::AddPartition(checker::RouteTarget& target) {
  const int32_t count = *target.partition_counts.rbegin() + 1;
  if (count > kPartitionsMax) return;
  target.partition_counts.insert(count);
  admin::v1::AddPartitionsRequest request;
  request.set_name("topics/" + target.topic);
  request.set_partition_count(count);
  admin_.Call<admin::v1::AddPartitionsResponse>("Topics/AddPartitions", request,
                                                [](const auto& /*any*/) {});
}

std::optional<admin::v1::SkipRouteRecordsRequest> RoutedEvents::SkipRequest(
    const admin::v1::GetRouteResponse& described) const {
  admin::v1::SkipRouteRecordsRequest request;
  request.set_name(described.route().name());
  for (const admin::v1::RoutePartition& each : described.partitions()) {
    if (!each.held()) continue;
    auto* range = request.add_ranges();
    range->set_partition(each.partition());
    range->set_start_offset(each.position());
    range->set_end_offset(each.position() + each.lag());
  }
  if (shape_.compacted.empty() || request.ranges().empty()) return std::nullopt;
  return request;
}

void RoutedEvents::SkipHeldLater() {
  if (has_ended_) return;
  auto skip = [this](const client::Outcome<admin::v1::GetRouteResponse>& described) {
    if (const auto request = described ? SkipRequest(*described) : std::nullopt) {
      admin_.Call<admin::v1::SkipRouteRecordsResponse>("Routes/SkipRouteRecords", *request,
                                                       [](const auto& /*any*/) {});
    }
    SkipHeldLater();
  };
  auto describe = [this, skip] {
    admin::v1::GetRouteRequest request;
    request.set_name("routes/" + shape_.name);
    admin_.Call<admin::v1::GetRouteResponse>("Routes/GetRoute", request, lifetime_.Bind(skip));
  };
  host_.strand.RunAt(host_.clock.Now() + kLookAgain, lifetime_.Bind(describe));
}

void RoutedEvents::End() {
  has_ended_ = true;
  writers_.End();
}

std::optional<admin::v1::Route> RoutedEvents::CaughtUp() {
  if (!writers_.idle()) return std::nullopt;
  admin::v1::GetRouteRequest request;
  request.set_name("routes/" + shape_.name);
  const auto described = Call<admin::v1::GetRouteResponse>("Routes/GetRoute", request);
  if (!described) return std::nullopt;
  if (described->route().state() == admin::v1::Route::STATE_PAUSED) {
    admin::v1::ResumeRouteRequest resume;
    resume.set_name(request.name());
    Call<admin::v1::ResumeRouteResponse>("Routes/ResumeRoute", resume);
  }
  if (const auto skip = SkipRequest(*described)) {
    Call<admin::v1::SkipRouteRecordsResponse>("Routes/SkipRouteRecords", *skip);
  }
  if (described->route().lag() > 0) return std::nullopt;
  int64_t positions = 0;
  for (const auto& partition : described->partitions()) positions += partition.position();
  checker::TopicRecords uncommitted;
  if (ReadToTheEnd(shape_.source, false, uncommitted) != positions) return std::nullopt;
  if (ReadToTheEnd(shape_.source, true, source_) != positions) return std::nullopt;
  for (checker::RouteTarget& target : targets_) {
    const auto appended = ReadToTheEnd(target.topic, false, target.seen);
    if (!appended) return std::nullopt;
    target.appended = *appended;
  }
  return described->route();
}

void RoutedEvents::Drain(Duration within) {
  CHECK(has_ended_) << "a route whose source is still written to has no end";
  const Instant deadline = cluster_.world().now() + within;
  std::optional<admin::v1::Route> route = CaughtUp();
  while (!route && cluster_.world().now() < deadline) {
    cluster_.world().RunFor(kLookAgain);
    route = CaughtUp();
  }
  if (!route) {
    return findings_.Add(Checker::kProgress, "route ", shape_.name,
                         writers_.idle() ? " does not catch up" : ": its writers do not finish");
  }
  for (const checker::RouteTarget& target : targets_) CheckRouteOutput(source_, target, findings_);
  CheckCounts(route->counts());
}

void RoutedEvents::CheckCounts(const admin::v1::RouteCounts& counts) {
  int64_t matched = 0;
  int64_t invalid = 0;
  for (const auto& [place, event] : source_) {
    invalid += IsJson(event) ? 0 : 1;
    matched += IsJson(event) && (Passes(0, event) || Passes(1, event)) ? 1 : 0;
  }
  const int64_t unmatched = std::ssize(source_) - matched - invalid;
  if (counts.matched() == matched && counts.unmatched() == unmatched &&
      counts.invalid() == invalid) {
    return;
  }
  findings_.Add(Checker::kCopies, "route ", shape_.name, " counts ", counts.ShortDebugString(),
                ", but ", matched, " match, ", unmatched, " do not, and ", invalid, " are invalid");
}

}  // namespace weir::workload
