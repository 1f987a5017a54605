// SPDX-License-Identifier: Apache-2.0
// The rules that many methods have, and ways to combine them. Tables of rules are written with
// these.
#pragma once

#include "common/access/grpc/rules/method_rules.h"

namespace weir::access {

template <security::Operation kOperation>
Answer<Requirements> OnCluster(const Bytes&, const security::Identity&) {
  return Requirements{Requirement::On(security::Resource::Cluster(), kOperation)};
}

inline Answer<Requirements> OnlyLogin(const Bytes&, const security::Identity&) {
  return Requirements();
}

inline constexpr MethodRule kOpen{.is_open = true};
inline constexpr MethodRule kAnyUser{.clients = OnlyLogin};
// The method itself checks each item: it leaves out or refuses what the caller may not access.
inline constexpr MethodRule kCheckedPerItem{.clients = OnlyLogin};

inline constexpr MethodRule kDescribeCluster{.clients = OnCluster<security::Operation::kDescribe>};
inline constexpr MethodRule kAlterCluster{.clients = OnCluster<security::Operation::kAlter>};
inline constexpr MethodRule kDescribeClusterConfigs{
    .clients = OnCluster<security::Operation::kDescribeConfigs>};
inline constexpr MethodRule kAlterClusterConfigs{.clients =
                                                     OnCluster<security::Operation::kAlterConfigs>};

inline constexpr MethodRule kNodes{.admits_nodes = true};
inline constexpr MethodRule kControllers{.admits_controllers = true};
inline constexpr MethodRule kProcesses{.admits_nodes = true, .admits_controllers = true};

constexpr MethodRule Clients(ClientRule rule) { return {.clients = rule}; }

constexpr MethodRule AndNodes(MethodRule rule, MessageCheck check = nullptr) {
  rule.admits_nodes = true;
  rule.process_check = check;
  return rule;
}

constexpr MethodRule AndControllers(MethodRule rule) {
  rule.admits_controllers = true;
  return rule;
}

}  // namespace weir::access
