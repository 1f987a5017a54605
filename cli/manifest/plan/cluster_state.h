// SPDX-License-Identifier: Apache-2.0
// What was read of a cluster, and what could not be read. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/manifest/format/object.h"

namespace weir::cli::manifest {

// By key, as the admin API gives them.
using SettingTexts = std::map<std::string, std::string>;

struct TopicState {
  std::string topic_id;
  // It is not exported, and not pruned.
  bool is_mirrored = false;
  // It is not pruned: the audit log goes there, or it is too new to tell whether it is mirrored.
  bool is_protected = false;
  bool is_tiered = false;
  // The cluster's values of consent::kHazardKeys. Empty if the topic's settings were not read.
  SettingTexts inherited;
  // As in admin::Topic.
  std::string origin_mirror = {};
  int32_t route_count = 0;
  bool gets_dead_letters = false;
  int32_t least_replica_count = 0;
  int32_t most_replica_count = 0;
};

// Why the caller may or may not alter the cluster.
struct Caller {
  // Empty if authorization is off.
  std::string principal;
  // ACLs are enforced, and the caller has that right.
  bool is_administrator = false;
  // The user, group or role by which the caller is a super user.
  std::string super_user;
  std::optional<security::Acl> deciding_rule;
  std::vector<std::string> groups = {};
  std::string host = {};
};

struct ClusterState {
  Objects objects;
  // Without the internal ones.
  std::map<std::string, TopicState> topics;
  Caller caller;
  std::string cluster_id;
  std::set<security::Acl> mirrored_acls;
  // The members of roles and the keys of quotas that follow a mirror's source.
  std::set<std::pair<Id, std::string>> mirrored_entries;

  // Kinds of which the caller may not see every object.
  std::set<Kind> partial_kinds;
  // These two have the cluster's reason for a denial.
  std::map<Kind, std::string> denied_kinds;
  std::map<Id, std::string> denied_settings;
  // Parts of objects that a manifest cannot express, each as a sentence.
  std::multimap<Id, std::string> inexpressible;

  const Object* Find(const Id& id) const {
    const auto found = objects.find(id);
    return found == objects.end() ? nullptr : &found->second;
  }
};

}  // namespace weir::cli::manifest
