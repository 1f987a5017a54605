// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/deployment.h"

#include <algorithm>
#include <iostream>
#include <iterator>
#include <utility>

#include "common/metadata/share_config.h"
#include "proto/admin/routes.pb.h"
#include "proto/admin/security.pb.h"
#include "storage/compaction/core/batch_filter.h"
#include "storage/kafka/schema/init_producer_id.h"
#include "tests/cluster/security_admin.h"

namespace weir::combined {
namespace {

const char* TextOf(bool value) { return value ? "true" : "false"; }

// Ends the open period of a setting that no longer applies, or begins one.
template <class Setting>
void NotePeriod(std::vector<Setting>& periods, bool applies, Setting setting, WallTime now) {
  const auto open = std::ranges::find_if(periods, [&](const Setting& each) {
    return each.topic == setting.topic && each.period.until == kNever;
  });
  if (open != periods.end() && !applies) open->period.until = now;
  if (open == periods.end() && applies) periods.push_back(setting);
}

Task<void> InitProducerId(Agent* agent, std::optional<ProducerId>* id) {
  const auto reply = co_await agent->Insist<kafka::InitProducerIdApi>(
      {kafka::coordinated::Addressee::kLeader, kEvents, PartitionIndex(0)},
      {.transactional_id = std::nullopt}, agent->DrawVersion<kafka::InitProducerIdApi>());
  *id = ProducerId(reply.response.producer_id);
}

}  // namespace

Deployment::Deployment(uint64_t seed, Plan plan, std::function<void(const std::string&)> tell,
                       bool traces)
    : plan_(std::move(plan)),
      tell_(std::move(tell)),
      traces_(traces),
      chance_(seed),
      bucket_(std::make_shared<sim::SimBucket>(seed)),
      bucket_latency_(std::chrono::milliseconds(chance_.Between(2, 10))) {
  bucket_->faults().timeout = std::chrono::seconds(1);
  compaction::on_superseded = [&superseded = history_.superseded.emplace()](
                                  const records::BatchHeader& batch, Offset offset) {
    superseded.emplace(offset, batch.max_timestamp);
  };
}

Deployment::~Deployment() { compaction::on_superseded = nullptr; }

void Deployment::Boot(SiteShape shape, std::optional<WallTime> start) {
  bucket_->faults().latency_max = bucket_latency_;
  primary_ = std::make_unique<Site>(chance_.Next(), shape, bucket_, start);
  site_ = primary_.get();
  if (!start) booted_at_ = now();
  if (traces_) {
    site_->cluster().world().ListenToTrace(
        [](Instant when, std::string_view line) { std::cerr << when << "  " << line << '\n'; });
  }
  workload_.emplace(Workload{.history = history_,
                             .host = site_->app_host(),
                             .nodes = site_->cluster().kafka_bootstrap(),
                             .admin_nodes = site_->cluster().bootstrap(),
                             .has_queue = plan_.Has(Feature::kQueues),
                             .has_route = plan_.Has(Feature::kRoutes),
                             .has_schemas = plan_.Has(Feature::kSchemas),
                             .has_mirror = plan_.Has(Feature::kMirroring),
                             .has_forwarder = plan_.Has(Feature::kForwarding)});
  Require(site_->cluster().Boot(), "the cluster does not boot");
  ConfigureCoordinators(*site_);
}

void Deployment::ConfigureCoordinators(Site& site) {
  Require(site.Configure("cluster", {{"offsets.topic.num.partitions", "1"},
                                     {"transaction.state.log.num.partitions", "1"}}),
          "the cluster is not configured");
}

void Deployment::BootStandby() {
  const SiteShape shape{.disks = primary_->shape().disks,
                        .threads_max = primary_->shape().threads_max,
                        .has_registry = plan_.Has(Feature::kSchemas),
                        .has_mirror_listener = true};
  const uint64_t seed = chance_.Next();
  standby_ = std::make_unique<Site>(seed, shape, std::make_shared<sim::SimBucket>(seed), now(),
                                    primary_.get());
  Require(standby_->cluster().Boot(), "the standby does not boot");
  ConfigureCoordinators(*standby_);
}

void Deployment::WatchGroups() {
  const metadata::Topic* orders = standby_->image().TopicNamed(kOrders);
  if (group_watch_ || orders == nullptr) return;
  group_watch_.emplace(history_, standby_->app_host(), standby_->cluster().kafka_bootstrap(),
                       Topic{kOrders, orders->id, 1});
}

void Deployment::SwitchSites() {
  applications_.reset();
  group_watch_.reset();
  std::map<std::string, TopicId> source_ids;
  for (const auto& [name, topic] : workload_->topics) {
    source_ids[name] = workload_->IdOf(name, PartitionIndex(0)).topic;
  }
  site_ = other_site();
  workload_.emplace(Workload{.history = history_,
                             .host = site_->app_host(),
                             .nodes = site_->cluster().kafka_bootstrap(),
                             .admin_nodes = site_->cluster().bootstrap(),
                             .source_ids = std::move(source_ids)});
  Describe(now());
}

std::optional<ProducerId> Deployment::TakeStandbyProducerId() {
  Agent agent(standby_->app_host(), standby_->cluster().kafka_bootstrap());
  std::optional<ProducerId> id;
  Require(standby_->Finish(InitProducerId(&agent, &id)), "the standby gives out no producer id");
  return id;
}

void Deployment::WriteAsNewProducer(ProducerId producer) {
  Writer writer(*workload_, "", {});
  Require(site_->Finish(writer.WriteAsNewProducer(producer, kEvents, PartitionIndex(0))),
          "a new producer cannot write");
}

std::vector<std::string> Deployment::failures() {
  std::vector<std::string> all = site_->cluster().failures();
  if (Site* other = other_site()) {
    std::ranges::copy(other->cluster().failures(), std::back_inserter(all));
  }
  return all;
}

void Deployment::Install() {
  Boot({.controllers = chance_.Happens(0.15) ? 3 : 1,
        .disks = plan_.Has(Feature::kDirectories) ? 2 : 1,
        .threads_max = plan_.Has(Feature::kThreads) ? 3 : 1,
        .is_secured = plan_.Has(Feature::kSecurity),
        .has_registry = plan_.Has(Feature::kSchemas),
        .has_mirror_listener = plan_.Has(Feature::kMirroring),
        .scrubs = plan_.has_storage_faults},
       std::nullopt);
  Require(site_->Configure("cluster",
                           {{"weir.remote.loss.window.ms", std::to_string(kLossWindow.count())},
                            {"weir.remote.backup.retention.ms", "1000"},
                            {"group.share.min.record.lock.duration.ms", "1000"},
                            {"file.delete.delay.ms", "100"}}),
          "the cluster is not configured");
  GrantRights();
  CreateEvents();
  if (plan_.Has(Feature::kTransactions)) {
    const Settings settings = {{"remote.storage.enable", TextOf(chance_.Happens(0.8))}};
    CreateTopic(kOrders, 1, kNodes, settings);
    CreateTopic(kInvoices, 1, kNodes, settings);
  }
  if (plan_.Has(Feature::kForwarding)) {
    for (const char* topic : {kClicks, kVisits}) {
      CreateTopic(topic, 1, kNodes, {{"remote.storage.enable", "true"}});
    }
  }
  if (plan_.Has(Feature::kQueues)) CreateQueue();
  if (plan_.Has(Feature::kRoutes)) CreateRoute();
  Describe(booted_at_);
  StartApplications();
  installed_at_ = now();
}

void Deployment::ReplaceCluster() {
  for (const std::string& failure : failures()) Require(false, failure);
  const SiteShape shape = site_->shape();
  bucket_ = site_->bucket();
  const WallTime start{now().ms + chance_.Between(100, 1000)};
  applications_.reset();
  EndKeyOrder();
  for (Trim& each : history_.trims) each.period.until = std::min(each.period.until, now());
  // The restore decides them.
  for (Transaction& each : history_.transactions) {
    each.settled_at = std::min(each.settled_at, now());
  }
  workload_.reset();
  group_watch_.reset();
  standby_.reset();
  primary_.reset();
  bucket_->faults().state = sim::BucketFaults::State::kUp;
  Boot(shape, start);
}

void Deployment::CreateTopic(const std::string& name, int partitions, int replicas,
                             const Settings& settings) {
  Require(site_->cluster().CreateTopic(name, partitions, replicas, settings),
          name + " is not created");
}

void Deployment::CreateEvents() {
  const bool is_compacted = plan_.Has(Feature::kCompaction);
  const int partitions = chance_.Happens(0.3) ? 2 : 1;
  const int replicas = chance_.Coin() ? 2 : kNodes;
  CreateTopic(
      kEvents, partitions, replicas,
      {{"cleanup.policy", is_compacted ? DrawFrom({"compact", "compact,delete"}) : "delete"},
       {"remote.storage.enable", TextOf(plan_.Has(Feature::kTiering))},
       {"local.retention.bytes", DrawFrom({"1", "3000", "-2"})},
       {"internal.segment.bytes", "1500"},
       {"retention.ms", "-1"},
       {"delete.retention.ms", std::to_string(kTombstoneTime.count())},
       {"min.cleanable.dirty.ratio", DrawFrom({"0.01", "0.5"})},
       {"min.insync.replicas", std::to_string(replicas - 1)}});
}

void Deployment::CreateQueue() {
  CreateTopic(kDeadLetters, 1, kNodes,
              {{"errors.deadletterqueue.group.enable", "true"},
               {"remote.storage.enable", TextOf(chance_.Coin())}});
  Require(site_->Configure("groups/workers",
                           {{"share.auto.offset.reset", DrawFrom({"latest", "latest", "earliest"})},
                            {"share.isolation.level", "read_committed"},
                            {"share.record.lock.duration.ms", "1000"},
                            {"share.delivery.count.limit", std::to_string(kDeliveryLimit)},
                            {"weir.share.order.by.key", TextOf(chance_.Coin())},
                            {"weir.share.retry.delay.ms", DrawFrom({"0", "200"})},
                            {"errors.deadletterqueue.topic.name", kDeadLetters}}),
          "the queue is not configured");
}

void Deployment::CreateRoute() {
  CreateTopic(kRouteTarget, 1, kNodes, {{"remote.storage.enable", TextOf(chance_.Happens(0.7))}});
  auto request = Named<admin::v1::CreateRouteRequest>("routes/sorter");
  request.set_source(kEvents);
  request.set_from_beginning(true);
  admin::v1::RouteRule& rule = *request.add_rules();
  rule.set_pattern(kRoutePattern);
  rule.set_target(kRouteTarget);
  Require(cluster::SecurityAdmin(site_->cluster()).AwaitNodes(), "the nodes lack the topics");
  client::Admin app(site_->app_host(), site_->app_routing());
  Require(site_->CallAs<admin::v1::CreateRouteResponse>(app, "Routes/CreateRoute", request),
          "the route is not created");
}

// A route that was created before the cluster was secured belongs to User:ANONYMOUS.
void Deployment::GrantRights() {
  using security::Resource;
  if (!site_->shape().is_secured) return;
  std::vector<security::Acl> acls;
  for (const char* principal : {"User:app", "User:ANONYMOUS"}) {
    for (const Resource& resource : {Resource::Topic("*"), Resource::Group("*"),
                                     Resource::TransactionalId("*"), Resource::Subject("*")}) {
      acls.push_back(cluster::Allow(principal, security::Operation::kAll, resource));
    }
  }
  Require(cluster::SecurityAdmin(site_->cluster()).AddAcls(acls), "the ACLs are not created");
}

// A queue that begins at the end of a topic owes only what is produced after its first fetch.
bool Deployment::HasQueueBegun() {
  const auto queue =
      site_->Call<admin::v1::Queue>("Queues/GetQueue", Named<admin::v1::GetQueueRequest>(kQueue));
  if (!queue) return false;
  const auto has_begun = [](const auto& partition) { return partition.start_offset() >= 0; };
  return std::ranges::count_if(queue->partitions(), has_begun) ==
         workload_->topics.at(kEvents).partitions;
}

void Deployment::StartApplications() {
  if (stall_) return;
  GrantRights();
  NoteKeyOrder();
  workload_->are_writers_paused = true;
  applications_.emplace(*workload_, site_->app_routing(), plan_.Has(Feature::kTransactions));
  if (workload_->has_queue) {
    Require(site_->Await([this] { return HasQueueBegun(); }), "the queue does not begin");
  }
  workload_->are_writers_paused = false;
}

void Deployment::EndKeyOrder() {
  for (Period& each : history_.key_orders) each.until = std::min(each.until, now());
}

void Deployment::NoteKeyOrder() {
  const bool is_noted = !history_.key_orders.empty() && history_.key_orders.back().until == kNever;
  if (is_noted || !metadata::ShareGroupConfigOf(site_->image(), "workers").orders_by_key) return;
  history_.key_orders.push_back({now()});
}

void Deployment::Describe(WallTime at) {
  const metadata::Image& image = site_->image();
  for (const auto& [name, id] : image.topic_ids) {
    workload_->topics[name] = {name, id, image.PartitionCount(id)};
  }
  if (!Require(image.TopicNamed(kEvents) != nullptr, "the topic of events is gone")) return;
  const TopicId topic = workload_->IdOf(kEvents, PartitionIndex(0)).topic;
  const metadata::TopicConfig config = events_config();
  const bool is_compacted = config.is_compacted || IsCompactedAtOtherSite();
  NotePeriod(history_.retentions, config.is_deleted_by_age && config.retention_ms >= 0,
             {topic, config.retention_ms, {at}}, now());
  NotePeriod(history_.compactions, is_compacted, {topic, config.delete_retention_ms, {at}}, now());
}

// A copy is compacted until its mirror has seen that the source no longer is.
bool Deployment::IsCompactedAtOtherSite() {
  if (other_site() == nullptr) return false;
  const metadata::Image& image = other_site()->image();
  const metadata::Topic* events = image.TopicNamed(kEvents);
  return events != nullptr && metadata::TopicConfigOf(image, events->id).is_compacted;
}

metadata::TopicConfig Deployment::events_config() {
  return metadata::TopicConfigOf(site_->image(), TopicId(workload_->topics.at(kEvents).id));
}

std::set<Feature> Deployment::FeaturesInUse() {
  const metadata::TopicConfig config = events_config();
  std::set<Feature> features = plan_.features;
  for (const auto& [feature, is_on] : {std::pair(Feature::kCompaction, config.is_compacted),
                                       std::pair(Feature::kTiering, config.tiering.is_enabled),
                                       std::pair(Feature::kSecurity, site_->shape().is_secured)}) {
    features.erase(feature);
    if (is_on) features.insert(feature);
  }
  return features;
}

PartitionIndex Deployment::DrawPartition() {
  return PartitionIndex(
      static_cast<int32_t>(chance_.Below(workload_->topics.at(kEvents).partitions)));
}

std::string Deployment::DrawFrom(std::initializer_list<const char*> values) {
  return *(values.begin() + chance_.Below(values.size()));
}

void Deployment::RunBetween(int least_ms, int most_ms) {
  site_->RunFor(std::chrono::milliseconds(chance_.Between(least_ms, most_ms)));
}

void Deployment::Tell(const std::string& line) {
  tell_(std::to_string(now().ms - booted_at_.ms) + " ms: " + line);
}

bool Deployment::Configure(const Settings& settings) {
  std::string line = "  set";
  for (const auto& [key, value] : settings) line += " " + key + "=" + value;
  Tell(line);
  const WallTime at = now();
  const auto outcome = site_->Configure(std::string("topics/") + kEvents, settings);
  Describe(at);
  if (outcome || outcome.error().reason != "INVALID_CONFIG") {
    return Require(outcome, "the topic is not configured");
  }
  Tell("  refused: " + outcome.error().message);
  return false;
}

bool Deployment::Reassign(PartitionIndex partition, const std::vector<NodeId>& replicas) {
  admin::v1::ReassignPartitionsRequest request;
  auto& move = *request.add_moves();
  move.set_name(NameOfPartition(partition));
  std::string line = "  partition " + std::to_string(partition.value()) + " to";
  for (const NodeId node : replicas) {
    move.add_replicas(node.value());
    line += " " + std::to_string(node.value());
  }
  Tell(line);
  return site_
      ->Call<admin::v1::ReassignPartitionsResponse>("Partitions/ReassignPartitions", request)
      .has_value();
}

bool Deployment::ElectPreferred(PartitionIndex partition) {
  admin::v1::ElectLeadersRequest request;
  request.add_names(NameOfPartition(partition));
  request.set_election(admin::v1::ElectLeadersRequest::ELECTION_PREFERRED);
  return site_->Call<admin::v1::ElectLeadersResponse>("Partitions/ElectLeaders", request)
      .has_value();
}

bool Deployment::Require(bool holds, const std::string& what) {
  if (!holds && !stall_) stall_ = what;
  return holds;
}

bool Deployment::Heal() {
  return site_->Heal() ||
         Require(false, "the cluster does not heal: " + site_->cluster().Ailments());
}

}  // namespace weir::combined
