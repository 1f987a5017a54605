// SPDX-License-Identifier: Apache-2.0
// One step from a cluster to its manifest: what differs, and the one call that changes it. Pure.
#pragma once

#include <google/protobuf/message.h>

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/manifest/format/object.h"

namespace weir::cli::manifest {

enum class Action : uint8_t { kCreate, kUpdate, kDelete };

// In the order of execution. A change needs only those of earlier stages. access_order.cc gives the
// stages of rights, and nothing else is deleted before all else has succeeded.
enum class Stage : uint8_t {
  // Any later change could wake or feed a route. Only one that is replaced waits for its successor.
  kUnreplacedRoutes,
  kTopicsBeforeCluster,
  kCluster,
  kDenials,
  kEarlyRevocations,
  kDenyingJoins,
  kPasswords,
  kMixedJoins,
  kGrantingJoins,
  kGrants,
  kPrincipals,
  kTopics,
  kPartitions,
  kPrunedGrants,
  kPrunedPrincipals,
  kMixedLeaves,
  kDenyingLeaves,
  kPrunedDenials,
  kLateGrants,
  // These move records, so they begin when the rights are final.
  kGroupsAndMirrors,
  kRoutes,
  kRouteOwners,
  kPrunedRoutes,
  kRightsAfterRoutes,
  kPrunedMirrors,
  kPrunedTopicsAndQuotas,
  kReplicas,
};

enum class Status : uint8_t {
  // It was not attempted.
  kPending,
  // The cluster has validated it.
  kPossible,
  kOk,
  kFailed,
  // The cluster did not respond, and may have made the change.
  kUnknown,
};

// The most rules that the admin API takes in one request.
inline constexpr size_t kAclBatchMax = 1000;
// What a difference shows in place of a secret.
inline constexpr const char* kHiddenSecret = "(secret)";

struct Difference {
  // Its key in the object's fields or entries.
  std::string key;
  // Null stands for not set.
  Json before;
  Json after;
  int line = 0;
};
using Differences = std::vector<Difference>;

struct Call {
  std::string method;
  // It may hold secrets.
  std::shared_ptr<const google::protobuf::Message> request;

  template <class Request>
  static Call Of(std::string name, Request message) {
    return {std::move(name), std::make_shared<Request>(std::move(message))};
  }
};

struct Change {
  Action action = Action::kUpdate;
  Id id;
  Place place;
  Stage stage = Stage::kTopics;
  Differences differences;
  Call call;
  // If false, the cluster would refuse `call` before the earlier changes are made, or its secrets
  // are not at hand. `partial_check` then validates what can be, if it has a request.
  bool can_be_validated = true;
  Call partial_check;
  // What cannot be brought back by applying an earlier manifest.
  // Each completes "This ...". The cluster names them when it validates the change.
  std::vector<std::string> losses;
  // They count if the cluster cannot validate the change before the earlier ones are made.
  std::set<std::string> losses_unless_validated;
  // Groups, queues and routes that the losses affect.
  std::vector<std::string> dependents;
  std::string consent_token;
  // The cluster previews each change alone, so for these resources it cannot tell what the change
  // does after the earlier ones. The plan has their losses.
  std::set<std::string> foreseen;
  Status status = Status::kPending;
  std::string error;
};
using Changes = std::vector<Change>;

// The line of the key or rule that the cluster's refusal is about, or else of the object.
Place PlaceOfRefusal(const Change& change, const std::string& reason, const std::string& message);

// A line for each change, and below it one for each difference and loss.
std::string TextOfChanges(const Changes& changes, const Terminal& terminal);
// "+ topic orders".
std::string HeadingOf(const Change& change);
std::string WordFor(Status status);
Json JsonOfChanges(const Changes& changes);

}  // namespace weir::cli::manifest
