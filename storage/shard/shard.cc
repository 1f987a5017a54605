// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/shard.h"

#include <glog/logging.h>

#include <utility>

#include "common/access/grpc/change_audit.h"
#include "common/access/security_services.h"
#include "common/metadata/cluster_config.h"
#include "storage/grpc/throttling.h"
#include "storage/shard/coordinator_observer.h"
#include "storage/shard/core_methods.h"
#include "storage/shard/feature_list.h"
#include "storage/shard/health_reporter.h"
#include "storage/shard/kafka_broker.h"

namespace weir::storage {
namespace {

template <class Part>
auto PartsOf(const std::vector<Shard*>& shards, Part part) {
  std::vector<std::invoke_result_t<Part, Shard&>> parts;
  for (Shard* shard : shards) parts.push_back(part(*shard));
  return parts;
}

}  // namespace

Shard::Shard(host::Host host, size_t number, NodeParts node, KeepingConfig config,
             MakeFeatures make_features)
    : clock_(host.clock),
      host_{clock_,    host.strand,  host.disk, host.network, host.random,
            host.work, host.sockets, host.tls,  host.objects, host.outbound},
      node_(node, host.strand, number),
      config_(std::move(config)),
      make_features_(std::move(make_features)),
      directories_(host_, node_, config_,
                   [this](broker::Directory& directory, const Error& error) {
                     if (replicas_) replicas_->partitions().DirectoryFailed(directory, error);
                   }),
      security_(std::make_unique<access::SecurityServices>(host, node.security)),
      guard_(std::make_unique<access::Guard>(
          host, *security_, [this]() -> const metadata::Image& { return catalog_.image(); })),
      catalog_(host),
      internal_topics_(catalog_, node_.AsNode()) {}

Shard::~Shard() {
  // Connections can end after the shard, and their sessions would then call into it.
  if (clients_) EndSessions(clients_->broker());
}

void Shard::Open(std::vector<Folder> folders, size_t files_max, ClusterId cluster,
                 Callback<void()> opened) {
  host::Spawn(directories_.Open(std::move(folders), files_max),
              lifetime_.Bind([this, cluster, opened = std::move(opened)]() mutable {
                MakeCore(cluster);
                MakeFeatureList();
                opened();
              }));
}

void Shard::MakeCore(ClusterId cluster) {
  replicas_ = std::make_unique<ShardReplicas>(
      ShardReplicas::Parts{host_, clock_, node_, config_, catalog_, directories_}, cluster);
  coordinators_ = std::make_unique<coordinator::Coordinators>(
      host_, clock_, node_.node_id(), catalog_, *partitions(),
      [this](const PartitionId& id) -> auto& {
        return *shards_[core_->KeeperOf(id)]->coordinators_;
      });
  if (security_->access.is_enforcing()) coordinators_->EnforceAcls(security_->access.authorizer());
  coordinator_observer_ = std::make_unique<CoordinatorObserver>(*coordinators_);
  replicas_->AddObserver(coordinator_observer_.get());
  kept_records_ = std::make_unique<broker::KeptRecords>(
      host_, partitions(), config_.bounds.read_bytes / static_cast<int64_t>(node_.shard_count()),
      [this](auto... asked) { coordinators_->gate().Admit(std::move(asked)...); });
  auto keeper_of = [this](const PartitionId& id) {
    const Shard& keeper = *shards_[core_->KeeperOf(id)];
    return broker::Keeper{&keeper.strand(), keeper.kept_records_.get()};
  };
  records_ = std::make_unique<broker::Records>(host_, keeper_of, config_.bounds.append_bytes,
                                               node_.shard_count());
  replicas_->feeds().OnRecordsSent(
      lifetime_.Bind([this](const PartitionId& id, NodeId follower, size_t bytes) {
        records_->traffic().racks.CountReplicated(catalog_.image(), id, follower, bytes,
                                                  host_.clock.Now());
      }));
}

void Shard::MakeFeatureList() {
  coordinator::Peers* peers = &coordinators_->peers();
  auto call_own = [this](const host::Caller& caller, const std::string& method, Bytes request,
                         host::Reply reply) {
    std::get<host::UnaryMethod>(client_methods_.at(method))(caller, std::move(request),
                                                            std::move(reply));
  };
  core_ = std::make_unique<ShardCore>(ShardCore{
      .host = host_,
      .clock = &clock_,
      .node = &node_,
      .config = &config_,
      .catalog = &catalog_,
      .access = &security_->access,
      .security = security_.get(),
      .is_secured = guard_->is_secured(),
      .directories = &directories_.all(),
      .partitions = partitions(),
      .kept_records = kept_records_.get(),
      .records = records_.get(),
      .coordinators = coordinators_.get(),
      .internal_topics = &internal_topics_,
      .peers = peers,
      .client = InternalClient({peers, kept_records_.get(), &security_->access, &security_->quotas,
                                [this](auto done) { node_.NextProducerId(std::move(done)); }}),
      .call_own = call_own,
      .back_up_features = [this](metadata::Image image) {
        return features_->BackUp(std::move(image));
      }});
  features_ = std::make_unique<FeatureList>(make_features_(*core_));
  features_->AddRulesTo(*guard_);
  for (const auto& feature : features_->all()) replicas_->AddObserver(feature.get());
  stable_offsets_ = std::make_unique<coordinator::StableOffsetMonitor>(
      *peers, *coordinators_, *partitions(), directories_.all());
  health_reporter_ = std::make_unique<HealthReporter>(
      host_,
      HealthReporter::Sources{node_.node_id(), node_.shard(), catalog_, *partitions(),
                              replicas_->healer(), directories_, *stable_offsets_, missing_topics_,
                              *features_, clients_},
      node_.AsNode());
}

void Shard::Meet(std::vector<Shard*> shards, Callback<void()> met) {
  shards_ = std::move(shards);
  core_->shards = PartsOf(shards_, [](Shard& shard) { return &shard.core(); });
  replicas_->Meet(PartsOf(shards_, [](Shard& shard) { return &shard.replicas(); }));
  security_->quotas.Meet(PartsOf(shards_, [](Shard& shard) { return &shard.security().quotas; }));
  const FeaturePorts ports =
      features_->Start(PartsOf(shards_, [](Shard& shard) { return &shard.features(); }));
  core_->record_schemas = ports.record_schemas;
  replicas_->Use(ports);
  core_->schema_archive = ports.schema_archive;
  kept_records_->UseGate(ports.append_gate);
  clients_ = std::make_shared<kafka::Clients>(
      BrokerFor(*this, shards_, missing_topics_, ports),
      config_.request_bytes / static_cast<int64_t>(node_.shard_count()));
  auto directories = PartsOf(shards_, [](const Shard& shard) { return &shard.directories_; });
  host::Spawn(directories_.Join(std::move(directories)), std::move(met));
}

host::Methods Shard::ClientMethods(host::Methods of_node) {
  host::Methods methods = CoreClientMethods(*this, shards_);
  methods.merge(features_->ClientMethods());
  if (node_.security().audit_sink != nullptr) {
    methods = access::WithChangeAudit(std::move(methods), security_->audit);
  }
  for (const auto& feature : features_->all()) feature->WrapForwarded(of_node);
  methods.merge(of_node);
  client_methods_ = grpc_edge::WithQuotas(std::move(methods), host_, security_->quotas, catalog_);
  return guard_->Protect(client_methods_, access::Port::kClient);
}

host::Methods Shard::InternalMethods() {
  host::Methods methods = CorePeerMethods(*this, shards_);
  methods.merge(features_->InternalMethods());
  coordinators_->peers().Serve(methods);
  methods.merge(CoreRemoteMethods(*this, shards_));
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
  security_->Publish(after);
  clients_->SetBounds(metadata::ClientBoundsOf(after, node_.node_id()));
  kept_records_->SendReadersToTheirRack(metadata::SendsReadersToTheirRack(after));
  records_->traffic().racks.Configure(after, node_.node_id());
  coordinators_->ImageChanged();
  catalog_.Publish(after);
  for (const auto& feature : features_->all()) feature->ImageReceived(before, after);
  replicas_->Publish(before, after);
  for (const auto& feature : features_->all()) feature->ImageApplied(before, after);
  decltype(after.topics)::Diff(
      before.topics, after.topics,
      [this](const TopicId& id, const metadata::Topic*, const metadata::Topic* left) {
        if (left == nullptr) records_->traffic().Forget(id);
      });
  TellApplied();
  replicas_->WatchOpening();
}

void Shard::TellApplied() {
  node_.TellNode([number = node_.shard(), index = catalog_.image().index](ShardEvents& node) {
    node.ImageApplied(number, index);
  });
}

void Shard::SessionRenewed(uint64_t session) {
  replicas_->SessionRenewed(session);
  health_reporter_->SessionRenewed();
}

void Shard::AwaitHandovers(Callback<void()> done) {
  if (!replicas_) return done();
  replicas_->partitions().AwaitHandovers(std::move(done));
}

void Shard::CloseLogs(Callback<void(bool clean)> closed) {
  CHECK(!std::exchange(is_closing_, true));
  auto then = lifetime_.Bind([this, closed = std::move(closed)](bool clean) mutable {
    host::Spawn(directories_.Leave(),
                [clean, closed = std::move(closed)]() mutable { closed(clean); });
  });
  if (replicas_) return replicas_->Close(std::move(then));
  host_.strand.Post([then = std::move(then)]() mutable { then(true); });
}

void Shard::CloseDirectories(Callback<void()> closed) {
  CHECK(is_closing_);
  host::Spawn(directories_.Close(), lifetime_.Bind([this, closed = std::move(closed)]() mutable {
    directories_.ReportFailures();
    security_->audit.Flush();
    closed();
  }));
}

}  // namespace weir::storage
