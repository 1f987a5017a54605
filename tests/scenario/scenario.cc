// SPDX-License-Identifier: Apache-2.0
#include "tests/scenario/scenario.h"

#include <glog/logging.h>

#include <algorithm>
#include <iostream>
#include <iterator>
#include <sstream>

#include "client/driver/admin.h"
#include "common/base/concat.h"
#include "controller/controller.h"
#include "storage/storage_node.h"
#include "tests/cluster/security_admin.h"
#include "tests/scenario/queue_statement.h"

namespace weir::scenario {

using checker::Checker;

namespace {

// "protocol=kafka", or "protocol=weir|kafka" for the seed to draw.
bool SpeaksKafka(const Settings& settings) {
  auto protocol = settings.find("protocol");
  return protocol != settings.end() && protocol->second == "kafka";
}

workload::CrewShape CrewOf(const Settings& settings) {
  workload::CrewShape crew;
  crew.seats = NumberOr(settings, "clients", crew.seats);
  if (settings.contains("turnover")) crew.turnover = ParseDuration(settings.at("turnover"));
  return crew;
}

std::optional<kafka::coordinated::GroupProtocol> GroupProtocolNamed(const std::string& name) {
  if (name == "classic") return kafka::coordinated::GroupProtocol::kClassic;
  if (name == "consumer") return kafka::coordinated::GroupProtocol::kConsumer;
  CHECK_EQ(name, "mixed") << "a group's protocol is classic, consumer or mixed";
  return std::nullopt;
}

security::Settings SecurityNamed(const std::string& name) {
  security::Settings settings = cluster::SecuredSettings();
  if (name == "sasl") return settings;
  CHECK_EQ(name, "certificates") << "a cluster's security is sasl or certificates";
  settings.protocols["kafka"] = security::Protocol::kSsl;
  return settings;
}

void HurryUpkeep(Duration pause, cluster::ClusterShape& shape) {
  CHECK(!shape.place_node) << "a cluster with a bucket has its own upkeep";
  shape.scrub.round_min = shape.scrub.noted_every = pause;
  shape.place_node = [pause](const std::string& /*name*/, host::Host host,
                             storage::StorageNodeConfig& config) {
    config.keeping.cleaning.pause = pause;
    return host;
  };
}

// A partition waits two minutes for its last leader's directory, which may only be unmounted. The
// operator who has replaced that disk knows better, and ends the wait as health advises.
void GiveUpReplacedDisks(cluster::Cluster& cluster) {
  if (cluster.active() == nullptr) return;
  const metadata::Image& image = cluster.active()->machine().committed();
  for (const auto& [id, partition] : image.partitions) {
    if (!partition.awaits_last_leader || partition.leader != kNoNode) continue;
    const metadata::Replica* last = partition.ReplicaOn(partition.last_known_leader);
    const metadata::Node* node = image.nodes.Find(partition.last_known_leader);
    if (!last || !node || std::ranges::count(node->directories, last->directory) > 0) continue;
    admin::v1::ElectLeadersRequest request;
    request.add_names(
        Concat("topics/", image.topics.Find(id.topic)->name, "/partitions/", id.index));
    request.set_election(admin::v1::ElectLeadersRequest::ELECTION_UNCLEAN);
    cluster.admin().Call<admin::v1::ElectLeadersResponse>("Partitions/ElectLeaders", request,
                                                          [](const auto&) {});
  }
}

}  // namespace

Verdict Scenario::Run() {
  std::istringstream in(text_);
  for (std::string line; std::getline(in, line) && verdict_.wrong.empty();) {
    if (line.empty() || line[0] == '#') continue;
    std::istringstream split(line);
    Words words;
    for (std::string word; split >> word;) words.push_back(word);
    Do(words);
    if (everything_) Wrong(everything_->findings());
    if (no_harm_) Wrong(no_harm_->findings());
    if (true_health_) Wrong(true_health_->findings());
    if (pipeline_) Wrong(pipeline_->stage().findings);
    if (queue_) Wrong(queue_->findings());
    if (route_) Wrong(route_->findings());
    if (folds_) Wrong(folds_->findings());
    if (tiered_) Wrong(tiered_->findings());
    if (tenancy_) std::ranges::copy(tenancy_->findings(), std::back_inserter(verdict_.wrong));
    if (!verdict_.wrong.empty()) verdict_.wrong.back().words += "   (at: " + line + ")";
  }
  if (cluster_) {
    verdict_.trace_hash = cluster_->world().TraceHash();
    verdict_.events = cluster_->world().events();
  }
  for (const auto& [topic, history] : histories_) {
    verdict_.sent += history.sent();
    verdict_.acknowledged += history.acknowledged();
  }
  if (pipeline_) {
    verdict_.sent += pipeline_->stage().transactions.sent();
    verdict_.acknowledged += pipeline_->stage().transactions.acknowledged();
  }
  if (queue_) {
    verdict_.sent += queue_->sent();
    verdict_.acknowledged += queue_->confirmed();
  }
  if (route_) {
    verdict_.sent += route_->sent();
    verdict_.acknowledged += route_->committed();
  }
  if (tiered_) {
    verdict_.sent += tiered_->updates();
    verdict_.acknowledged += tiered_->updates();
  }
  trimming_.reset();
  flooding_.clear();
  rereading_.clear();
  no_harm_.reset();
  true_health_.reset();
  route_.reset();
  queue_.reset();
  tenancy_.reset();
  pipeline_.reset();
  folds_.reset();
  producing_.clear();
  bursting_.reset();
  consuming_.clear();
  creating_.reset();
  administering_.reset();
  replacing_.clear();
  recreating_.reset();
  moving_.reset();
  swarm_.reset();
  tiered_.reset();
  everything_.reset();
  cluster_.reset();
  return verdict_;
}

void Scenario::Do(const Words& words) {
  const std::string& verb = words[0];
  if (verb == "cluster") return MakeCluster(words);
  CHECK(cluster_) << "a scenario begins with: cluster controllers=3 nodes=3";
  if (verb == "topic") return MakeTopic(words);
  if (verb == "produce") return Produce(words);
  if (verb == "burst") return Burst(words);
  if (verb == "consume") return Consume(words);
  if (verb == "flood" || verb == "reread") return AddLoad(words);
  if (Join(words, 0) == "expect no harm") {
    no_harm_ = std::make_unique<checker::NoHarm>(*cluster_);
    return;
  }
  if (Join(words, 0) == "watch health") return true_health_->AskAlways();
  if (verb == "configure") {
    return workload::Configure(*cluster_, words.at(1), DrawSettings(words, shape_));
  }
  if (verb == "transact") return Transact(words);
  if (verb == "group") return AddGroup(words);
  if (verb == "queue") return AddQueue(words);
  if (verb == "route") return AddRoute(words);
  if (verb == "tenants") return AddTenants(words);
  if (verb == "trim" && !tiered_) return Trim(words);
  if (TieredTopics::IsVerb(verb)) return AddTieredClient(words);
  if (verb == "administer") return Administer();
  if (verb == "replace" && words.at(1) == "voters") return ReplaceVoters(words);
  if (verb == "recreate") return Recreate(words);
  if (verb == "move") return Move(words);
  if (verb == "create" && words.at(1) == "topics") {
    Settings settings = DrawSettings(words, shape_);
    settings.try_emplace("every", "10ms");
    creating_ = std::make_unique<workload::Creating>(*cluster_, ParseDuration(settings["every"]));
    return creating_->Begin();
  }
  if (verb == "run") return RunFor(ParseDuration(Draw(words.at(1), shape_)));
  if (verb == "faults") return RunFaults(words);
  if (verb == "restart") return Restart(words);
  if (verb == "heal" && words.at(1) == "network") return cluster_->world().network().HealAll();
  if (verb == "heal" && words.at(1) == "within") return Heal(ParseDuration(words.at(2)));
  if (verb == "stop" && words.at(1) == "producing") return EndProducing();
  if (verb == "expect" && words.at(1) == "all") return ExpectAll();
  Fault(words);
}

void Scenario::MakeCluster(const Words& words) {
  auto settings = DrawSettings(words, shape_);
  cluster::ClusterShape shape{NumberOr(settings, "controllers", 3), NumberOr(settings, "nodes", 3)};
  shape.spares = NumberOr(settings, "spares", 0);
  shape.racks = NumberOr(settings, "racks", 0) == 1;
  shape.disks = NumberOr(settings, "disks", 1);
  shape.threads = static_cast<size_t>(NumberOr(settings, "threads", 1));
  shape.threads_max = NumberOr(settings, "threads_max", 0);
  voters_ = shape.controllers;
  if (settings.contains("sync")) shape.sync_max = ParseDuration(settings["sync"]);
  if (settings.contains("security")) shape.security = SecurityNamed(settings["security"]);
  if (settings.contains("bucket")) TieredTopics::AddBucket(seed_, settings, shape);
  if (settings.contains("scrub")) shape.scrub.bytes_per_second = NumberOr(settings, "scrub", 0);
  if (settings.contains("upkeep")) HurryUpkeep(ParseDuration(settings["upkeep"]), shape);
  cluster_ = std::make_unique<cluster::Cluster>(seed_, shape);
  ShapeDisks(settings);
  if (shape.bucket) tiered_ = std::make_unique<TieredTopics>(*cluster_, *shape.bucket);
  if (options_.trace) {
    cluster_->world().ListenToTrace(
        [](Instant when, std::string_view line) { std::cerr << when << "  " << line << '\n'; });
  }
  everything_ = std::make_unique<checker::Everything>(*cluster_);
  cluster_->world().Observe([this] {
    everything_->Look();
    probations_.Look(everything_->newest(), cluster_->world().now());
    if (no_harm_) no_harm_->Look(everything_->newest());
    if (tenancy_) tenancy_->Look();
    if (queue_) queue_->Look();
    if (tiered_) tiered_->Look(everything_->newest());
  });
  true_health_ =
      std::make_unique<checker::TrueHealth>(*cluster_, [this] { return PendingRequests(); });
  if (!cluster_->Boot()) {
    Wrong(Checker::kProgress, "the cluster did not come up in 30 s");
    Wrong(Checker::kProcesses, cluster_->failures());
  } else if (tiered_) {
    tiered_->SetLossWindow(ParseDuration(settings["bucket"]));
  }
}

void Scenario::ShapeDisks(const Settings& settings) {
  for (const std::string& name : cluster_->node_names()) {
    sim::Process& node = cluster_->world().process(name);
    for (size_t number = 0; number < node.disk_count(); ++number) {
      sim::SimDisk& disk = node.disk(number);
      if (const int rate = NumberOr(settings, "disk_rate", 0)) disk.speed().bytes_per_second = rate;
      if (const int bytes = NumberOr(settings, "disk_bytes", 0)) disk.faults().capacity = bytes;
      if (settings.contains("sync_min"))
        disk.speed().sync_min = ParseDuration(settings.at("sync_min"));
    }
  }
}

void Scenario::AddLoad(const Words& words) {
  Settings settings = DrawSettings(words, shape_);
  const std::string& topic = words.at(1);
  judged_elsewhere_.insert(topic);
  if (words[0] == "flood") {
    flooding_.push_back(std::make_unique<workload::Flooding>(
        *cluster_, topic, NumberOr(settings, "bytes", 1 << 20), settings["acks"] == "1" ? 1 : -1));
    return;
  }
  for (int i = 0; i < NumberOr(settings, "clients", 1); ++i) {
    rereading_.push_back(std::make_unique<workload::Rereading>(*cluster_, topic));
  }
}

void Scenario::EndLoad() {
  for (const auto& flood : std::exchange(flooding_, {})) {
    if (flood->acknowledged() == 0) Wrong(Checker::kProgress, "nothing of a flood was taken");
  }
  for (const auto& reader : std::exchange(rereading_, {})) {
    if (reader->records() == 0) Wrong(Checker::kProgress, "a replay has starved");
  }
}

void Scenario::MakeTopic(const Words& words) {
  auto settings = DrawSettings(words, shape_);
  int partitions = NumberOr(settings, "partitions", 1);
  int replicas = NumberOr(settings, "replicas", 3);
  settings.erase("partitions");
  settings.erase("replicas");
  topics_[words.at(1)] = settings;
  if (!cluster_->CreateTopic(words.at(1), partitions, replicas, settings)) {
    Wrong(Checker::kProgress, "the topic was not created");
  }
}

void Scenario::Produce(const Words& words) {
  auto settings = DrawSettings(words, shape_);
  workload::ProducingShape shape;
  shape.topic = words.at(1);
  shape.rate = NumberOr(settings, "rate", shape.rate);
  shape.keys = NumberOr(settings, "keys", shape.keys);
  if (settings.contains("acks"))
    shape.acks = settings["acks"] == "all" ? -1 : NumberOr(settings, "acks", -1);
  shape.speaks_kafka = SpeaksKafka(settings);
  if (shape.speaks_kafka) shape.key_prefix = "kafka-key-";
  if (settings["size"] == "large") shape.key_prefix.insert(0, checker::kLargeKeyPrefix);
  // One leader's word, or none, is no promise; nor is the page cache, unless the scenario says so.
  Settings& configs = topics_[shape.topic];
  bool is_weak = shape.acks != -1 || configs["weir.durability"] == "cache";
  checker::History& history = histories_[shape.topic];
  if (is_weak && std::ranges::count(words, "kept") == 0) history.AllowLoss();
  if (configs["unclean.leader.election.enable"] == "true") history.AllowUncleanElections();
  if (configs["cleanup.policy"] == "compact") history.AllowCompaction();
  if (configs.contains("retention.ms")) {
    history.AllowForgetting(std::chrono::milliseconds(NumberOr(configs, "retention.ms", 0)));
  }
  auto& producing = producing_[shape.topic + (shape.speaks_kafka ? " over Kafka" : "")];
  producing = std::make_unique<workload::Producing>(*cluster_, cluster_->routing(), shape, history);
  producing->Begin();
}

void Scenario::Burst(const Words& words) {
  const Settings settings = DrawSettings(words, shape_);
  workload::BurstShape shape{.topic = words.at(1)};
  shape.requests = NumberOr(settings, "requests", shape.requests);
  if (settings.contains("pause")) shape.pause = ParseDuration(settings.at("pause"));
  bursting_ = std::make_unique<workload::Bursting>(*cluster_, shape, histories_[shape.topic]);
  bursting_->Begin();
}

void Scenario::RunFor(Duration time) {
  if (tiered_) return tiered_->RunFor(time);
  cluster_->world().RunFor(time);
}

void Scenario::RunFaults(const Words& words) {
  CHECK(!swarm_ && words.at(1) == "for") << "a scenario has faults once: faults for 60s";
  Duration time = ParseDuration(words.at(2));
  Settings settings = DrawSettings(words, shape_);
  sim::SimBucket* bucket = tiered_ ? &tiered_->bucket() : nullptr;
  auto faults = options_.schedule ? *options_.schedule
                                  : DrawSwarm(seed_, time, settings, *cluster_, bucket != nullptr);
  std::vector<sim::Fault> kept;
  for (size_t number = 1; number <= faults.size(); ++number) {
    if (!options_.keep.empty() && !options_.keep.contains(number)) continue;
    kept.push_back(faults[number - 1]);
    if (options_.on_fault) options_.on_fault(number, kept.back());
  }
  const auto corrupts = [](const sim::Fault& fault) {
    return fault.kind == sim::FaultKind::kCorruptCrash ||
           fault.kind == sim::FaultKind::kCorruptSegment;
  };
  if (std::ranges::any_of(kept, corrupts)) everything_->ExpectCorruption();
  swarm_ = std::make_unique<Swarm>(*cluster_, *everything_, bucket);
  swarm_->Begin(kept);
  RunFor(time);
}

void Scenario::Fault(const Words& words) {
  const std::string& verb = words[0];
  if (verb == "cut") {
    // cut A from B; everyone is every other node and controller, but no client.
    auto from = std::ranges::find(words, std::string("from"));
    CHECK(from != words.end()) << "cut A from B";
    Words left(words.begin() + 1, from);
    Words right(from + 1, words.end());
    auto a = cluster_->Resolve(Join(left, 0));
    if (a && right == Words{"everyone"}) return CutOff(*a);
    auto b = cluster_->Resolve(Join(right, 0));
    if (a && b && *a != *b) cluster_->world().network().Cut(*a, *b, sim::CutKind::kStalls);
    return;
  }
  bool in_order = verb == "stop" && words.at(1) == "in";
  if (in_order && words.at(3) == "all") {
    down_ = cluster_->node_names();
    if (!cluster_->Stop(down_)) Wrong(Checker::kProgress, "the nodes do not stop in a minute");
    return;
  }
  bool power = verb == "power";
  size_t skip = in_order ? 3 : power || verb == "jump" ? 2 : 1;
  std::string who = Join(words, skip);
  // During an election nobody is active; a scenario waits for one as a person would.
  cluster_->world().RunUntil([&] { return cluster_->Resolve(who).has_value(); },
                             std::chrono::seconds(10));
  auto name = cluster_->Resolve(who);
  if (!name) return Wrong(Checker::kProgress, "there is no " + who);
  if (verb == "isolate") {
    for (const std::string& other : cluster_->node_names()) {
      if (other != *name) cluster_->world().network().Cut(other, *name, sim::CutKind::kStalls);
    }
    return;
  }
  if (verb == "pause") return cluster_->world().process(*name).Pause();
  if (verb == "resume") return cluster_->world().process(*name).Resume();
  if (verb == "jump") {
    return cluster_->world().process(*name).JumpWallClock(ParseDuration(words.at(1)));
  }
  down_.push_back(*name);
  if (in_order) {
    if (!cluster_->Stop({*name})) Wrong(Checker::kProgress, *name + " does not stop in a minute");
  } else if (power) {
    cluster_->PowerLoss(*name);
  } else {
    CHECK_EQ(verb, "kill") << "is no verb of a scenario";
    cluster_->Kill(*name);
  }
}

void Scenario::CutOff(const std::string& name) {
  for (const auto& names : {cluster_->controller_names(), cluster_->node_names()}) {
    for (const std::string& other : names) {
      if (other != name) cluster_->world().network().Cut(name, other, sim::CutKind::kStalls);
    }
  }
}

void Scenario::Restart(const Words& words) {
  std::vector<std::string> names =
      words.at(1) == "all" ? down_ : std::vector<std::string>{words.at(1)};
  for (const std::string& name : names) {
    std::erase(down_, name);
    cluster_->Restart(name);
  }
}

void Scenario::Consume(const Words& words) {
  workload::ConsumingShape shape;
  shape.topic = words.at(1);
  shape.speaks_kafka = SpeaksKafka(DrawSettings(words, shape_));
  if (shape.speaks_kafka) {
    shape.name = "Kafka consumer";
  } else if (words.size() > 2 && !words[2].contains('=')) {
    shape.rack = words[2];
    shape.name = "consumer in " + shape.rack;
  }
  auto& consuming = consuming_[shape.topic + " by " + shape.name];
  consuming = std::make_unique<workload::Consuming>(*cluster_, cluster_->routing(), shape,
                                                    histories_[shape.topic]);
  consuming->Begin();
}

void Scenario::Transact(const Words& words) {
  if (!pipeline_) {
    pipeline_ = std::make_unique<workload::Pipeline>(*cluster_);
    folds_ = std::make_unique<checker::Folds>(*cluster_);
  }
  GiveToPipeline(words.at(1));
  pipeline_->AddWriters(words.at(1), CrewOf(DrawSettings(words, shape_)));
}

void Scenario::AddGroup(const Words& words) {
  CHECK(pipeline_) << "a group reads what is written first: transact " << words.at(3);
  Settings settings = DrawSettings(words, shape_);
  settings.try_emplace("protocol", "mixed");
  workload::GroupShape shape{.name = words.at(1),
                             .topic = words.at(3),
                             .protocol = GroupProtocolNamed(settings["protocol"]),
                             .crew = CrewOf(settings)};
  if (words.at(2) == "copies") GiveToPipeline(shape.into.emplace(words.at(5)));
  pipeline_->AddGroup(std::move(shape));
}

void Scenario::GiveToPipeline(const std::string& topic) {
  judged_elsewhere_.insert(topic);
  if (topics_[topic]["cleanup.policy"] == "compact") pipeline_->AllowCompaction(topic);
}

void Scenario::AddQueue(const Words& words) {
  CHECK(!queue_ && words.at(2) == "reads") << "a scenario has one queue: queue workers reads jobs";
  const Settings settings = DrawSettings(words, shape_);
  workload::QueueShape shape = QueueShapeOf(settings);
  shape.group = words.at(1);
  shape.topic = words.at(3);
  shape.topic_configs = topics_.at(shape.topic);
  shape.consumers = CrewOf(settings);
  judged_elsewhere_.insert(shape.topic);
  queue_ = std::make_unique<workload::Queue>(*cluster_, std::move(shape));
  judged_elsewhere_.insert(queue_->dead_letter_topic());
  if (!folds_) folds_ = std::make_unique<checker::Folds>(*cluster_);
}

void Scenario::AddRoute(const Words& words) {
  CHECK(!route_ && words.at(4) == "into") << "a scenario has one route: route r reads s into a b c";
  const Settings settings = DrawSettings(words, shape_);
  workload::RouteShape shape{.name = words.at(1),
                             .source = words.at(3),
                             .targets = {words.at(5), words.at(6), words.at(7)}};
  shape.rate = NumberOr(settings, "rate", shape.rate);
  shape.transactors = NumberOr(settings, "transactors", shape.transactors);
  if (settings.contains("operator")) shape.operator_pause = ParseDuration(settings.at("operator"));
  judged_elsewhere_.insert(shape.source);
  for (const std::string& target : shape.targets) {
    judged_elsewhere_.insert(target);
    if (topics_.at(target)["cleanup.policy"] == "compact") shape.compacted.insert(target);
  }
  route_ = std::make_unique<workload::RoutedEvents>(*cluster_, std::move(shape));
  if (!folds_) folds_ = std::make_unique<checker::Folds>(*cluster_);
}

void Scenario::AddTenants(const Words& words) {
  Settings settings = DrawSettings(words, shape_);
  settings.try_emplace("every", "200ms");
  judged_elsewhere_.insert(words.at(1));
  tenancy_ =
      std::make_unique<workload::Tenancy>(*cluster_, words.at(1), ParseDuration(settings["every"]));
  tenancy_->Begin();
}

void Scenario::AddTieredClient(const Words& words) {
  CHECK(tiered_) << words[0] << " needs a bucket: cluster bucket=1s";
  tiered_->AddClient(words[0], words.at(1), DrawSettings(words, shape_));
}

void Scenario::Trim(const Words& words) {
  const Duration interval = ParseDuration(DrawSettings(words, shape_).at("every"));
  trimming_ = std::make_unique<Trimming>(*cluster_, words.at(1), interval, histories_[words.at(1)]);
}

void Scenario::JudgeTenants() {
  std::vector<std::pair<PartitionIndex, client::ReadRecord>> found;
  if (auto read = ReadAll(tenancy_->topic(), &found); !read) {
    return Wrong(Checker::kProgress, "reading the tenants' records: " + read.error().message);
  }
  std::vector<std::string> values;
  for (const auto& [partition, record] : found) values.push_back(record.value->ToString());
  tenancy_->Judge(values);
}

void Scenario::Administer() {
  workload::AdministeringShape shape;
  // They may be gone, or others, when a record comes.
  for (int i = 0; i < shape.topics; ++i) judged_elsewhere_.insert("managed-" + std::to_string(i));
  administering_ = std::make_unique<workload::Administering>(*cluster_, shape, admin_history_);
  administering_->Begin();
}

void Scenario::ReplaceVoters(const Words& words) {
  auto settings = DrawSettings(words, shape_);
  settings.try_emplace("every", "500ms");
  for (int admin = 0; admin < NumberOr(settings, "admins", 1); ++admin) {
    replacing_.push_back(std::make_unique<workload::ReplacingVoters>(
        *cluster_, ParseDuration(settings["every"]), NumberOr(settings, "least", voters_ - 1)));
    replacing_.back()->Begin();
  }
}

void Scenario::Recreate(const Words& words) {
  Settings settings = DrawSettings(words, shape_);
  workload::RecreatingShape shape{.topic = words.at(1)};
  shape.partitions = NumberOr(settings, "partitions", shape.partitions);
  shape.replicas = NumberOr(settings, "replicas", shape.replicas);
  if (settings.contains("age")) shape.age = ParseDuration(settings["age"]);
  for (const auto& [key, value] : settings) {
    if (key.contains('.')) shape.configs[key] = value;
  }
  judged_elsewhere_.insert(shape.topic);
  recreating_ = std::make_unique<workload::Recreating>(*cluster_, cluster_->routing(), shape);
  recreating_->Begin();
}

void Scenario::Move(const Words& words) {
  Settings settings = DrawSettings(words, shape_);
  settings.try_emplace("every", "500ms");
  moving_ =
      std::make_unique<workload::Moving>(*cluster_, words.at(1), ParseDuration(settings["every"]));
  moving_->Begin();
}

void Scenario::EndProducing() {
  has_ended_producing_ = true;
  EndLoad();
  trimming_.reset();
  for (auto& replacing : replacing_) replacing->End();
  if (recreating_) recreating_->End();
  if (moving_) moving_->End();
  if (pipeline_) pipeline_->End();
  if (queue_) queue_->End();
  if (route_) route_->End();
  if (tenancy_) tenancy_->End();
  if (tiered_) tiered_->End();
  for (auto& [topic, producing] : producing_) producing->End();
  if (bursting_) bursting_->End();
  if (creating_) creating_->End();
  if (administering_) administering_->End();
}

bool Scenario::IsSettled() const {
  auto is_idle = [](const auto& entry) { return entry.second->idle(); };
  return std::ranges::all_of(producing_, is_idle) && (!creating_ || creating_->idle()) &&
         (!administering_ || administering_->idle()) && (!recreating_ || recreating_->idle()) &&
         (!moving_ || moving_->idle()) && (!bursting_ || bursting_->idle()) &&
         (!tenancy_ || tenancy_->idle()) && (!tiered_ || tiered_->idle()) &&
         std::ranges::all_of(replacing_, [](const auto& replacing) { return replacing->idle(); });
}

// The cluster cannot know of requests that the clients' own network holds up.
std::vector<std::string> Scenario::PendingRequests() const {
  if (swarm_ && swarm_->impairs_clients()) return {};
  std::vector<std::string> pending;
  for (const auto& [who, producing] : producing_) pending.push_back(producing->OldestPending());
  for (const auto& [who, consuming] : consuming_) {
    std::ranges::move(consuming->Pending(), std::back_inserter(pending));
  }
  if (creating_) pending.push_back(creating_->Pending());
  std::erase(pending, "");
  return pending;
}

void Scenario::Heal(Duration within) {
  cluster_->world().network().HealAll();
  for (const auto& names : {cluster_->controller_names(), cluster_->node_names()}) {
    for (const std::string& name : names) {
      sim::Process& process = cluster_->world().process(name);
      if (process.alive()) process.Resume();
    }
  }
  Words all{"restart", "all"};
  Restart(all);
  if (swarm_) cluster_->world().After(within / 2, [this] { GiveUpReplacedDisks(*cluster_); });
  Wrong(Checker::kProgress,
        checker::RecoverWithin(*cluster_, within, histories_, judged_elsewhere_, probations_));
  if (swarm_ && !cluster_->world().RunUntil([this] { return swarm_->idle(); }, within)) {
    Wrong(Checker::kProgress, "a controller with a new disk does not vote again in time");
  }
  if (swarm_ && verdict_.wrong.empty()) Wrong(Checker::kReplicas, swarm_->AwaitRepairs());
  // A process that cannot start is the likeliest reason.
  if (!verdict_.wrong.empty()) Wrong(Checker::kProcesses, cluster_->failures());
  // While more is sent all the time there may be no moment without some under way.
  if (has_ended_producing_ &&
      !cluster_->world().RunUntil([this] { return IsSettled(); }, std::chrono::seconds(130))) {
    Wrong(Checker::kProgress, "records, or admins, wait for ever to be answered");
  }
}

void Scenario::ExpectAll() {
  // The last change of the voters may have been the leader's leave.
  auto is_led = [this] { return cluster_->active() && cluster_->active()->machine().is_active(); };
  if (!cluster_->world().RunUntil(is_led, std::chrono::seconds(10))) {
    return Wrong(Checker::kProgress, "no controller is active");
  }
  Wrong(Checker::kProcesses, cluster_->failures());
  for (const auto& [who, producing] : producing_) {
    // Where something is lost, the records after it may be out of order.
    if (producing->failure().empty() || producing->history().allows_loss()) continue;
    Wrong(Checker::kProgress, "writing to " + who + ": " + producing->failure());
  }
  for (auto& [topic, consuming] : consuming_) {
    const bool has_read = cluster_->world().RunUntil([&] { return consuming->HasReachedTheEnd(); },
                                                     std::chrono::seconds(10));
    if (!has_read) Wrong(Checker::kProgress, "reading " + topic + ": it stands still");
    if (!consuming->failure().empty()) {
      Wrong(Checker::kProgress, "reading " + topic + ": " + consuming->failure());
    }
    consuming->End();
  }
  checker::Judgement administered = admin_history_.Judge();
  if (administered.verdict == checker::Verdict::kBroken) {
    Wrong(Checker::kAdmins, administered.words);
  } else if (administered.verdict == checker::Verdict::kGaveUp) {
    verdict_.unjudged = administered.words;
  }
  ExpectOfWorkloads();
  if (tiered_) Wrong(Checker::kProgress, tiered_->Settle());
  const Instant now = cluster_->client_process().host().clock.Now();
  for (auto& [topic, history] : histories_) {
    if (history.acknowledged() == 0) Wrong(Checker::kProgress, "nobody could write to " + topic);
    if (tiered_) tiered_->AllowStarts(topic, history);
    ReadBack(topic);
    Wrong(Checker::kRecords, history.Judge(now));
  }
  // What followers know of the high watermark may lag a moment.
  cluster_->world().RunFor(std::chrono::seconds(2));
  Wrong(Checker::kReplicas, checker::CompareReplicas(*cluster_));
  if (folds_) folds_->LookInFull();
  everything_->LookInFull();
}

void Scenario::ExpectOfWorkloads() {
  if (pipeline_) pipeline_->Drain(std::chrono::seconds(20));
  if (queue_) queue_->Drain(std::chrono::seconds(30));
  if (route_) route_->Drain(std::chrono::seconds(30));
  if (tenancy_) JudgeTenants();
  if (!replacing_.empty() &&
      std::ranges::all_of(replacing_, [](const auto& each) { return each->changed() == 0; })) {
    Wrong(Checker::kProgress, "no voter came or went");
  }
  if (swarm_) Wrong(Checker::kLogs, swarm_->wrong());
  if (recreating_) {
    if (recreating_->judged() == 0) {
      Wrong(Checker::kProgress, "no topic was created anew, written and read");
    }
    Wrong(Checker::kRecords, recreating_->wrong());
  }
  if (creating_) {
    const metadata::Image& image = cluster_->active()->machine().committed();
    for (const std::string& name : creating_->acknowledged()) {
      if (image.TopicNamed(name)) continue;
      Wrong(Checker::kTopics, "topic " + name + " was acknowledged and is not there");
    }
    // With all nodes gone a topic is rightly refused.
    if (!swarm_) {
      for (const std::string& words : creating_->refused()) {
        Wrong(Checker::kProgress, "refused: " + words);
      }
    }
  }
  if (!moving_) return;
  if (moving_->moved() == 0) Wrong(Checker::kProgress, "no replica was moved");
  // A move that was begun last may still copy.
  auto is_still = [this] {
    return cluster_->active() && moving_->Wrong(cluster_->active()->machine().committed()).empty();
  };
  if (cluster_->world().RunUntil(is_still, std::chrono::seconds(10))) return;
  if (!cluster_->active()) return Wrong(Checker::kProgress, "no controller is active");
  Wrong(Checker::kMoves, moving_->Wrong(cluster_->active()->machine().committed()));
}

void Scenario::ReadBack(const std::string& topic) {
  std::vector<std::pair<PartitionIndex, client::ReadRecord>> found;
  Answer<void> read;
  // Where a topic forgets, it may forget what is read next.
  for (int tries = topics_[topic].contains("retention.ms") ? 5 : 1; tries > 0; --tries) {
    found.clear();
    read = ReadAll(topic, &found);
    if (read || read.error().code != ErrorCode::kOffsetOutOfRange) break;
  }
  for (const auto& [partition, record] : found) {
    histories_[topic].Found(partition, record.offset, record.key ? record.key->ToString() : "",
                            record.value ? record.value->ToString() : "");
  }
  if (!read) Wrong(Checker::kProgress, "reading " + topic + " back: " + read.error().message);
}

Answer<void> Scenario::ReadAll(const std::string& topic,
                               std::vector<std::pair<PartitionIndex, client::ReadRecord>>* found) {
  std::optional<Answer<void>> ended;
  client::ConsumerConfig config;
  config.topic = topic;
  config.until_end = true;
  client::Consumer consumer(
      cluster_->client_process().host(), cluster_->routing(), config,
      {.records =
           [&](PartitionIndex partition, std::vector<client::ReadRecord> records) {
             for (auto& record : records) found->emplace_back(partition, std::move(record));
           },
       .end = [&](Answer<void> how) { ended = std::move(how); }});
  consumer.Start();
  cluster_->world().RunUntil([&] { return ended.has_value(); }, std::chrono::minutes(2));
  if (!ended) return Refuse(ErrorCode::kRequestTimedOut, "it does not end");
  return *ended;
}

}  // namespace weir::scenario
