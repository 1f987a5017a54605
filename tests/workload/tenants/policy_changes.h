// SPDX-License-Identifier: Apache-2.0
// An administrator who keeps changing the ACLs, the roles and the users of one topic's tenants.
// alice is always allowed and dave never; bob has ACLs of his own, and carol those of a role; both
// are deleted and recreated. A change is retried until it is answered before the next one begins,
// so every state of the policy is visible on a controller between two events.
#pragma once

#include <array>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/security/acl.h"
#include "tests/checker/findings.h"
#include "tests/cluster/cluster.h"

namespace google::protobuf {
class MessageLite;
}  // namespace google::protobuf

namespace weir::workload {

inline constexpr std::array kTenantUsers = {"alice", "bob", "carol", "dave"};

class PolicyChanges {
 public:
  // The cluster is secured, and outlives this.
  PolicyChanges(cluster::Cluster& cluster, std::string topic, Duration pause);

  // Runs the world until the users and the first ACLs exist. False: they were not created.
  [[nodiscard]] bool Begin();
  void End() { has_ended_ = true; }
  bool idle() const { return !is_under_way_; }
  int changes() const { return changes_; }
  // Its certificate is a super user's, and must never be refused.
  const checker::Findings& findings() const { return findings_; }

 private:
  void ChangeLater();
  void ToggleAcl();
  void ToggleMembership();
  void ToggleUser(const std::string& user);
  template <class Request>
  void Change(std::string method, Request request);
  void Send(const std::string& method,
            const std::shared_ptr<const google::protobuf::MessageLite>& request);

  cluster::Cluster& cluster_;
  const host::Host host_;
  const std::string topic_;
  const Duration pause_;
  // Those that come and go.
  const std::vector<security::Acl> acls_;
  std::set<security::Acl> present_;
  std::set<std::string> deleted_;
  bool is_member_ = true;
  bool is_under_way_ = false;
  bool has_ended_ = false;
  int changes_ = 0;
  checker::Findings findings_;
  Lifetime lifetime_;
};

}  // namespace weir::workload
