// SPDX-License-Identifier: Apache-2.0
#include "storage/storage_node.h"

#include <glog/logging.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <utility>

#include "common/access/grpc/change_audit.h"
#include "common/access/security_services.h"
#include "common/host/homebound.h"
#include "common/host/relay.h"
#include "common/identity/checksummed_file.h"
#include "common/metadata/cluster_config.h"
#include "storage/broker/directories/high_watermarks.h"
#include "storage/compaction/core/clean_ends.h"
#include "storage/console/listener.h"
#include "storage/grpc/admin_forward.h"
#include "storage/grpc/log_service.h"
#include "storage/kafka/connection/probe.h"
#include "storage/last_stop.h"
#include "storage/shard/feature_list.h"
#include "storage/shard/health_reporter.h"
#include "storage/shard/read_shard.h"
#include "storage/shard/scrape.h"

namespace weir::storage {
namespace {

// Holds the node epoch that a clean stop leaves behind. No log is opened before the node has
// registered with another epoch, so a later crash is never taken for a clean stop.
constexpr char kCleanStopFile[] = "clean-stop";
constexpr size_t kUnusedIncarnationsMax = 64;

// What those files say.
struct CleanStop {
  NodeEpoch epoch;
  std::vector<Incarnation> unused_incarnations = {};
  // Only the controller can tell whether that epoch is the last, so the logs go by this.
  LastStop of_logs = LastStop::kClean;
};

metadata::v1::Listener ListenerOf(const std::string& name, const host::Endpoint& endpoint) {
  metadata::v1::Listener listener;
  size_t colon = endpoint.rfind(':');
  listener.set_name(name);
  listener.set_host(endpoint.substr(0, colon));
  listener.set_port(std::stoi(endpoint.substr(colon + 1)));
  return listener;
}

// What a clean stop left behind; 0 if there was none.
host::Task<Result<CleanStop>> ReadCleanStop(host::Disk& disk) {
  auto word = co_await identity::ReadChecksummedFile(&disk, kCleanStopFile);
  if (!word && word.error().kind == Error::Kind::kNotFound) co_return CleanStop();
  if (!word && word.error().kind == Error::Kind::kCorrupt) {
    LOG(ERROR) << word.error() << ", so the last stop counts as a crash";
    co_return CleanStop();
  }
  if (!word) co_return std::unexpected(word.error());
  CleanStop stop{NodeEpoch(std::strtoll(word->c_str(), nullptr, 10))};
  std::istringstream lines(*word);
  for (std::string line; std::getline(lines, line);) {
    if (const auto unused = Incarnation::Parse(line)) stop.unused_incarnations.push_back(*unused);
  }
  co_return stop;
}

// These files are rewritten only when they change, which may be long after an upgrade.
host::Task<void> AddMissingChecksums(host::Disk* disk) {
  const std::vector<std::string> names = {kCleanStopFile, broker::kHighWatermarksFile,
                                          std::string(compaction::kCleanEndsName)};
  for (const std::string& name : names) {
    const auto added = co_await identity::AddMissingChecksum(disk, name);
    if (!added) LOG(WARNING) << "cannot add a checksum to " << name << ": " << added.error();
  }
}

host::Task<Result<CleanStop>> TakeWords(identity::FolderMarks& marks,
                                        identity::FolderMarks::Folder folder) {
  auto read = co_await marks.Read(folder);
  if (!read) co_return std::unexpected(read.error());
  auto stop = co_await ReadCleanStop(*folder.disk);
  if (!stop) co_return stop;
  CO_ASSIGN_OR_RETURN(stop->of_logs, co_await TakeLastStop(folder.disk));
  co_return stop;
}

std::vector<Shard*> Each(const std::vector<std::unique_ptr<Shard>>& shards) {
  std::vector<Shard*> all;
  for (const auto& shard : shards) all.push_back(shard.get());
  return all;
}

host::Task<bool> TakeArrivals(host::Strand* here, std::vector<Shard*> shards,
                              std::string listener) {
  const auto take = [listener](Shard& shard) {
    return shard.clients()->broker().reached_listeners.erase(listener) > 0;
  };
  bool has_arrivals = false;
  for (Shard* shard : shards) {
    if (co_await ReadShard(here, &shard->strand(), shard, take)) has_arrivals = true;
  }
  co_return has_arrivals;
}

}  // namespace

StorageNode::StorageNode(std::vector<host::Host> shards, std::vector<NodeFolder> data,
                         StorageNodeConfig config, Callback<void(Error)> failed)
    : host_(shards.at(0)),
      config_(std::move(config)),
      failed_(std::move(failed)),
      data_(std::move(data)),
      producer_ids_([this] {
        if (session_) session_->AllocateProducerIds();
      }),
      controller_calls_(host_, [this] { return active_controller(); }),
      peer_monitor_(host_, config_.id, [this] { session_->TellApplied(); }),
      pulses_(host_, shards.size(), [this](size_t shard) {
        Tell(*shards_[shard], [](Shard& there) { there.TellApplied(); });
      }) {
  for (const host::Host& world : shards) {
    const size_t number = shards_.size();
    opening_.insert(number);
    shards_.push_back(std::make_unique<Shard>(
        world, number,
        NodeParts{config_.id, host_.strand, this, &producer_ids_, &controller_calls_,
                  &peer_monitor_, shards.size(), config_.security},
        config_.keeping, std::bind_front(MakeFeatures, config_.features)));
  }
}

StorageNode::~StorageNode() = default;

template <class What>
void StorageNode::Tell(Shard& shard, What what) {
  host::CallOn(shard.strand(), host_.strand, shard, std::move(what));
}

template <class What>
void StorageNode::TellAll(What what) {
  for (const auto& shard : shards_) Tell(*shard, what);
}

partition::Partition* StorageNode::Find(const PartitionId& id) const {
  for (const auto& shard : shards_) {
    auto* found = shard->partitions() ? shard->partitions()->Find(id) : nullptr;
    if (found != nullptr) return found;
  }
  return nullptr;
}

const coordinator::Coordinators* StorageNode::CoordinatorsOf(const PartitionId& id) const {
  for (const auto& shard : shards_) {
    if (shard->partitions() && shard->partitions()->Find(id)) return shard->coordinators();
  }
  return nullptr;
}

void StorageNode::Start(Callback<void(Result<Listening>)> started) {
  host::Spawn<Result<Listening>>(
      Open(), lifetime_.Bind([this, started = std::move(started)](Result<Listening> up) mutable {
        if (up) BeginSession(*up);
        started(std::move(up));
      }));
}

host::Task<Result<Listening>> StorageNode::Open() {
  auto folders = co_await OpenFolders();
  if (!folders) co_return std::unexpected(folders.error());
  auto shards = co_await OpenShards();
  if (!shards) co_return std::unexpected(shards.error());
  auto read = co_await ReadWords();
  if (!read) co_return std::unexpected(read.error());
  MakeSession();
  marking_.emplace(
      host_, marks_, disks_, *session_,
      Marking::Hooks{std::bind_front(&StorageNode::DirectoryFailed, this), [this] { LetIn(); }});
  MakeWitness();
  co_return co_await Listen();
}

host::Task<Result<void>> StorageNode::OpenFolders() {
  std::vector<identity::DataPlace> places;
  for (const NodeFolder& folder : data_) places.push_back(folder.place);
  auto folders = co_await identity::OpenDataFolders(std::move(places), host_.random, "storage",
                                                    config_.id.value());
  if (!folders) co_return std::unexpected(folders.error());
  disks_.Opened(std::move(*folders));
  for (const auto& [path, error] : disks_.folders().unusable) {
    LOG(ERROR) << error << "; the node starts without " << path;
  }
  CHECK(!disks_.folders().open.empty());
  for (const identity::OpenFolder& folder : disks_.folders().open) {
    LOG(INFO) << "data folder " << folder.path << " is directory " << folder.identity.directory
              << (folder.is_new ? ", a new one" : "");
    if (!folder.is_new) co_await AddMissingChecksums(folder.disk);
    if (host::DiskSensor* sensor = folder.disk->sensor()) {
      disk_monitors_[folder.identity.directory] =
          std::make_unique<failover::DiskMonitor>(host_.clock, *sensor);
    }
  }
  co_return Result<void>();
}

host::Task<Result<void>> StorageNode::OpenShards() {
  descriptor_planner_.emplace(config_.descriptors, config_.id, shards_.size(),
                              disks_.folders().open.size());
  const size_t files_max = descriptor_planner_->Plan(0).log_files;
  LOG(INFO) << "threads that share the partitions (--threads): " << shards_.size();
  std::vector<std::vector<Shard::Folder>> folders;
  for (size_t i = 0; i < shards_.size(); ++i) folders.push_back(FoldersOf(i));
  ShardStep open = [folders, files_max, cluster = disks_.folders().cluster](
                       Shard& shard, size_t number, Callback<void()> done) {
    shard.Open(folders[number], files_max, cluster, std::move(done));
  };
  co_await OnAllShards(std::move(open));
  if (!disks_.has_any()) co_return std::unexpected(disks_.failed().begin()->second);
  ShardStep meet = [all = Each(shards_)](Shard& shard, size_t, Callback<void()> done) {
    shard.Meet(all, std::move(done));
  };
  co_await OnAllShards(std::move(meet));
  co_return Result<void>();
}

// The shards own the directories in turn. The first shard is last, because it also runs the node.
std::vector<Shard::Folder> StorageNode::FoldersOf(size_t shard) const {
  std::vector<Shard::Folder> folders;
  for (const identity::OpenFolder& folder : disks_.folders().open) {
    auto data = std::ranges::find(data_, folder.path, [](const auto& d) { return d.place.path; });
    CHECK(data != data_.end());
    const size_t owner = (folders.size() + 1) % shards_.size();
    folders.push_back({folder.path, folder.identity.directory, data->disks.at(shard), owner});
  }
  return folders;
}

host::Task<void> StorageNode::OnAllShards(ShardStep step) {
  std::vector<host::Task<bool>> steps;
  for (size_t i = 0; i < shards_.size(); ++i) steps.push_back(OnShard(i, step));
  co_await host::All(std::move(steps));
}

host::Task<bool> StorageNode::OnShard(size_t shard, ShardStep step) {
  co_await host::AwaitDone([&](auto done) {
    Tell(*shards_[shard], [shard, step = std::move(step),
                           back = host::Homebound(host_.strand, Callback<void()>(std::move(done)))](
                              Shard& there) mutable { step(there, shard, std::move(back)); });
  });
  co_return true;
}

// What the folders say of their last use. The stop was a clean one if all say so that may hold
// something.
host::Task<Result<void>> StorageNode::ReadWords() {
  std::vector<host::Task<Result<CleanStop>>> words;
  std::vector<DirectoryId> asked;
  std::optional<NodeEpoch> agreed;
  for (const identity::OpenFolder& folder : disks_.folders().open) {
    if (folder.is_new) continue;
    if (!disks_.Works(folder)) {
      agreed = NodeEpoch(0);
      continue;
    }
    asked.push_back(folder.identity.directory);
    words.push_back(TakeWords(marks_, {folder.identity.directory, folder.disk}));
  }
  auto taken = co_await host::All(std::move(words));
  LastStop worst = LastStop::kClean;
  for (const auto& each : taken) worst = std::max(worst, each.value_or(CleanStop()).of_logs);
  if (worst != LastStop::kClean) {
    TellAll([worst](Shard& shard) {
      shard.replicas().partitions().NoteCrash(/*has_page_cache=*/worst == LastStop::kKill);
    });
  }
  for (size_t i = 0; i < asked.size(); ++i) {
    const CleanStop stop = taken[i].value_or(CleanStop());
    const NodeEpoch said = stop.epoch;
    // A directory gets its first mark before the node serves from it.
    if (taken[i] && said == NodeEpoch(0) && marks_.ShownBy(asked[i]) == LogIndex(0)) continue;
    unused_incarnations_ = stop.unused_incarnations;
    agreed = agreed.value_or(said) == said ? said : NodeEpoch(0);
    if (taken[i]) continue;
    DirectoryFailed(asked[i], taken[i].error());
    if (!disks_.has_any()) co_return std::unexpected(taken[i].error());
  }
  previous_epoch_ = agreed.value_or(NodeEpoch(0));
  co_return Result<void>();
}

void StorageNode::MakeSession() {
  session::SessionConfig config;
  config.node = config_.id;
  config.cluster = disks_.folders().cluster;
  config.incarnation = Incarnation(host_.random.NextUuid());
  config.previous_epoch = previous_epoch_;
  config.unused_incarnations = unused_incarnations_;
  config.controllers = config_.controllers;
  config.seeds = config_.controller_seeds;
  config.rack = config_.rack;
  for (const auto& folder : disks_.folders().open) {
    config.directories.push_back(folder.identity.directory);
  }
  // It still has them, and they do not work: what lies there waits for them.
  for (const DirectoryId& missing : disks_.folders().missing) config.directories.push_back(missing);
  for (const DirectoryId& id : config.directories) config.marks.push_back(marks_.ShownBy(id));
  config.version = config_.version;
  session_ = std::make_unique<session::Session>(host_, std::move(config), this);
  for (const DirectoryId& missing : disks_.folders().missing) session_->FailDirectory(missing);
  for (const auto& [failed, error] : disks_.failed()) session_->FailDirectory(failed);
}

void StorageNode::MakeWitness() {
  Witness::Config config{.folders = disks_.folders().open,
                         .mark = marks_.LowestFound(),
                         .tell_log_ends = [this](const auto& ids) { TellLogEnds(ids); },
                         .fail = [this](Error error) { Fail(std::move(error)); }};
  std::erase_if(config.folders, [this](const auto& folder) { return !disks_.Works(folder); });
  witness_ = std::make_unique<Witness>(host_, *session_, std::move(config));
}

void StorageNode::TellLogEnds(const std::vector<PartitionId>& ids) {
  TellAll([this, ids, era = era::Of(image().index)](Shard& shard) {
    if (!shard.partitions()) return;
    host::CallOn(host_.strand, shard.strand(), *session_,
                 [ends = LogEndsOf(*shard.partitions(), ids, era)](auto& session) {
                   session.TellLogEnds(ends);
                 });
  });
}

host::Task<Result<Listening>> StorageNode::Listen() {
  own_methods_ = grpc_edge::ProducerMethods(&producer_ids_);
  own_methods_.merge(grpc_edge::AdminForwardMethods(&controller_calls_));
  own_methods_.merge(witness_->Methods());
  own_methods_.merge(access::WithChangeAudit(config_.methods, security().audit));
  auto listening = shards_.front()->Listen(config_.listen, own_methods_);
  if (!listening) co_return std::unexpected(listening.error());
  for (size_t i = 1; i < shards_.size(); ++i) {
    auto beside = co_await host::Await<Result<void>>([&](auto done) {
      Tell(*shards_[i],
           [at = *listening, methods = MethodsFor(*shards_[i]),
            told = host::Homebound(host_.strand, Callback<void(Result<void>)>(std::move(done)))](
               Shard& there) mutable { told(there.ListenBeside(at, std::move(methods))); });
    });
    if (!beside) co_return std::unexpected(beside.error());
  }
  if (auto kafka = ListenForKafka(&*listening); !kafka) co_return std::unexpected(kafka.error());
  if (auto console = ListenForConsole(); !console) co_return std::unexpected(console.error());
  const Result<void> of_features = shards_.front()->features().Listen();
  if (!of_features) co_return std::unexpected(of_features.error());
  co_return *listening;
}

Result<void> StorageNode::ListenForConsole() {
  if (config_.console.listen.empty()) return {};
  const Shard& shard = *shards_.front();
  std::string registry_url = config_.features.schemas.listen;
  const security::Protocol protocol = shard.security().settings.ProtocolOf(registry::kListenerName);
  if (!registry_url.empty()) registry_url.insert(0, UsesTls(protocol) ? "https://" : "http://");
  auto image = [&shard]() -> const metadata::Image& { return shard.core().image(); };
  auto opened =
      console::Listener::Open(host_, config_.console,
                              {config_.id, config_.version, config_.security, shard.security(),
                               shard.guard(), shard.client_methods(), image, registry_url});
  if (!opened) return std::unexpected(opened.error());
  console_ = *std::move(opened);
  return {};
}

host::Endpoint StorageNode::console_endpoint() const {
  return console_ ? console_->endpoint() : host::Endpoint();
}

Result<void> StorageNode::ListenForKafka(Listening* listening) {
  std::vector<kafka::Door::Shard> shards;
  for (const auto& shard : shards_) {
    Shard& there = *shard;
    shards.push_back({&there.strand(),
                      [&there](kafka::Arrived arrived) { there.Welcome(std::move(arrived)); },
                      [&there](size_t count) { there.clients()->CloseBeyond(count); }});
  }
  door_ = std::make_unique<kafka::Door>(host_, std::move(shards),
                                        metadata::ClientBoundsOf(image(), config_.id),
                                        descriptor_planner_->Plan(0).clients);
  PlanDescriptors();
  door_->OnDemandChanged([this] { PlanDescriptors(); });
  door_->SetQuotas(security().quotas);
  for (const KafkaListener& listener : config_.listen.kafka) {
    auto at = door_->Listen(listener.name, listener.endpoint);
    if (!at && config_.may_lack_kafka && at.error().kind == Error::Kind::kInUse) {
      LOG(WARNING) << at.error() << " with --kafka_listen; Kafka's clients do not find this node";
      continue;
    }
    if (!at) return std::unexpected(at.error());
    listening->kafka.push_back({listener.name, *at});
  }
  return {};
}

host::Methods StorageNode::MethodsFor(const Shard& shard) {
  host::Methods methods;
  for (const auto& [name, method] : own_methods_) {
    methods[name] =
        host::ServedOn(host_.strand, shard.strand(), &std::get<host::UnaryMethod>(method));
  }
  return methods;
}

void StorageNode::BeginSession(const Listening& bound) {
  pulses_.Start();
  kafka_listeners_ = bound.kafka;
  const Listening& told = config_.advertised;
  std::vector<metadata::v1::Listener> listeners = {
      ListenerOf("client", told.client.empty() ? bound.client : told.client),
      ListenerOf("internal", told.internal.empty() ? bound.internal : told.internal)};
  for (const KafkaListener& each : bound.kafka) {
    listeners.push_back(ListenerOf(each.name, ToldToClients(each, told.kafka)));
    // Kafka's clients put the brackets there themselves.
    std::string& host = *listeners.back().mutable_host();
    if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  }
  session_->Start(std::move(listeners));
}

// Until the node knows its cluster, a probe cannot tell it from another one.
void StorageNode::MonitorAddresses() {
  constexpr Duration kProbeTimeout = std::chrono::seconds(5);
  for (const KafkaListener& bound : std::exchange(kafka_listeners_, {})) {
    const host::Endpoint advertised = ToldToClients(bound, config_.advertised.kafka);
    if (advertised == bound.endpoint) continue;
    const kafka::Sought self{image().cluster_id, config_.id,
                             UsesTls(config_.security.settings.ProtocolOf(bound.name))};
    AddressMonitor::Hooks hooks{
        .probe = std::bind_front(kafka::Probe, host_, advertised, self, kProbeTimeout),
        .take_arrivals = std::bind_front(TakeArrivals, &host_.strand, Each(shards_), bound.name),
        .report = std::bind_front(&HealthReporter::SetUnreached,
                                  &shards_.front()->health_reporter(), bound.name)};
    address_monitors_.push_back(
        std::make_unique<AddressMonitor>(host_, bound, advertised, std::move(hooks)));
  }
}

void StorageNode::OnRegistered(NodeEpoch epoch) {
  disks_.SessionRenewed();
  // Removed from the cluster, it is another one now.
  if (marking_->epoch() != epoch) session_->SetReady(false);
  producer_ids_.AskAgain();
  TellAll([session = ++sessions_](Shard& shard) { shard.SessionRenewed(session); });
}

void StorageNode::OnOutdated(const DirectoryId& id) {
  for (const identity::OpenFolder& folder : disks_.folders().open) {
    if (folder.identity.directory != id) continue;
    LOG(ERROR) << "data folder " << folder.path << " is an older copy of what it was: what lies "
               << "there neither leads nor counts until it has caught up, and partitions of which "
               << "nobody else has everything wait (weir partition list)";
  }
}

void StorageNode::OnImage(const metadata::Image& before, const metadata::Image& after) {
  if (disks_.folders().cluster.is_nil()) JoinCluster(after.cluster_id);
  MonitorAddresses();
  // A restore moves the next producer id beyond those of the old cluster.
  if (before.bucket.is_restoring || before.bucket.restore_count != after.bucket.restore_count) {
    producer_ids_.Granted(ProducerId(0), ProducerId(0));
  }
  const metadata::ProducerIds& granted = after.producer_ids;
  if (granted != before.producer_ids && granted.node == config_.id &&
      granted.node_epoch == session_->epoch()) {
    producer_ids_.Granted(granted.first, granted.next);
  }
  if (is_serving_) tally_.ImageChanged(config_.id, before, after);
  door_->SetBounds(metadata::ClientBoundsOf(after, config_.id));
  descriptor_planner_->ImageChanged(before, after);
  PlanDescriptors();
  TellAll([before, after](Shard& shard) { shard.Publish(before, after); });
  peer_monitor_.Publish(before, after);
  // By its marks the next life of this node knows the lost quorum from the recovered one.
  if (era::Of(after.index) > era::Of(before.index)) marking_->Mark();
  LetIn();
}

void StorageNode::PlanDescriptors() {
  const DescriptorPlan plan = descriptor_planner_->Plan(static_cast<size_t>(door_->connections()));
  const DescriptorPlan before = std::exchange(descriptor_plan_, plan);
  door_->SetDescriptors(plan.clients);
  const size_t limit = config_.descriptors.limit;
  if (plan.log_files != before.log_files) {
    LOG(INFO) << "in each data folder up to " << plan.log_files * shards_.size()
              << " files are open at a time, and " << plan.clients << " Kafka clients may connect";
    TellAll([files = plan.log_files](Shard& shard) { shard.SetFilesMax(files); });
  }
  if (plan.is_enough == before.is_enough && plan.limit_advised == before.limit_advised) return;
  LOG_IF(WARNING, plan.limit_advised > 0)
      << "a limit of " << limit << " open files "
      << (plan.is_enough ? "makes busy partitions slow"
                         : "is too low for this node's threads, data directories and peers")
      << ": raise ulimit -Hn, or LimitNOFILE of its unit, to " << plan.limit_advised << " or more";
  std::optional<HealthReporter::DescriptorShortage> shortage;
  if (!plan.is_enough) {
    shortage.emplace().set_limit(limit);
    shortage->set_limit_advised(plan.limit_advised);
  }
  shards_.front()->health_reporter().SetDescriptorShortage(std::move(shortage));
}

void StorageNode::ImageApplied(size_t shard, LogIndex index) {
  // The first applies what the session publishes while that waits; then the heartbeat comes.
  const bool is_news = pulses_.Applied(shard, index) && shard > 0;
  if (is_news && pulses_.applied() == image().index) session_->TellApplied();
}

std::optional<LogIndex> StorageNode::AppliedIndex(const metadata::Image&) const {
  return pulses_.applied();
}

void StorageNode::ThrottlingChanged(size_t shard, bool is_throttling) {
  if (is_throttling) {
    throttling_.insert(shard);
  } else {
    throttling_.erase(shard);
  }
  const size_t sharing = std::max<size_t>(1, throttling_.size());
  TellAll([sharing](Shard& each) { each.replicas().ShareThrottle(sharing); });
}

void StorageNode::JoinCluster(ClusterId cluster) {
  disks_.JoinCluster(cluster);
  for (const identity::OpenFolder& folder : disks_.folders().open) {
    if (!disks_.Works(folder)) continue;
    host::Spawn<Result<void>>(
        identity::JoinCluster(*folder.disk, folder.identity, cluster),
        lifetime_.Bind([this, id = folder.identity.directory](Result<void> joined) {
          if (!joined) DirectoryFailed(id, joined.error().While("joining the cluster"));
        }));
  }
}

void StorageNode::OpeningChanged(size_t shard, bool all_open) {
  if (all_open) {
    opening_.erase(shard);
  } else {
    opening_.insert(shard);
  }
  LetIn();
}

// Let in sooner, it might be chosen to lead what it cannot.
void StorageNode::LetIn() {
  const metadata::Node* self = image().nodes.Find(config_.id);
  if (stopping_ || !opening_.empty() || !self || !disks_.FailuresAreKnownIn(*self)) return;
  if (marking_->epoch() != session_->epoch()) return marking_->Mark();
  session_->SetReady(true);
  if (std::exchange(is_serving_, true)) return;
  TellAll([](Shard& shard) { shard.SetServing(true); });
  for (const identity::OpenFolder& folder : disks_.folders().open) {
    if (!disks_.Works(folder)) continue;
    // If it stays, the next crash reports the loss again.
    folder.disk->Remove(journal::kLossMarkerFile, [](const Result<void>&) {});
    host::Spawn<Result<void>>(
        MarkLogsOpen(folder.disk),
        lifetime_.Bind([this, id = folder.identity.directory](const Result<void>& marked) {
          if (marked || marked.error().kind == Error::Kind::kFull) return;
          DirectoryFailed(id, marked.error());
        }));
  }
}

bool StorageNode::TakesPart() {
  return is_serving_ && !stopping_ && participation_.Holds(image(), config_.id, session_->epoch());
}

host::Task<telemetry::Reading> StorageNode::ReadMetrics() const {
  const KeepingConfig& keeping = config_.keeping;
  metrics::Standing standing{
      .image = image(),
      .tally = tally_,
      .has_session = session_ && !session_->active_controller().empty(),
      .sessions = sessions_,
      .connections = door_ ? door_->connections() : 0,
      .turned_away = door_ ? door_->turned_away() : 0,
      .rooms = {keeping.bounds.append_bytes, keeping.bounds.read_bytes, keeping.request_bytes}};
  for (const auto& [path, error] : disks_.folders().unusable) standing.unusable.push_back(path);
  return Scrape(host_, Each(shards_), std::move(standing));
}

void StorageNode::OnIsrRefused(PartitionId id, PartitionEpoch epoch, const Refusal& refusal) {
  VLOG(1) << "the controller refuses the ISR of " << id << ": " << refusal;
  TellAll([id, epoch, code = refusal.code](Shard& shard) {
    shard.replicas().IsrRefused(id, epoch, code);
  });
}

void StorageNode::OnClusterTime(const host::ClusterTime& time) {
  tally_.ClocksCompared(time, host_.clock);
  TellAll([time](Shard& shard) { shard.LearnTime(time); });
}

void StorageNode::OnCutOff(bool is_cut_off) {
  std::optional<Instant> since;
  if (is_cut_off) since = host_.clock.Now() - session_->lease();
  TellAll([since](Shard& shard) {
    if (shard.partitions()) shard.replicas().partitions().SetCutOff(since);
  });
}

void StorageNode::OnRefused(const Refusal& refusal) {
  Fail(Error{Error::Kind::kInvalid, "the controller refuses this node: " + refusal.message});
}

// Sent twice on one session, its refusal would not be the last word.
void StorageNode::AskIsr(uint64_t session, const node::v1::ChangeIsr& ask) {
  if (session == sessions_) session_->ChangeIsr(ask);
}

void StorageNode::ReportLogs(uint64_t session, const node::v1::LogReports& reports) {
  if (session == sessions_) session_->ReportLogs(reports);
}

void StorageNode::OnLogVerdicts(const node::v1::LogVerdicts& verdicts) {
  TellAll([verdicts](Shard& shard) { shard.replicas().HearVerdicts(verdicts); });
}

void StorageNode::FailReplica(const PartitionId& id, LeaderEpoch epoch, bool is_lost) {
  session_->FailReplica(id, epoch, is_lost);
}

void StorageNode::DirectoryFailed(const DirectoryId& id, const Error& error) {
  if (disks_.failed().contains(id)) return;
  disks_.Fail(id, error);
  for (const identity::OpenFolder& folder : disks_.folders().open) {
    if (folder.identity.directory != id) continue;
    LOG(ERROR) << "data folder " << folder.path << " is given up, and nothing is written there "
               << "until this node is started again: " << error;
  }
  TellAll([id, error](Shard& shard) { shard.FailDirectory(id, error); });
  // Until there is a session, whoever opens the folders looks at what is left.
  if (!session_) return;
  session_->FailDirectory(id);
  if (disks_.has_any()) return;
  Fail(error.While(disks_.failed().size() > 1
                       ? "no data folder works any more"
                       : "data folder " + disks_.folders().open.front().path));
}

void StorageNode::Fail(Error error) {
  if (failed_) std::exchange(failed_, {})(std::move(error));
}

void StorageNode::Stop(Callback<void()> stopped) {
  CHECK(!stopping_);
  stopping_ = true;
  stopped_ = std::move(stopped);
  TellAll([](Shard& shard) { shard.SetServing(false); });
  if (!session_ || session_->epoch() == kNoNodeEpoch) return CloseLogs();
  // A cluster's only node has nobody to hand its partitions to.
  const bool is_alone = image().nodes.size() == 1;
  session_->Stop(config_.stop_wait, is_alone ? std::chrono::seconds(2) : config_.stop_patience);
}

// Without a controller there is no handover, and any in-sync follower may lead next.
void StorageNode::OnStopUnanswered() {
  if (closing_logs_) return;
  TellAll([](Shard& shard) { shard.replicas().partitions().AwaitAllFollowers(); });
}

// The session stays open meanwhile, because a successor does not wait for a fenced node.
void StorageNode::OnMayStop() {
  host::Spawn(OnAllShards([](Shard& shard, size_t, Callback<void()> done) {
                shard.AwaitHandovers(std::move(done));
              }),
              lifetime_.Bind([this] { CloseLogs(); }));
}

void StorageNode::CloseLogs() {
  if (std::exchange(closing_logs_, true)) return;
  NodeEpoch epoch = session_ ? session_->epoch() : kNoNodeEpoch;
  if (marking_) marking_->End();
  if (session_) session_->Close();
  host::Spawn(CloseShards(epoch), lifetime_.Bind([this] {
    if (stopped_) std::exchange(stopped_, {})();
  }));
}

host::Task<void> StorageNode::CloseShards(NodeEpoch epoch) {
  std::vector<host::Task<bool>> closings;
  for (const auto& shard : shards_) closings.push_back(CloseLogsOf(*shard));
  const std::vector<bool> clean = co_await host::All(std::move(closings));
  co_await OnAllShards(
      [](Shard& shard, size_t, Callback<void()> done) { shard.CloseDirectories(std::move(done)); });
  const bool all_clean = std::ranges::find(clean, false) == clean.end();
  if (!all_clean || !session_) co_return;
  if (epoch != kNoNodeEpoch) {
    unused_incarnations_.clear();
  } else if (unused_incarnations_.size() < kUnusedIncarnationsMax) {
    // The controller may have registered it, with an epoch that this node has not heard.
    unused_incarnations_.push_back(session_->config().incarnation);
  }
  co_await WriteCleanStop(epoch != kNoNodeEpoch ? epoch : previous_epoch_);
}

host::Task<bool> StorageNode::CloseLogsOf(Shard& shard) {
  co_return co_await host::Await<bool>([&](auto done) {
    Tell(shard, [closed = host::Homebound(host_.strand, Callback<void(bool)>(std::move(done)))](
                    Shard& there) mutable { there.CloseLogs(std::move(closed)); });
  });
}

host::Task<void> StorageNode::WriteCleanStop(NodeEpoch epoch) {
  std::string text = std::to_string(epoch.value()) + "\n";
  for (const Incarnation& unused : unused_incarnations_) text += unused.ToString() + "\n";
  std::vector<host::Task<Result<void>>> writes;
  for (const identity::OpenFolder& folder : disks_.folders().open) {
    if (!disks_.Works(folder)) continue;
    writes.push_back(identity::ReplaceChecksummedFile(folder.disk, kCleanStopFile, text));
    writes.push_back(MarkLogsClosed(folder.disk));
  }
  for (const auto awaited = co_await host::All(std::move(writes));
       const Result<void>& written : awaited) {
    if (!written) LOG(ERROR) << "cannot write down the clean stop: " << written.error();
  }
}

}  // namespace weir::storage
