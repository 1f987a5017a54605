// SPDX-License-Identifier: Apache-2.0
#include "storage/shard.h"

#include <glog/logging.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "common/access/grpc/change_audit.h"
#include "common/access/grpc/guard.h"
#include "common/access/security_services.h"
#include "common/host/homebound.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/directory_move_rate.h"
#include "storage/broker/moves/directory_moves.h"
#include "storage/coordinator/coordinators.h"
#include "storage/failover/peer_monitor.h"
#include "storage/failover/watch_service.h"
#include "storage/features/queues/queue_service.h"
#include "storage/features/queues/share/shard_share_partitions.h"
#include "storage/features/queues/share/share_router.h"
#include "storage/features/routes/admin/route_service.h"
#include "storage/features/routes/routing_service.h"
#include "storage/features/routes/shard_routes.h"
#include "storage/features/search/leader_service.h"
#include "storage/features/search/records_service.h"
#include "storage/features/statistics/statistics_service.h"
#include "storage/features/tiering/admin/node_service.h"
#include "storage/features/tiering/admin/tiering_service.h"
#include "storage/features/tiering/backup/group_backup_service.h"
#include "storage/features/tiering/replicas/replica_work.h"
#include "storage/features/tiering/restore/restore_service.h"
#include "storage/features/tiering/restore_point/restore_point_service.h"
#include "storage/features/tiering/shard_tier.h"
#include "storage/features/tiering/status/shard_monitor.h"
#include "storage/grpc/audit_service.h"
#include "storage/grpc/coordination_service.h"
#include "storage/grpc/hanging_transaction_service.h"
#include "storage/grpc/log_service.h"
#include "storage/grpc/throttling.h"
#include "storage/health_reporter.h"
#include "storage/internal_client/leader_service.h"
#include "storage/partition/replication_service.h"
#include "storage/scrape.h"
#include "storage/sharding/shard_slot.h"

namespace weir::storage {
namespace {

host::Task<Result<void>> OpenJournal(broker::Directory& directory,
                                     journal::JournalOptions options) {
  co_return co_await host::Await<Result<void>>(
      [&](auto done) { directory.OpenJournal(options, std::move(done)); });
}

host::Task<bool> JoinDirectory(broker::Directory* directory,
                               std::vector<broker::Directory*> shards) {
  co_await host::AwaitDone([&](auto done) { directory->Join(std::move(shards), std::move(done)); });
  co_return true;
}

host::Task<bool> CloseJournal(broker::Directory& directory) {
  auto closed = co_await host::Await<Result<void>>(
      [&](auto done) { directory.journal()->Close(std::move(done)); });
  // The partitions' own files have all of it.
  if (!closed)
    LOG(ERROR) << "closing the journal of " << directory.path() << ": " << closed.error();
  co_return closed.has_value();
}

host::Task<bool> Read(broker::HighWatermarks& marks) {
  co_await host::AwaitDone([&marks](auto done) { marks.Read(std::move(done)); });
  co_return true;
}

host::Task<bool> Write(broker::HighWatermarks& marks) {
  co_await host::AwaitDone([&marks](auto done) { marks.Write(std::move(done)); });
  co_return true;
}

// One shard's part of what a whole node may do in a second.
int64_t PartOf(int64_t bytes_per_second, size_t count) {
  if (bytes_per_second == 0 || bytes_per_second == partition::ByteRate::kUnlimited) {
    return bytes_per_second;
  }
  return std::max<int64_t>(1, bytes_per_second / static_cast<int64_t>(count));
}

}  // namespace

Shard::Shard(host::Host host, size_t number, Node node, KeepingConfig config)
    : clock_(host.clock),
      host_{clock_,    host.strand,  host.disk, host.network, host.random,
            host.work, host.sockets, host.tls,  host.objects},
      number_(number),
      node_(node),
      config_(std::move(config)),
      recent_(config_.recent_bytes / node.shards),
      security_(std::make_unique<access::SecurityServices>(host, node.security)),
      guard_(std::make_unique<access::Guard>(
          host, *security_, [this]() -> const metadata::Image& { return catalog_.image(); })),
      catalog_(host),
      internal_topics_(catalog_, std::bind_front(&Shard::AskControllers, this)) {
  if (host.objects == nullptr) return;
  tier_monitor_ = std::make_shared<tier::ShardMonitor>(
      host_, tier_status_, [this]() -> const metadata::Image& { return catalog_.image(); });
  host_.objects = tier_monitor_->store();
}

Shard::~Shard() {
  // Connections can end after the shard, and their share sessions would then call into it.
  if (clients_) clients_->broker().share_sessions.reset();
}

template <class What>
void Shard::TellNode(What what) {
  host::CallOn(node_.strand, host_.strand, *node_.events, std::move(what));
}

void Shard::Open(std::vector<Folder> folders, size_t files_max, ClusterId cluster,
                 Callback<void()> opened) {
  cluster_ = cluster;
  for (Folder& folder : folders) {
    const DirectoryId id = folder.id;
    directories_.push_back(std::make_unique<broker::Directory>(
        host_, *folder.disk, std::move(folder.path), id, config_.room, config_.cleaning,
        [this, id](const Error& error) { FailDirectory(id, error); }, files_max, &recent_,
        broker::DirectoryShare{{number_, node_.shards}, folder.owner}));
  }
  host::Spawn(OpenFolders(), lifetime_.Bind([this, opened = std::move(opened)]() mutable {
    MakeTier();
    MakeReplication();
    MakeRoutes();
    MakeHealthChecks();
    opened();
  }));
}

host::Task<void> Shard::OpenFolders() {
  std::vector<DirectoryId> owned;
  std::vector<host::Task<Result<void>>> openings;
  for (const auto& directory : directories_) {
    if (!directory->is_owner()) continue;
    owned.push_back(directory->id());
    openings.push_back(OpenJournal(*directory, config_.journal));
  }
  auto opened = co_await host::All(std::move(openings));
  for (size_t i = 0; i < owned.size(); ++i) {
    if (!opened[i]) FailDirectory(owned[i], opened[i].error());
  }
  // A journal that was made takes room which nobody asked for: only what is measured after it
  // counts that.
  for (const auto& directory : directories_) {
    directory->Watch([this, watched = directory.get()](const broker::RoomLeft& left) {
      if (!watched->is_owner()) return;
      TellNode([id = watched->id(), left](ShardEvents& node) { node.RoomChanged(id, left); });
    });
  }
  std::vector<host::Task<bool>> reads;
  for (broker::Directory* directory : Working()) {
    reads.push_back(Read(directory->high_watermarks()));
  }
  co_await host::All(std::move(reads));
}

void Shard::MakeTier() {
  tier_ = std::make_shared<tier::ShardTier>(tier::ShardTier::Parts{
      host_, clock_, node_.id, number_, node_.shards,
      [this]() -> const metadata::Image& { return catalog_.image(); },
      [this](const PartitionId& id) { return partitions_->Find(id); },
      std::bind_front(&Shard::AskControllers, this), tier_status_, config_.tier});
}

void Shard::MakeReplication() {
  auto cluster = [this] { return cluster_; };
  auto endpoint_of = [this](NodeId node) -> std::optional<host::Endpoint> {
    const metadata::Node* known = catalog_.image().nodes.Find(node);
    const metadata::Listener* listener = known ? known->ListenerNamed("internal") : nullptr;
    if (!listener) return std::nullopt;
    return listener->host + ":" + std::to_string(listener->port);
  };
  auto find = [this](const PartitionId& id) { return partitions_->Find(id); };
  const size_t sharing = node_.shards * config_.replication_divisor;
  streams_ =
      std::make_unique<partition::FollowerStreams>(host_, cluster, node_.id, endpoint_of, sharing);
  std::vector<broker::Directory*> directories;
  for (const auto& directory : directories_) directories.push_back(directory.get());
  partitions_ = std::make_unique<broker::Partitions>(
      host_, clock_, node_.id, directories, this, streams_.get(), [this] { WatchOpening(); },
      [this](const PartitionId& id, LeaderEpoch epoch, bool is_lost) {
        TellNode([=](ShardEvents& node) { node.FailReplica(id, epoch, is_lost); });
      });
  moves_ = std::make_shared<broker::DirectoryMoves>(host_, *partitions_,
                                                    std::bind_front(&Shard::AskControllers, this),
                                                    [this] { WatchThrottling(); });
  partitions_->UseTier(tier_->access());
  scrubber_ = std::make_unique<broker::Scrubber>(host_, partitions_.get(), std::move(directories),
                                                 config_.scrub);
  feeds_ = std::make_unique<partition::LeaderFeeds>(host_, cluster, find, sharing);
  feeds_->DeferFollowsIf([this](const PartitionId& id) {
    const metadata::Partition* record = catalog_.image().partitions.Find(id);
    return record != nullptr && record->leader == node_.id;
  });
  follow_ = feeds_->Method();
  healer_ = std::make_unique<partition::Healer>(host_, cluster, find, endpoint_of);
  copy_ = healer_->Method();
  coordinators_ = std::make_unique<coordinator::Coordinators>(
      host_, clock_, node_.id, catalog_, *partitions_,
      [this](const PartitionId& id) -> auto& { return *shards_[KeeperOf(id)]->coordinators_; });
  if (security_->access.is_enforcing()) coordinators_->EnforceAcls(security_->access.authorizer());
  kept_records_ = std::make_unique<broker::KeptRecords>(
      host_, partitions_.get(), config_.bounds.read_bytes / static_cast<int64_t>(node_.shards),
      [this](auto... asked) { coordinators_->gate().Admit(std::move(asked)...); });
  client_ = std::make_unique<InternalClient>(InternalClient::Parts{
      &coordinators_->peers(), kept_records_.get(), &security_->access, &security_->quotas});
  shard_share_partitions_ = std::make_shared<share::ShardSharePartitions>(
      share::Environment{host_, *kept_records_, coordinators_->peers(), *client_, internal_topics_,
                         std::bind_front(&Shard::AskControllers, this),
                         share::QueueMemory(host_.strand, config_.queue_bytes)});
}

void Shard::MakeRoutes() {
  // For records between their source and their targets, beside the budgets of reads and appends.
  const int64_t memory_bytes = config_.bounds.read_bytes / 4 / static_cast<int64_t>(node_.shards);
  routes_ = std::make_shared<route::ShardRoutes>(
      route::ShardParts{host_, &coordinators_->peers(), &internal_topics_, kept_records_.get()},
      *client_, static_cast<size_t>(std::max<int64_t>(memory_bytes, 1)));
}

void Shard::MakeHealthChecks() {
  stable_offsets_ = std::make_unique<coordinator::StableOffsetMonitor>(
      coordinators_->peers(), *coordinators_, *partitions_, directories_);
  auto review_queues = [this](node::v1::HealthReport& report) {
    if (queues_) queues_->waker().Run();
    shard_share_partitions_->ReportStalls(report);
  };
  health_reporter_ = std::make_unique<HealthReporter>(
      host_,
      HealthReporter::Sources{node_.id, number_, catalog_, *stable_offsets_, missing_topics_,
                              *routes_, review_queues, tier_monitor_.get()},
      std::bind_front(&Shard::AskControllers, this));
}

void Shard::Meet(std::vector<Shard*> shards, Callback<void()> met) {
  shards_ = std::move(shards);
  std::vector<broker::Scrubber*> scrubbers;
  for (const Shard* shard : shards_) scrubbers.push_back(shard->scrubber_.get());
  scrubber_->Join(std::move(scrubbers));
  std::vector<access::ClientQuotas*> quotas;
  for (const Shard* shard : shards_) quotas.push_back(&shard->security_->quotas);
  security_->quotas.Meet(std::move(quotas));
  records_ = std::make_unique<broker::Records>(
      host_,
      [this](const PartitionId& id) {
        const Shard& keeper = *shards_[KeeperOf(id)];
        return broker::Keeper{&keeper.strand(), keeper.kept_records_.get()};
      },
      config_.bounds.append_bytes, node_.shards);
  std::vector<share::ShareRouter::Shard> sharing;
  for (const Shard* shard : shards_) {
    sharing.push_back({&shard->strand(), shard->shard_share_partitions_.get()});
    if (shard != this) shard_share_partitions_->Meet(*shard->shard_share_partitions_);
  }
  share_partitions_ = std::make_unique<share::ShareRouter>(host_, std::move(sharing), number_,
                                                           std::bind_front(&Shard::KeeperOf, this));
  clients_ = std::make_shared<kafka::Clients>(
      BrokerForClients(), config_.request_bytes / static_cast<int64_t>(node_.shards));
  tier_->StartBackgroundWork(
      *shards_.front()->tier_,
      {catalog_, coordinators_->peers(), *client_, config_.cleaning,
       std::bind_front(&broker::Partitions::DirectoryOf, partitions_.get())});
  MakeStatistics();
  host::Spawn(JoinFolders(), std::move(met));
}

host::Task<void> Shard::JoinFolders() {
  std::vector<host::Task<bool>> joins;
  for (size_t i = 0; i < directories_.size(); ++i) {
    std::vector<broker::Directory*> same;
    for (const Shard* shard : shards_) same.push_back(shard->directories_[i].get());
    joins.push_back(JoinDirectory(directories_[i].get(), std::move(same)));
  }
  co_await host::All(std::move(joins));
}

void Shard::MakeStatistics() {
  statistics::Sources sources{host_, &coordinators_->peers(), &security_->access, records_.get()};
  for (const Shard* shard : shards_) {
    // The other shards have no records_ yet.
    auto counters = [shard]() -> const traffic::Traffic& { return shard->records_->traffic(); };
    sources.shards.push_back(
        {&shard->strand(), counters, &shard->directories_, shard->coordinators_.get()});
  }
  // Queues are measured from the same sources.
  queues_ = std::make_shared<queues::QueueService>(
      sources, queues::QueueService::Parts{records_.get(), share_partitions_.get(),
                                           coordinators_.get(), client_.get()});
  if (number_ != 0) return;
  statistics_ = std::make_unique<statistics::StatisticsService>(std::move(sources));
  if (config_.keeps_history) statistics_->StartSampling();
}

kafka::Broker Shard::BrokerForClients() {
  kafka::Broker broker{.host = host_,
                       .self = node_.id,
                       .records = records_.get(),
                       .catalog = &catalog_,
                       .coordinators = coordinators_.get(),
                       .internal_topics = &internal_topics_,
                       .missing_topics = &missing_topics_,
                       .security = &security_->settings,
                       .authenticator = &security_->authenticator,
                       .access = &security_->access,
                       .quotas = &security_->quotas,
                       .audit = &security_->audit,
                       .next_producer_id = {},
                       .look_into_folders = {},
                       .ask_controllers = std::bind_front(&Shard::ForwardToControllers, this),
                       .ask_controllers_as_node = std::bind_front(&Shard::AskControllers, this)};
  broker.share_partitions = share_partitions_.get();
  broker.shard_count = node_.shards;
  broker.next_producer_id = [this](Callback<void(Answer<ProducerId>)> done) {
    host::CallOn(node_.strand, host_.strand, *node_.producer_ids,
                 [done = host::Homebound(host_.strand, std::move(done))](
                     broker::ProducerIds& ids) mutable { ids.Next(std::move(done)); });
  };
  broker.await_leaders = [this](std::set<NodeId> leaders, failover::PeerMonitor::Released done) {
    host::CallOn(
        node_.strand, host_.strand, *node_.peer_monitor,
        [leaders = std::move(leaders), done = host::Homebound(host_.strand, std::move(done))](
            failover::PeerMonitor& monitor) mutable {
          monitor.AwaitLeaders(leaders, std::move(done));
        });
  };
  broker.look_into_folders = [this](Callback<void(std::vector<broker::FolderContents>)> done) {
    host::Spawn(FoldersOfNode(), std::move(done));
  };
  broker.move_replica = std::bind_front(&Shard::MoveReplica, this);
  return broker;
}

void Shard::MoveReplica(PartitionId id, DirectoryId target, Callback<void(Answer<void>)> done) {
  Shard& owner = *shards_[KeeperOf(id)];
  host::CallOn(owner.strand(), host_.strand, owner,
               [id, target, done = host::Homebound(host_.strand, std::move(done))](
                   const Shard& there) mutable { done(there.moves_->Request(id, target)); });
}

void Shard::AskControllers(std::string method, Bytes request, host::Reply reply) {
  host::CallOn(node_.strand, host_.strand, *node_.controllers,
               [method = std::move(method), request = std::move(request),
                reply = host::Homebound(host_.strand, std::move(reply))](
                   broker::ControllerCalls& controllers) mutable {
                 controllers.Call(std::move(method), std::move(request), std::move(reply));
               });
}

void Shard::ForwardToControllers(const host::Caller& client, std::string method, Bytes request,
                                 host::Reply reply) {
  host::CallOn(node_.strand, host_.strand, *node_.controllers,
               [client, method = std::move(method), request = std::move(request),
                reply = host::Homebound(host_.strand, std::move(reply))](
                   broker::ControllerCalls& controllers) mutable {
                 controllers.Forward(client, std::move(method), std::move(request),
                                     std::move(reply));
               });
}

host::Task<std::vector<broker::FolderContents>> Shard::FoldersOfNode() {
  using Folders = std::vector<broker::FolderContents>;
  Folders all(directories_.size());
  for (Shard* shard : shards_) {
    Folders some = co_await host::Await<Folders>([&](auto done) {
      host::CallOn(shard->strand(), host_.strand, *shard,
                   [done = host::Homebound(host_.strand, Callback<void(Folders)>(std::move(done)))](
                       const Shard& there) mutable {
                     Folders kept;
                     for (const auto& directory : there.directories_) {
                       kept.push_back(broker::ContentsOf(*directory, *there.partitions_));
                       std::ranges::copy(there.moves_->FuturesIn(*directory),
                                         std::back_inserter(kept.back().replicas));
                     }
                     done(std::move(kept));
                   });
    });
    for (size_t i = 0; i < all.size(); ++i) all[i].Add(std::move(some[i]));
  }
  co_return all;
}

// What nobody keeps, this one can say as well as any.
size_t Shard::KeeperOf(const PartitionId& id) const {
  if (shards_.size() == 1) return number_;
  const metadata::Partition* record = catalog_.image().partitions.Find(id);
  return record && record->ReplicaOn(node_.id) ? sharding::ShardOf(id, shards_.size()) : number_;
}

host::Methods Shard::ClientMethods(host::Methods of_node) {
  host::Methods methods = grpc_edge::LogMethods(
      {records_.get(), &catalog_, &security_->access, &security_->quotas, &host_});
  methods.merge(grpc_edge::CoordinatorForwardMethods(&coordinators_->peers(), &internal_topics_,
                                                     &security_->access));
  methods.merge(LoadMethods(host_, node_.id, shards_));
  methods.merge(shards_.front()->statistics_->ClientMethods(host_.strand));
  methods.merge(record_service::RecordsMethods(*client_, node_.shards));
  methods.merge(
      route_admin::RouteMethods({&coordinators_->peers(), &catalog_, &security_->access,
                                 client_.get(), std::bind_front(&Shard::AskControllers, this)}));
  methods.merge(queues_->ClientMethods());
  methods.merge(tier::TieringMethods(&coordinators_->peers(), &security_->access));
  methods.merge(
      tier::RestoreMethods({host_, &catalog_, &coordinators_->peers(), client_.get(),
                            &internal_topics_, std::bind_front(&Shard::AskControllers, this),
                            security_->access.is_enforcing(), node_.security.audit_topic}));
  if (node_.security.audit_sink != nullptr) {
    methods = access::WithChangeAudit(std::move(methods), security_->audit);
  }
  methods.merge(of_node);
  client_methods_ = grpc_edge::WithQuotas(std::move(methods), host_, security_->quotas, catalog_);
  return guard_->Protect(client_methods_, access::Port::kClient);
}

host::Methods Shard::InternalMethods() {
  std::vector<partition::ReplicationShard> all;
  std::vector<grpc_edge::ShardMonitor> monitors;
  std::vector<queues::QueueService*> queue_services;
  std::vector<tier::MonitoredShard> tiers;
  std::vector<tier::CuttingShard> cutting;
  std::vector<tier::ReplicaShard> tiered_replicas;
  for (const Shard* shard : shards_) {
    all.push_back({&shard->strand(), &shard->follow_, &shard->copy_});
    monitors.push_back({&shard->strand(), shard->stable_offsets_.get()});
    queue_services.push_back(shard->queues());
    cutting.push_back({&shard->strand(), shard->tier()->log_cuts()});
    tiers.push_back({&shard->strand(), &shard->catalog_, shard->tier_monitor(),
                     std::bind_front(&broker::Partitions::Find, shard->partitions()),
                     std::bind_front(&tier::ShardTier::StartScrub, shard->tier())});
    tiered_replicas.push_back(
        {&shard->strand(), std::bind_front(&tier::ShardTier::replica_work, shard->tier())});
  }
  const grpc_edge::Coordination with{coordinators_.get(), &coordinators_->peers(), records_.get()};
  host::Methods methods = grpc_edge::CoordinationMethods(with);
  methods.merge(grpc_edge::HangingTransactionMethods(with, std::move(monitors)));
  methods.merge(LoadMethods(host_, node_.id, shards_));
  methods.merge(shards_.front()->statistics_->InternalMethods(host_.strand));
  methods.merge(InternalClientMethods({host_.strand, *records_}));
  methods.merge(record_service::LeaderMethods(host_, records_.get(), node_.shards));
  route::RoutingService routing{&host_.strand, records_.get(), coordinators_.get()};
  for (const Shard* shard : shards_) routing.shards.push_back(shard->routes());
  methods.merge(route::RoutingMethods(routing));
  methods.merge(queues_->InternalMethods(queue_services));
  methods.merge(tier::GroupBackupMethods(coordinators_.get()));
  methods.merge(tier::RestorePointMethods(&host_.strand, coordinators_.get(), std::move(cutting)));
  methods.merge(tier::NodeTieringMethods(host_, node_.id, std::move(tiers)));
  methods.merge(tier::ReplicaMethods(host_.strand, tiered_replicas));
  coordinators_->peers().Serve(methods);
  methods.merge(partition::ReplicationMethods(
      host_.strand, std::move(all),
      [shards = node_.shards](const PartitionId& id) { return sharding::ShardOf(id, shards); }));
  methods.merge(failover::WatchMethods(node_.id));
  methods.merge(grpc_edge::AuditMethods(records_.get(), &catalog_, node_.security.audit_topic));
  return guard_->Protect(std::move(methods), access::Port::kInternal);
}

Result<Listening> Shard::Listen(const Listening& at, host::Methods of_node) {
  host_.network.InterceptBuiltInMethods(guard_->BuiltInMethods());
  auto client = host_.network.ListenForClients(at.client, ClientMethods(std::move(of_node)));
  if (!client) return std::unexpected(client.error());
  auto internal = host_.network.Listen(at.internal, InternalMethods());
  if (!internal) return std::unexpected(internal.error());
  return Listening{*client, *internal};
}

Result<void> Shard::ListenBeside(const Listening& at, host::Methods of_node) {
  host_.network.InterceptBuiltInMethods(guard_->BuiltInMethods());
  auto client = host_.network.ListenForClientsBeside(at.client, ClientMethods(std::move(of_node)));
  if (!client) return client;
  return host_.network.ListenBeside(at.internal, InternalMethods());
}

void Shard::Publish(const metadata::Image& before, const metadata::Image& after) {
  // From here on the image stands still: a log that is being closed takes no new role.
  if (is_closing_) return;
  cluster_ = after.cluster_id;
  security_->Publish(after);
  clients_->SetBounds(metadata::ClientBoundsOf(after, node_.id));
  kept_records_->SendReadersToTheirRack(metadata::SendsReadersToTheirRack(after));
  coordinators_->ImageChanged();
  catalog_.Publish(after);
  routes_->Publish(before, after);
  SetThrottles();
  partitions_->Publish(before, after);
  moves_->ImageChanged();
  tier_->Publish(before, after);
  shard_share_partitions_->ImageChanged(before, after);
  decltype(after.topics)::Diff(
      before.topics, after.topics,
      [this](const TopicId& id, const metadata::Topic*, const metadata::Topic* left) {
        if (left != nullptr) return;
        records_->traffic().Forget(id);
        if (tier_monitor_) tier_monitor_->TopicDeleted(id);
      });
  TellApplied();
  WatchOpening();
}

void Shard::TellApplied() {
  TellNode([number = number_, index = catalog_.image().index](ShardEvents& node) {
    node.ImageApplied(number, index);
  });
}

void Shard::ShareThrottle(size_t shards) {
  throttling_shards_ = shards;
  SetThrottles();
}

void Shard::SetThrottles() {
  const metadata::ReplicationRates rates = metadata::ReplicationRatesOf(catalog_.image(), node_.id);
  feeds_->SetThrottle(PartOf(rates.as_leader, throttling_shards_));
  streams_->SetThrottle(PartOf(rates.as_follower, throttling_shards_));
  moves_->SetThrottle(
      PartOf(metadata::DirectoryMoveRateOf(catalog_.image(), node_.id), throttling_shards_));
}

void Shard::WatchThrottling() {
  const bool is_throttling = partitions_->has_throttled() || moves_->is_moving();
  if (std::exchange(is_throttling_, is_throttling) == is_throttling) return;
  TellNode([number = number_, is_throttling](ShardEvents& node) {
    node.ThrottlingChanged(number, is_throttling);
  });
}

void Shard::WatchOpening() {
  WatchThrottling();
  const bool was_open = std::exchange(all_open_, partitions_->all_open());
  if (is_closing_ || all_open_ == was_open) return;
  if (all_open_) LOG(INFO) << partitions_->size() << " replicas are open";
  if (all_open_ && !std::exchange(has_opened_all_, true)) {
    for (broker::Directory* directory : Working()) {
      directory->high_watermarks().Watch(
          [this, directory] { return partitions_->HighWatermarksIn(*directory); });
    }
    scrubber_->Start();
  }
  TellNode([number = number_, all_open = all_open_](ShardEvents& node) {
    node.OpeningChanged(number, all_open);
  });
}

std::vector<broker::Directory*> Shard::Working() const {
  std::vector<broker::Directory*> working;
  for (const auto& directory : directories_) {
    if (directory->works()) working.push_back(directory.get());
  }
  return working;
}

void Shard::SessionRenewed(uint64_t session) {
  session_ = session;
  partitions_->SessionRenewed();
  health_reporter_->SessionRenewed();
}

void Shard::IsrRefused(const PartitionId& id, PartitionEpoch epoch, ErrorCode code) {
  if (auto* partition = partitions_->Find(id)) partition->IsrRefused(epoch, code);
}

void Shard::AskIsr(const node::v1::ChangeIsr& ask) {
  TellNode([session = session_, ask](ShardEvents& node) { node.AskIsr(session, ask); });
}

void Shard::Opened(const PartitionId& partition) {
  coordinators_->Opened(partition);
  routes_->Opened(partition);
  WatchOpening();
}

void Shard::HighWatermarkRaised(const PartitionId& partition, Offset high_watermark) {
  coordinators_->HighWatermarkRaised(partition);
  tier_->HighWatermarkRaised(partition, high_watermark);
}

void Shard::Closing(const PartitionId& partition) {
  coordinators_->Closing(partition);
  routes_->Closing(partition);
  tier_->Closing(partition);
  shard_share_partitions_->Closing(partition);
}

void Shard::HighWatermarkFell(const PartitionId& partition) {
  partitions_->WasCut(partition);
  coordinators_->HighWatermarkFell(partition);
  broker::Directory* directory = partitions_->DirectoryOf(partition);
  if (directory && directory->works()) directory->high_watermarks().Write([] {});
}

void Shard::LeadershipChanged(const PartitionId& partition, std::optional<LeaderEpoch> leads) {
  coordinators_->LeadershipChanged(partition);
  routes_->LeadershipChanged(partition);
  tier_->LeadershipChanged(partition);
  shard_share_partitions_->LeadershipChanged(partition);
  if (leads) {
    feeds_->ResumeFollows(partition);
    VLOG(1) << "leads " << partition << " in epoch " << *leads;
  } else {
    VLOG(1) << "leads " << partition << " no more";
  }
}

void Shard::Damaged(const PartitionId& id) {
  partitions_->WasDamaged(id);
  healer_->Heal(id);
}

void Shard::Failed(const PartitionId& id, const Error& error) {
  broker::Directory* directory = partitions_->DirectoryOf(id);
  if (!directory || !directory->works() || is_closing_) return;
  // No room, too many files open, or one log that cannot be believed: the disk is as good as
  // before, and so is what else lies there.
  if (error.kind == Error::Kind::kFull || error.kind == Error::Kind::kUnavailable ||
      error.kind == Error::Kind::kCorrupt) {
    partitions_->OpenAgain(id);
    return WatchOpening();
  }
  FailDirectory(directory->id(), error.While("partition " + id.topic.ToString() + "/" +
                                             std::to_string(id.index.value())));
}

void Shard::FailDirectory(const DirectoryId& id, const Error& error) {
  if (!given_up_.insert(id).second) return;
  auto failed = std::ranges::find(directories_, id, [](const auto& d) { return d->id(); });
  CHECK(failed != directories_.end());
  broker::Directory& directory = **failed;
  directory.Fail(error);
  if (partitions_) partitions_->DirectoryFailed(directory, error);
  TellNode([id, error](ShardEvents& node) { node.DirectoryFailed(id, error); });
}

void Shard::CloseLogs(Callback<void(bool clean)> closed) {
  CHECK(!std::exchange(is_closing_, true));
  auto then = lifetime_.Bind([this, closed = std::move(closed)](bool clean) mutable {
    host::Spawn(CloseJournals(/*owned=*/false),
                [clean, closed = std::move(closed)]() mutable { closed(clean); });
  });
  if (moves_) moves_->Stop();
  if (partitions_) return partitions_->Close(std::move(then));
  host_.strand.Post([then = std::move(then)]() mutable { then(true); });
}

void Shard::CloseDirectories(Callback<void()> closed) {
  CHECK(is_closing_);
  host::Spawn(CloseFolders(), lifetime_.Bind([this, closed = std::move(closed)]() mutable {
    // A disk may have failed with the last sync of all: the node hears it before it writes down
    // that all was well.
    for (const auto& directory : directories_) {
      if (!directory->works()) FailDirectory(directory->id(), *directory->failure());
    }
    security_->audit.Flush();
    closed();
  }));
}

host::Task<void> Shard::CloseJournals(bool owned) {
  std::vector<host::Task<bool>> closings;
  for (broker::Directory* directory : Working()) {
    if (directory->is_owner() != owned || directory->journal() == nullptr) continue;
    closings.push_back(CloseJournal(*directory));
  }
  co_await host::All(std::move(closings));
}

host::Task<void> Shard::CloseFolders() {
  co_await CloseJournals(/*owned=*/true);
  std::vector<host::Task<bool>> writes;
  for (broker::Directory* directory : Working()) {
    if (directory->is_owner()) writes.push_back(Write(directory->high_watermarks()));
  }
  co_await host::All(std::move(writes));
}

}  // namespace weir::storage
