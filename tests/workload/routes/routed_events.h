// SPDX-License-Identifier: Apache-2.0
// A route with its writers and readers, and an operator who pauses it and adds partitions to its
// targets. The cluster outlives it, and nobody else writes to these topics.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/driver/admin.h"
#include "client/driver/consumer.h"
#include "proto/admin/routes.pb.h"
#include "tests/checker/routes/route_output.h"
#include "tests/workload/routes/event_writers.h"

namespace weir::workload {

struct RouteShape {
  std::string name;
  std::string source;
  // Two for its rules, and one for invalid records.
  std::array<std::string, 3> targets;
  // Those among them that refuse records without a key, which the operator then skips.
  std::set<std::string> compacted;
  int rate = 50;
  int transactors = 1;
  // About how often the operator acts. Zero: never.
  Duration operator_pause{};
};

class RoutedEvents {
 public:
  // Runs the world until the route exists.
  RoutedEvents(cluster::Cluster& cluster, RouteShape shape);

  void End();
  // After End: runs the world until the route has caught up, and checks its targets.
  void Drain(Duration within);

  const checker::Findings& findings() const { return findings_; }
  size_t sent() const { return writers_.sent(); }
  size_t committed() const { return source_.size(); }

 private:
  // One call of the admin API. Nothing if it fails.
  template <class Response>
  std::optional<Response> Call(const std::string& method,
                               const google::protobuf::MessageLite& request);
  void CreateRoute();
  void Follow(size_t target);
  // Returns the sum of the offsets at which it ends, or nothing if it fails.
  std::optional<int64_t> ReadToTheEnd(const std::string& topic, bool read_committed,
                                      checker::TopicRecords& into);

  void OperateLater();
  void Operate();
  void AddPartition(checker::RouteTarget& target);
  // Nothing if no record holds the route, or if none should.
  std::optional<admin::v1::SkipRouteRecordsRequest> SkipRequest(
      const admin::v1::GetRouteResponse& described) const;
  void SkipHeldLater();
  // Nothing until it has routed all that will ever be committed.
  std::optional<admin::v1::Route> CaughtUp();
  void CheckCounts(const admin::v1::RouteCounts& counts);

  cluster::Cluster& cluster_;
  host::Host host_;
  const RouteShape shape_;
  client::Admin admin_;
  checker::TopicRecords source_;
  std::vector<checker::RouteTarget> targets_;
  std::map<size_t, std::unique_ptr<client::Consumer>> followers_;
  EventWriters writers_;
  bool has_ended_ = false;
  bool is_paused_ = false;
  checker::Findings findings_;
  Lifetime lifetime_;
};

}  // namespace weir::workload
