// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/mirroring.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <sstream>
#include <string>
#include <tuple>
#include <vector>

#include "common/metadata/mirror.h"
#include "proto/admin/mirrors.pb.h"
#include "tests/combined/audit.h"
#include "tests/combined/cutover_reports.h"

namespace weir::combined {
namespace {

namespace v1 = admin::v1;

// It is created at the source just before a promotion.
constexpr char kLateTopic[] = "late";
constexpr Duration kMirrorPollPause = std::chrono::milliseconds(200);
constexpr int64_t kCopySegmentBytes = 1500;

std::vector<std::string> MirroredTopics(Deployment& deployment) {
  if (!deployment.plan().Has(Feature::kTransactions)) return {kEvents};
  return {kEvents, kOrders, kInvoices};
}

// `why_not` returns nothing once the wait is over.
bool AwaitMirror(Deployment& deployment, const std::string& what,
                 const std::function<std::string()>& why_not) {
  std::string why;
  const bool is_over = deployment.site().Await([&] {
    why = why_not();
    if (!why.empty()) deployment.site().RunFor(kMirrorPollPause);
    return why.empty() || deployment.stall();
  });
  return deployment.Require(is_over, what + ": " + why) && !deployment.stall();
}

template <class Response>
std::string RefusalIn(const client::Outcome<Response>& outcome) {
  return outcome ? "" : outcome.error().message;
}

// Empty if the destination does not have the topic.
v1::GetMirrorResponse DescribeCopy(Site& destination, const std::string& topic) {
  auto request = Named<v1::GetMirrorRequest>(kMirror);
  request.set_topic(topic);
  return destination.Call<v1::GetMirrorResponse>("Mirrors/GetMirror", request)
      .value_or(v1::GetMirrorResponse());
}

// At the other site. Each cluster keeps its own retention and tiering.
void CreateMirror(Deployment& deployment) {
  auto request = Named<v1::CreateMirrorRequest>(kMirror);
  v1::MirrorSpec& spec = *request.mutable_spec();
  for (const host::Endpoint& address : deployment.site().mirror_bootstrap()) {
    spec.mutable_source()->add_bootstrap_servers(address);
  }
  for (const std::string& topic : MirroredTopics(deployment)) spec.add_topics(topic);
  spec.add_topics(kLateTopic);
  for (const char* key : {"retention.ms", "internal.segment.bytes"}) {
    spec.add_excluded_settings(key);
  }
  spec.set_exclude_acls(true);
  spec.set_exclude_quotas(true);
  spec.set_follow_deletions(deployment.chance().Coin());
  // It would also accept the loss of tombstones, which the ledger does not.
  spec.set_skip_expired(!deployment.plan().Has(Feature::kCompaction) && deployment.chance().Coin());
  spec.set_replication_factor(kNodes);
  spec.set_sync_interval_ms(300);
  AwaitMirror(deployment, "the mirror is not created", [&] {
    return RefusalIn(
        deployment.other_site()->Call<v1::CreateMirrorResponse>("Mirrors/CreateMirror", request));
  });
}

// Null while the other site has no copy of the topic.
const metadata::MirroredTopic* CopyOf(Deployment& deployment, const std::string& topic) {
  const metadata::Image& image = deployment.other_site()->image();
  const metadata::Topic* copy = image.TopicNamed(topic);
  return copy != nullptr ? image.mirrored_topics.Find(copy->id) : nullptr;
}

bool CopiesCurrentTopic(Deployment& deployment, const std::string& topic) {
  const metadata::MirroredTopic* copy = CopyOf(deployment, topic);
  return copy != nullptr && copy->source_id == deployment.workload().topics.at(topic).id;
}

// Small segments let a short run compact and tier the copy.
void ConfigureCopy(Deployment& deployment) {
  Site& destination = *deployment.other_site();
  const metadata::Image& image = destination.image();
  const metadata::Topic* copy = image.TopicNamed(kEvents);
  if (copy == nullptr) return;
  if (metadata::TopicConfigOf(image, copy->id).segment_bytes == kCopySegmentBytes) return;
  const bool is_tiered = deployment.plan().Has(Feature::kTiering) && deployment.chance().Coin();
  deployment.Tell(is_tiered ? "  the copy is tiered" : "  the copy is not tiered");
  deployment.Require(
      destination.Configure(std::string("topics/") + kEvents,
                            {{"internal.segment.bytes", std::to_string(kCopySegmentBytes)},
                             {"remote.storage.enable", is_tiered ? "true" : "false"},
                             {"local.retention.bytes", "1"}}),
      "the copy is not configured");
}

// Whether the operator has done something to the source that stops a partition in this way.
bool IsExplained(Deployment& deployment, v1::MirrorProblem::Cause cause) {
  const History& history = deployment.history();
  switch (cause) {
    case v1::MirrorProblem::CAUSE_TOPIC_GONE:
      return !CopiesCurrentTopic(deployment, kEvents);
    case v1::MirrorProblem::CAUSE_DIVERGED:
      return !history.elections.empty();
    case v1::MirrorProblem::CAUSE_EXPIRED:
      return !history.trims.empty() || !history.retentions.empty() || !history.compactions.empty();
    default:
      return false;
  }
}

void DeleteCopy(Deployment& deployment, const std::string& topic) {
  deployment.Tell("  the copy of " + topic + " is deleted");
  deployment.history().cutover.failed_back.erase(topic);
  deployment.Require(deployment.other_site()->Call<v1::DeleteTopicResponse>(
                         "Topics/DeleteTopic", Named<v1::DeleteTopicRequest>("topics/" + topic)),
                     "the copy is not deleted");
}

// Returns why it is refused. Where it would have to truncate the bucket, it asks for a fresh copy.
std::string FailBackTopic(Deployment& deployment, const std::string& topic) {
  auto request = Named<v1::FailBackMirrorRequest>(kMirror);
  request.add_topics(topic);
  request.set_max_removed_offsets(INT64_MAX);
  const auto response =
      deployment.other_site()->Call<v1::FailBackMirrorResponse>("Mirrors/FailBackMirror", request);
  const std::string refusal = RefusalIn(response);
  deployment.Tell("  fail back: " + (response ? response->ShortDebugString() : refusal));
  if (response) NoteFailback(deployment, *response);
  if (!refusal.contains("are in the bucket")) return refusal;
  DeleteCopy(deployment, topic);
  return "";
}

// The operator has meant every change of the source's cleanup policy.
void ConsentToSettings(Deployment& deployment, const v1::Mirror& mirror) {
  for (const v1::MirrorProblem& problem : mirror.problems()) {
    const std::string& step = problem.next_step();
    const std::string command = "weir topic configure " + problem.topic() + " ";
    if (!step.contains(command)) continue;
    const size_t start = step.find(command) + command.size();
    std::istringstream words(step.substr(start, step.find(", or keep") - start));
    for (std::string key, value; std::getline(words >> std::ws, key, '=') >> value;) {
      deployment.Tell("  the copy gets " + key + "=" + value);
      std::ignore = deployment.other_site()->Configure("topics/" + problem.topic(), {{key, value}});
    }
  }
}

// Does what the first stopped partition of the events asks for.
void TendMirror(Deployment& deployment) {
  if (deployment.history().cutover.switched_at == kNever) ConfigureCopy(deployment);
  deployment.Describe(deployment.now());
  const v1::GetMirrorResponse copy = DescribeCopy(*deployment.other_site(), kEvents);
  ConsentToSettings(deployment, copy.mirror());
  for (const v1::MirrorPartition& partition : copy.partitions()) {
    const v1::MirrorProblem& problem = partition.problem();
    // The mirror gets its rights a moment after security is turned on.
    if (!problem.needs_action() || problem.cause() == v1::MirrorProblem::CAUSE_ACCESS_DENIED) {
      continue;
    }
    deployment.Tell("  the mirror stops: " + problem.message());
    if (!deployment.Require(IsExplained(deployment, problem.cause()),
                            "the mirror stops for no reason: " + problem.message())) {
      return;
    }
    if (problem.cause() == v1::MirrorProblem::CAUSE_DIVERGED) {
      FailBackTopic(deployment, kEvents);
    } else {
      DeleteCopy(deployment, kEvents);
    }
    return;
  }
}

// Nothing if the other site has all that the source had at `since`.
std::string WhyBehind(Deployment& deployment, WallTime since) {
  for (const std::string& topic : MirroredTopics(deployment)) {
    const int64_t waited_ms = deployment.now().ms - since.ms;
    const v1::GetMirrorResponse copy = DescribeCopy(*deployment.other_site(), topic);
    const bool has_all =
        copy.partitions_size() == deployment.workload().topics.at(topic).partitions &&
        std::ranges::all_of(copy.partitions(), [&](const v1::MirrorPartition& partition) {
          return !partition.has_problem() && partition.lag() >= 0 && partition.lag_ms() < waited_ms;
        });
    if (!has_all) return copy.ShortDebugString() + " of " + topic;
  }
  return "";
}

// A first copy counts its lag from its creation, so only a later moment shows that it is complete.
bool AwaitCatchUp(Deployment& deployment, const std::string& who) {
  std::optional<WallTime> since;
  return AwaitMirror(deployment, who + " does not catch up", [&] {
    TendMirror(deployment);
    for (const std::string& topic : MirroredTopics(deployment)) {
      if (CopiesCurrentTopic(deployment, topic)) continue;
      since.reset();
      return topic + " is not copied";
    }
    if (!since) since = deployment.now();
    return WhyBehind(deployment, *since);
  });
}

void KillOneOrAll(Deployment& deployment, Site& site) {
  sim::Chance& chance = deployment.chance();
  std::vector<std::string> victims =
      chance.Happens(0.2) ? site.cluster().controller_names() : site.cluster().node_names();
  if (chance.Happens(0.7)) victims = {victims[chance.Below(victims.size())]};
  const bool loses_power = chance.Happens(0.3);
  for (const std::string& victim : victims) {
    const std::chrono::milliseconds time(chance.Between(50, 1500));
    deployment.Tell("  " + victim + (loses_power ? " loses power for " : " is killed for ") +
                    std::to_string(time.count()) + " ms");
    site.Kill(victim, loses_power, time);
  }
}

void CutLink(Deployment& deployment) {
  sim::Chance& chance = deployment.chance();
  const std::chrono::milliseconds time(chance.Between(200, 3000));
  deployment.Tell("  the clusters are cut apart for " + std::to_string(time.count()) + " ms");
  deployment.other_site()->CutFrom(
      deployment.site(), chance.Coin() ? sim::CutKind::kBreaks : sim::CutKind::kStalls, time);
}

// Nothing once all topics are writable.
std::string WhyReadOnly(Deployment& deployment) {
  for (const std::string& topic : MirroredTopics(deployment)) {
    const metadata::MirroredTopic* copy = CopyOf(deployment, topic);
    if (copy != nullptr && !copy->is_read_only()) continue;
    return DescribeCopy(*deployment.other_site(), topic).ShortDebugString() + " of " + topic;
  }
  return "";
}

// By topic: the time up to which the copy is said to be complete.
using RecoveryPoints = std::map<std::string, WallTime>;

// The producers crash, and leave their transactions open.
RecoveryPoints Promote(Deployment& deployment) {
  Site& standby = *deployment.other_site();
  deployment.Tell("promote");
  deployment.CrashApplications();
  bool strikes = deployment.chance().Coin();
  // A copy that the operator has to delete would not come back to a mirror that is finished.
  const History& history = deployment.history();
  const bool is_whole = deployment.chance().Coin() && history.elections.empty() &&
                        !IsExplained(deployment, v1::MirrorProblem::CAUSE_EXPIRED);
  std::vector<std::string> topics = MirroredTopics(deployment);
  if (is_whole) {
    v1::CreateTopicRequest late;
    late.set_topic(kLateTopic);
    late.set_replication_factor(1);
    if (deployment.site().Call<v1::CreateTopicResponse>("Topics/CreateTopic", late))
      topics.emplace_back(kLateTopic);
    deployment.Require(standby.Call<v1::PromoteMirrorResponse>(
                           "Mirrors/PromoteMirror", Named<v1::PromoteMirrorRequest>(kMirror)),
                       "the promotion is refused");
  }
  AwaitMirror(deployment, "the promotion does not end", [&] {
    // A copy that the operator has deleted comes back as an ordinary mirrored topic.
    for (const std::string& topic : MirroredTopics(deployment)) {
      const metadata::MirroredTopic* copy = CopyOf(deployment, topic);
      if (copy == nullptr || copy->phase != metadata::MirrorPhase::kCopying) continue;
      auto request = Named<v1::PromoteMirrorRequest>(kMirror);
      request.add_topics(topic);
      deployment.Require(standby.Call<v1::PromoteMirrorResponse>("Mirrors/PromoteMirror", request),
                         "the promotion is refused");
    }
    if (std::exchange(strikes, false)) KillOneOrAll(deployment, standby);
    TendMirror(deployment);
    AbortHangingTransactions(deployment);
    return WhyReadOnly(deployment);
  });
  if (!deployment.stall()) NotePromotion(deployment, topics);
  RecoveryPoints points;
  for (const std::string& topic : MirroredTopics(deployment)) points[topic] = deployment.now();
  return points;
}

// The applications go on at the source, as if only the standby had lost sight of it.
RecoveryPoints FailOver(Deployment& deployment) {
  const WallTime verified_at =
      deployment.chance().Happens(0.4) ? VerifyCopy(deployment) : WallTime();
  Site& standby = *deployment.other_site();
  deployment.Tell("fail over");
  const WallTime requested_at = deployment.now();
  const auto response = standby.Call<v1::FailOverMirrorResponse>(
      "Mirrors/FailOverMirror", Named<v1::FailOverMirrorRequest>(kMirror));
  RecoveryPoints points;
  if (!deployment.Require(response, "the failover is refused")) return points;
  for (const v1::MirrorTopic& topic : response->topics()) {
    deployment.Tell("  " + topic.ShortDebugString());
    points[topic.topic()] = {topic.never_caught_up() ? 0 : requested_at.ms - topic.lag_ms()};
    points[topic.topic()] = std::max(points[topic.topic()], verified_at);
  }
  if (deployment.chance().Coin()) KillOneOrAll(deployment, standby);
  AwaitMirror(deployment, "the failover does not end", [&] { return WhyReadOnly(deployment); });
  return points;
}

void NoteCutover(Deployment& deployment, const RecoveryPoints& points) {
  Site& standby = *deployment.other_site();
  if (!deployment.Require(standby.Heal(), "the standby does not heal")) return;
  Cutover& cutover = deployment.history().cutover;
  cutover.is_failover = deployment.plan().fails_over;
  for (const auto& [topic, complete_until] : points) {
    const v1::GetMirrorResponse copy = DescribeCopy(standby, topic);
    for (const v1::MirrorPartition& each : copy.partitions()) {
      deployment.Tell("  " + topic + " " + each.ShortDebugString());
      cutover.partitions[deployment.workload().IdOf(topic, PartitionIndex(each.partition()))] = {
          Offset(each.copied_end_offset()), complete_until, each.open_transactions() > 0};
    }
  }
}

// The site is the standby, and the other one its old source.
void FailBack(Deployment& deployment) {
  deployment.Tell("fail back");
  CreateMirror(deployment);
  if (deployment.chance().Coin()) KillOneOrAll(deployment, *deployment.other_site());
  for (const std::string& topic : MirroredTopics(deployment)) {
    const auto fail_back = [&] { return FailBackTopic(deployment, topic); };
    if (!AwaitMirror(deployment, "the failback is refused", fail_back)) return;
  }
  if (deployment.chance().Coin()) KillOneOrAll(deployment, *deployment.other_site());
  if (!AwaitCatchUp(deployment, "the old source")) return;
  if (!deployment.Require(deployment.other_site()->Heal(), "the old source does not heal")) return;
  deployment.SwitchSites();
  ReadAllTopics(deployment);
  ReadAroundFailback(deployment, /*is_before=*/false);
}

}  // namespace

void OperateMirror(Deployment& deployment) {
  if (deployment.other_site() == nullptr) {
    deployment.Tell("create a standby");
    deployment.BootStandby();
    CreateMirror(deployment);
    deployment.RunBetween(100, 300);
  }
  if (deployment.stall()) return;
  TendMirror(deployment);
  deployment.WatchGroups();
  if (deployment.chance().Happens(0.25)) KillOneOrAll(deployment, *deployment.other_site());
  if (deployment.chance().Happens(0.25)) CutLink(deployment);
}

std::optional<ProducerId> CutOver(Deployment& deployment) {
  OperateMirror(deployment);
  if (!AwaitCatchUp(deployment, "the mirror")) return std::nullopt;
  // Two Weir clusters count producer ids from different numbers. Kafka clusters, and clusters that
  // earlier releases created, all count from 0. So a producer of the source takes the standby's id.
  const std::optional<ProducerId> producer = deployment.TakeStandbyProducerId();
  if (producer) deployment.WriteAsNewProducer(*producer);
  if (!AwaitCatchUp(deployment, "the mirror")) return std::nullopt;
  deployment.Tell("the mirror has caught up");
  if (deployment.chance().Happens(0.7)) CutLink(deployment);
  if (deployment.chance().Happens(0.3)) KillOneOrAll(deployment, deployment.site());
  if (deployment.chance().Happens(0.3)) KillOneOrAll(deployment, *deployment.other_site());
  deployment.RunBetween(0, 1000);
  const RecoveryPoints points =
      deployment.plan().fails_over ? FailOver(deployment) : Promote(deployment);
  if (!deployment.stall()) NoteCutover(deployment, points);
  return producer;
}

void AuditCopy(Deployment& deployment, ProducerId producer) {
  if (deployment.plan().fails_back) ReadAroundFailback(deployment, /*is_before=*/true);
  deployment.Tell("the applications move to the standby");
  // No read of the source ends in the millisecond of the switch.
  deployment.RunBetween(1, 1);
  deployment.history().cutover.switched_at = deployment.now();
  deployment.SwitchSites();
  deployment.WriteAsNewProducer(producer);
  if (deployment.plan().Has(Feature::kSchemas)) {
    SchemaClient client(deployment.workload());
    deployment.Require(deployment.site().Finish(client.RegisterAtStandby()),
                       "the standby's registry does not respond");
  }
  deployment.StartApplications();
  deployment.RunBetween(200, 600);
  Audit(deployment);
  if (deployment.plan().fails_back && !deployment.stall()) FailBack(deployment);
}

}  // namespace weir::combined
