// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/site.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "controller/controller.h"
#include "storage/storage_node.h"
#include "tests/cluster/security_admin.h"

namespace weir::combined {
namespace {

constexpr Duration kRetentionPause = std::chrono::milliseconds(400);
constexpr Duration kScrubRound = std::chrono::seconds(1);
constexpr Duration kPollPause = std::chrono::milliseconds(20);
// Longer than a restore takes.
constexpr Duration kAttemptTime = std::chrono::seconds(10);
constexpr char kStandbyPrefix[] = "standby-";
constexpr char kMirrorPort[] = ":9094";

security::Settings SecurityOf(const SiteShape& shape) {
  if (!shape.is_secured) return {};
  security::Settings settings = cluster::SecuredSettings();
  settings.protocols["kafka"] = security::Protocol::kSsl;
  return settings;
}

bool IsReassigning(const metadata::Image& image) {
  for (const auto& [id, partition] : image.partitions) {
    if (partition.is_moving()) return true;
  }
  return false;
}

}  // namespace

Site::Site(uint64_t seed, SiteShape shape, std::shared_ptr<sim::SimBucket> bucket,
           std::optional<WallTime> start, Site* primary)
    : shape_(shape),
      bucket_(bucket),
      bucket_latency_(bucket->faults().latency_max),
      cluster_(primary == nullptr ? cluster::Cluster(seed, ClusterShapeOf(std::move(bucket)))
                                  : cluster::Cluster(primary->cluster().world(), kStandbyPrefix,
                                                     seed, ClusterShapeOf(std::move(bucket)))),
      app_(cluster_.AddClient(std::string(primary == nullptr ? "" : kStandbyPrefix) + "app")),
      app_routing_(app_.host(), cluster_.bootstrap()),
      admin_(cluster_.client_process().host(), cluster_.routing(), {kPatience, kAttemptTime}) {
  IssueCertificates();
  HurryRetention();
  if (!start) return;
  const std::chrono::milliseconds jump(start->ms - now().ms);
  for (const std::string& name : servers()) cluster_.world().process(name).JumpWallClock(jump);
  cluster_.client_process().JumpWallClock(jump);
  app_.JumpWallClock(jump);
}

cluster::ClusterShape Site::ClusterShapeOf(std::shared_ptr<sim::SimBucket> bucket) {
  cluster::ClusterShape shape{.controllers = shape_.controllers,
                              .nodes = kNodes,
                              .disks = shape_.disks,
                              .threads_max = shape_.threads_max,
                              .bucket = std::move(bucket)};
  if (shape_.scrubs) shape.scrub = {.bytes_per_second = 4 << 20, .round_min = kScrubRound};
  shape.place_controller = [this](const auto&, host::Host host, auto& config) {
    config.security.settings = SecurityOf(shape_);
    return host;
  };
  shape.place_node = [this](const std::string& name, host::Host host, auto& config) {
    if (shape_.has_mirror_listener) {
      config.listen.kafka.push_back({"mirror", name + kMirrorPort});
      config.advertised.kafka = config.listen.kafka;
    }
    config.security.settings = SecurityOf(shape_);
    config.features.schemas.is_enabled = shape_.has_registry;
    config.features.tiering.page_entries = 4;
    config.features.tiering.retry_delay_max = std::chrono::milliseconds(500);
    config.keeping.cleaning.pause = std::chrono::milliseconds(250);
    return host;
  };
  return shape;
}

std::vector<std::string> Site::servers() const {
  std::vector<std::string> names = cluster_.controller_names();
  for (const std::string& name : cluster_.node_names()) names.push_back(name);
  return names;
}

std::vector<host::Endpoint> Site::mirror_bootstrap() const {
  std::vector<host::Endpoint> endpoints;
  for (const std::string& name : cluster_.node_names()) endpoints.push_back(name + kMirrorPort);
  return endpoints;
}

void Site::IssueCertificates() {
  const auto issue = [this](const std::string& process, sim::Credentials certificate) {
    cluster_.world().network().SetCredentials(
        process, shape_.is_secured ? std::move(certificate) : sim::Credentials());
  };
  const auto issue_all = [&](const std::vector<std::string>& names, security::ProcessRole role) {
    int32_t id = 0;
    for (const std::string& name : names) issue(name, cluster::ProcessCertificate(role, ++id));
  };
  issue_all(cluster_.controller_names(), security::ProcessRole::kController);
  issue_all(cluster_.node_names(), security::ProcessRole::kNode);
  issue(cluster_.client_process().name(), cluster::UserCertificate("admin"));
  issue(app_.name(), cluster::UserCertificate("app"));
}

// A node applies retention to each log once in ten seconds, which is as long as a whole run.
void Site::HurryRetention() {
  for (const std::string& name : cluster_.node_names()) {
    const storage::StorageNode* node = cluster_.node(name);
    if (node == nullptr || !cluster_.world().process(name).serving()) continue;
    for (const auto& [id, assigned] : node->image().partitions) {
      partition::Partition* replica = node->Find(id);
      if (replica != nullptr && replica->is_open()) replica->Upkeep(now());
    }
  }
  cluster_.world().After(kRetentionPause, [this] { HurryRetention(); });
}

const metadata::Image& Site::image() {
  CHECK(Await([this] {
    controller::Controller* active = cluster_.active();
    return active != nullptr && active->machine().is_active();
  })) << "no controller becomes active";
  return cluster_.metadata();
}

bool Site::Await(const std::function<bool()>& holds, Duration within) {
  const Instant deadline = cluster_.world().now() + within;
  while (!holds()) {
    if (cluster_.world().now() >= deadline) return false;
    RunFor(kPollPause);
  }
  return true;
}

bool Site::Finish(host::Task<void> task, Duration within) {
  auto is_done = std::make_shared<bool>(false);
  host::Spawn(std::move(task), [is_done] { *is_done = true; });
  return cluster_.world().RunUntil([&] { return *is_done; }, within);
}

client::Outcome<admin::v1::UpdateConfigsResponse> Site::Configure(const std::string& resource,
                                                                  const Settings& settings) {
  auto request = Named<admin::v1::UpdateConfigsRequest>("configs/" + resource);
  for (const auto& [key, value] : settings) {
    admin::v1::Config* config = request.add_set();
    config->set_key(key);
    config->set_value(value);
  }
  auto outcome = Call<admin::v1::UpdateConfigsResponse>("Configs/UpdateConfigs", request);
  if (!outcome || cluster::SecurityAdmin(cluster_).AwaitNodes()) return outcome;
  return std::unexpected(client::Failure{.message = "some node does not apply the change"});
}

void Site::After(Duration time, std::function<void()> end_fault) {
  cluster_.world().After(time, [this, end = std::move(end_fault), generation = fault_generation_] {
    if (generation == fault_generation_) end();
  });
}

void Site::Kill(const std::string& process, bool loses_power, Duration time) {
  if (!cluster_.world().process(process).alive()) return;
  loses_power ? cluster_.PowerLoss(process) : cluster_.Kill(process);
  After(time, [this, process] { cluster_.Restart(process); });
}

void Site::BreakBucket(sim::BucketFaults::State state, Duration time) {
  bucket_->faults().state = state;
  After(time, [this] { bucket_->faults().state = sim::BucketFaults::State::kUp; });
}

void Site::SlowBucket(Duration latency, Duration time) {
  bucket_->faults().latency_max = latency;
  After(time, [this] { bucket_->faults().latency_max = bucket_latency_; });
}

void Site::Stall(const std::string& name, Duration time) {
  sim::Process& process = cluster_.world().process(name);
  if (!process.alive() || process.paused()) return;
  process.Pause();
  After(time, [&process] {
    if (process.alive() && process.paused()) process.Resume();
  });
}

void Site::Isolate(const std::string& process, const std::optional<std::string>& from,
                   sim::CutKind kind, Duration time) {
  for (const std::string& other : servers()) {
    if (other == process || other != from.value_or(other)) continue;
    cluster_.world().network().Cut(process, other, kind);
    cuts_.emplace_back(process, other);
  }
  After(time, [this] { HealCuts(); });
}

void Site::CutFrom(Site& other, sim::CutKind kind, Duration time) {
  for (const std::string& own : cluster_.node_names()) {
    for (const std::string& theirs : other.cluster_.node_names()) {
      cluster_.world().network().Cut(own, theirs, kind);
      cuts_.emplace_back(own, theirs);
    }
  }
  After(time, [this] { HealCuts(); });
}

void Site::HealCuts() {
  for (const auto& [own, theirs] : std::exchange(cuts_, {})) {
    cluster_.world().network().Heal(own, theirs);
  }
}

void Site::EndFaults() {
  ++fault_generation_;
  HealCuts();
  bucket_->faults().state = sim::BucketFaults::State::kUp;
  bucket_->faults().latency_max = bucket_latency_;
  for (const std::string& name : servers()) {
    sim::Process& process = cluster_.world().process(name);
    if (process.alive() && process.paused()) process.Resume();
    if (!process.alive()) cluster_.Restart(name);
  }
}

bool Site::Heal() {
  EndFaults();
  // The metadata alone can still describe a node's previous process.
  const auto is_serving = [this](const std::string& name) {
    return cluster_.world().process(name).serving();
  };
  return Await([&] {
    return std::ranges::all_of(cluster_.node_names(), is_serving) && cluster_.Healthy() &&
           !IsReassigning(cluster_.metadata());
  });
}

void Site::RestartSecured(bool is_secured) {
  for (const std::string& name : servers()) {
    if (cluster_.world().process(name).alive()) cluster_.Kill(name);
  }
  shape_.is_secured = is_secured;
  IssueCertificates();
  EndFaults();
}

}  // namespace weir::combined
