// SPDX-License-Identifier: Apache-2.0
// One simulated cluster with a bucket, as its operator handles it. Each call runs the world until
// it has its result. A restore replaces the site by another, with the same bucket.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/driver/admin.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "tests/cluster/cluster.h"
#include "tests/cluster/consenting_call.h"
#include "tests/sim/sim_bucket.h"

namespace weir::combined {

using Settings = std::map<std::string, std::string>;

inline constexpr int kNodes = 3;
// In virtual time. Whatever takes longer has stalled.
inline constexpr Duration kPatience = std::chrono::seconds(30);

struct SiteShape {
  int controllers = 1;
  int disks = 1;
  // A node draws from 1 to this many at each start.
  int threads_max = 1;
  bool is_secured = false;
  bool has_registry = false;
  // A listener without TLS, at which another cluster's mirror is User:ANONYMOUS.
  bool has_mirror_listener = false;
  bool scrubs = false;
};

template <class Request>
Request Named(const std::string& name) {
  Request request;
  request.set_name(name);
  return request;
}

class Site {
 public:
  // Its clocks begin at `start`, if that is given. With `primary`, it is a standby in that one's
  // world, which does not run after it is destroyed.
  Site(uint64_t seed, SiteShape shape, std::shared_ptr<sim::SimBucket> bucket,
       std::optional<WallTime> start, Site* primary = nullptr);

  cluster::Cluster& cluster() { return cluster_; }
  const SiteShape& shape() const { return shape_; }
  const std::shared_ptr<sim::SimBucket>& bucket() const { return bucket_; }
  // The applications' process. On a secured cluster it is User:app, which is no super user.
  host::Host app_host() { return app_.host(); }
  client::Routing& app_routing() { return app_routing_; }
  // Its routing would go on repeating the requests of crashed applications, such as a trim.
  void SilenceAppProcess() { app_.Pause(); }
  WallTime now() { return app_host().clock.WallNow(); }
  std::vector<host::Endpoint> mirror_bootstrap() const;
  std::vector<std::string> servers() const;
  // Waits for an active controller.
  const metadata::Image& image();

  void RunFor(Duration time) { cluster_.world().RunFor(time); }
  bool Await(const std::function<bool()>& holds, Duration within = kPatience);
  // After false, the task's agent is good only to be destroyed.
  bool Finish(host::Task<void> task, Duration within = kPatience);

  template <class Response, class Request>
  client::Outcome<Response> Call(const std::string& method, Request request) {
    return CallAs<Response>(admin_, method, std::move(request));
  }
  template <class Response, class Request>
  client::Outcome<Response> CallAs(client::Admin& admin, const std::string& method,
                                   Request request) {
    if constexpr (requires { request.set_request_id(""); }) {
      request.set_request_id(app_host().random.NextUuid().ToBytes());
    }
    auto outcome = std::make_shared<std::optional<client::Outcome<Response>>>();
    cluster::CallWithConsent<Response>(admin, method, request,
                                       [outcome](auto answer) { *outcome = std::move(answer); });
    cluster_.world().RunUntil([&] { return outcome->has_value(); }, 2 * kPatience);
    return outcome->value_or(std::unexpected(client::Failure{.message = "no response"}));
  }
  // Also waits until the running nodes have the change.
  client::Outcome<admin::v1::UpdateConfigsResponse> Configure(const std::string& resource,
                                                              const Settings& settings);

  // These faults end by themselves, or with EndFaults.
  void Kill(const std::string& process, bool loses_power, Duration time);
  void BreakBucket(sim::BucketFaults::State state, Duration time);
  void SlowBucket(Duration latency, Duration time);
  void Stall(const std::string& process, Duration time);
  // From the other servers, or from one of them. Clients still reach it.
  void Isolate(const std::string& process, const std::optional<std::string>& from,
               sim::CutKind kind, Duration time);
  void CutFrom(Site& other, sim::CutKind kind, Duration time);
  void EndFaults();
  // Also waits for reassignments. False if the cluster does not become healthy.
  bool Heal();

  // Stops all processes, and starts them with the other flags.
  void RestartSecured(bool is_secured);

 private:
  cluster::ClusterShape ClusterShapeOf(std::shared_ptr<sim::SimBucket> bucket);
  void IssueCertificates();
  void HurryRetention();
  void HealCuts();
  void After(Duration time, std::function<void()> end_fault);

  SiteShape shape_;
  const std::shared_ptr<sim::SimBucket> bucket_;
  const Duration bucket_latency_;
  cluster::Cluster cluster_;
  sim::Process& app_;
  client::Routing app_routing_;
  client::Admin admin_;
  std::vector<std::pair<std::string, std::string>> cuts_;
  // EndFaults raises it, which cancels the timers of earlier faults.
  int fault_generation_ = 0;
};

}  // namespace weir::combined
