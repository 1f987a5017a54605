// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/tenants/tenancy.h"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "controller/controller.h"
#include "storage/storage_node.h"
#include "tests/cluster/security_admin.h"

namespace weir::workload {
namespace {

constexpr Duration kIdleConnectionEvery = std::chrono::milliseconds(500);

}  // namespace

Tenancy::Tenancy(cluster::Cluster& cluster, const std::string& topic, Duration pause)
    : scene_{.cluster = cluster, .topic = topic},
      host_(cluster.client_process().host()),
      changes_(cluster, topic, pause) {}

// A node's other threads get an image later than this sees it, but before any request that is sent
// from now on: in the simulation a post takes less time than the network.
void Tenancy::Look() {
  cluster::Cluster& cluster = scene_.cluster;
  const sim::Life* life = cluster.world().last_ran();
  if (life == nullptr || !life->alive) return;
  if (const storage::StorageNode* node = cluster.node(life->process)) {
    if (node->image().cluster_id.is_nil()) return;
    Saw(node->image());
    scene_.history.Applied(node->id(), node->image().index, cluster.world().now());
  } else if (controller::Controller* controller = cluster.controller(life->process)) {
    if (controller->quorum() != nullptr) Saw(controller->machine().committed());
  }
}

void Tenancy::Saw(const metadata::Image& image) {
  scene_.history.Committed(image.index, image.security);
  if (image.index > scene_.image.index) scene_.image = image;
}

void Tenancy::Begin() {
  if (!changes_.Begin()) {
    return findings_.Add(checker::Checker::kProgress, "users, roles or ACLs were not created");
  }
  const auto partitions =
      static_cast<uint64_t>(scene_.image.PartitionCount(scene_.image.TopicNamed(topic())->id));
  for (const std::string user : kTenantUsers) {
    // The Kafka tenants share the admin's process: its links have faults, and its certificate, a
    // super user's, must not count on a SASL listener.
    sim::Process& process = scene_.cluster.AddClient(
        "client-" + user, cluster::PasswordCredentials(user, cluster::PasswordOf(user)));
    for (const bool writes : {false, true}) {
      const TenantShape shape{.user = user,
                              .writes = writes,
                              .partition = static_cast<int32_t>(host_.random.Next() % partitions)};
      tenants_.push_back(KafkaTenant(scene_, host_, shape));
      tenants_.push_back(GrpcTenant(scene_, process.host(), shape));
    }
  }
  for (const auto& tenant : tenants_) tenant->Begin();
  OpenIdleConnection();
}

void Tenancy::OpenIdleConnection() {
  if (scene_.has_ended) return;
  sim::World& world = scene_.cluster.world();
  const std::vector<host::Endpoint> nodes = scene_.cluster.kafka_bootstrap();
  const size_t node = host_.random.Next() % nodes.size();
  const std::string user = kTenantUsers.at(host_.random.Next() % kTenantUsers.size());
  const kafka::Login login{
      .mechanism = "SCRAM-SHA-256", .user = user, .password = cluster::PasswordOf(user)};
  IdleConnection& idle = idle_.emplace_back(
      checker::Attempt{
          .user = user, .node = NodeId(static_cast<int32_t>(node + 1)), .began = world.now()},
      std::make_unique<kafka::Client>(host_, nodes[node], nullptr,
                                      kafka::ClientOptions{.login = login}));
  idle.client->Send<kafka::ApiVersionsApi>(
      {}, 0, [&idle, &world](const auto&) { idle.login.ended = world.now(); });
  host_.strand.RunAt(host_.clock.Now() + kIdleConnectionEvery,
                     lifetime_.Bind([this] { OpenIdleConnection(); }));
}

void Tenancy::End() {
  scene_.has_ended = true;
  changes_.End();
}

void Tenancy::Judge(const std::vector<std::string>& stored) {
  checker::AccessHistory& history = scene_.history;
  for (const std::string& value : stored) history.Stored(std::stoul(value));
  if (!cluster::SecurityAdmin(scene_.cluster).AwaitNodes()) {
    return findings_.Add(checker::Checker::kProgress, "a node does not get the last ACLs");
  }
  // Longer than a client takes to notice that a machine has lost its power.
  scene_.cluster.world().RunFor(scene_.cluster.world().network().speed().keepalive * 2);
  for (const IdleConnection& idle : idle_) {
    if (idle.client->is_logged_in() && !idle.client->ended()) history.StillConnected(idle.login);
  }
  if (stored.empty() || history.deliveries() == 0 || history.denials() == 0 ||
      changes_.changes() == 0) {
    findings_.Add(checker::Checker::kProgress, "the tenants' run proves nothing: ", stored.size(),
                  " stored, ", history.deliveries(), " delivered, ", history.denials(), " denied, ",
                  changes_.changes(), " changes");
  }
}

std::vector<checker::Finding> Tenancy::findings() const {
  std::vector<checker::Finding> all = findings_.all();
  std::ranges::copy(changes_.findings().all(), std::back_inserter(all));
  std::ranges::copy(scene_.history.findings().all(), std::back_inserter(all));
  return all;
}

}  // namespace weir::workload
