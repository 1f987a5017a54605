// SPDX-License-Identifier: Apache-2.0
#include "controller/service/registration.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>

#include "common/edge/refusal_status.h"
#include "common/era/era.h"
#include "common/metadata/records.h"

namespace weir::service {
namespace {

// A registration becomes a record that every process holds for good.
constexpr size_t kRegisterBytesMost = 64 << 10;

std::unexpected<host::CallStatus> Invalid(const std::string& why) {
  return std::unexpected(
      edge::StatusOf(host::StatusCode::kInvalidArgument, "INVALID_REGISTRATION", why));
}

bool HasSeenLaterEra(const node::v1::Register& hello, const metadata::Image& image) {
  int64_t seen = hello.applied_index();
  for (int64_t mark : hello.marks()) seen = std::max(seen, mark);
  return era::Of(LogIndex(seen)) > era::Of(image.index);
}

std::unexpected<host::CallStatus> Superseded(const node::v1::Register& hello) {
  const std::string why =
      "node " + std::to_string(hello.node_id()) +
      " follows a quorum that was recovered without this controller: stop this controller, "
      "empty its data folder, and 'weir quorum add' it";
  LOG_EVERY_N(ERROR, 100) << why;
  return std::unexpected(
      edge::StatusOf(host::StatusCode::kFailedPrecondition, "QUORUM_SUPERSEDED", why));
}

}  // namespace

std::expected<decide::RegisterNode, host::CallStatus> RegistrationOf(
    const node::v1::Register& hello, const metadata::Image& image) {
  const ClusterId& cluster = image.cluster_id;
  if (hello.ByteSizeLong() > kRegisterBytesMost) {
    return Invalid("a registration of " + std::to_string(hello.ByteSizeLong()) +
                   " bytes; it has at most " + std::to_string(kRegisterBytesMost) +
                   ": give the node fewer or shorter names");
  }
  auto named = ClusterId::FromBytes(hello.cluster_id());
  if (!hello.cluster_id().empty() && named != cluster) {
    return std::unexpected(edge::ToStatus(
        {ErrorCode::kInconsistentClusterId,
         "this is cluster " + cluster.ToString() + ", and the node's data folder is of " +
             (named ? named->ToString() : "no cluster at all") +
             ": start the node with its own cluster's controllers, or with an empty folder"}));
  }
  if (HasSeenLaterEra(hello, image)) return Superseded(hello);
  auto incarnation = Incarnation::FromBytes(hello.incarnation());
  bool has_directories = !hello.directories().empty() &&
                         std::ranges::all_of(hello.directories(), [](const std::string& bytes) {
                           return DirectoryId::FromBytes(bytes).has_value();
                         });
  if (!incarnation || hello.node_id() < 0 || !has_directories) {
    return Invalid(
        "a registration needs a node id of 0 or more, an incarnation of 16 bytes and at least one "
        "directory, of 16 bytes each");
  }
  decide::RegisterNode command;
  command.node = NodeId(hello.node_id());
  command.incarnation = *incarnation;
  command.previous_epoch = NodeEpoch(hello.previous_epoch());
  for (const std::string& bytes : hello.unused_incarnations()) {
    if (const auto unused = Incarnation::FromBytes(bytes))
      command.unused_incarnations.push_back(*unused);
  }
  for (const auto& listener : hello.listeners()) {
    command.listeners.push_back(metadata::FromProto(listener));
  }
  command.rack = hello.rack();
  for (const auto& bytes : hello.directories()) {
    command.directories.push_back(*DirectoryId::FromBytes(bytes));
  }
  for (const auto& feature : hello.features()) {
    command.features.push_back(metadata::FromProto(feature));
  }
  command.version = hello.version();
  for (int64_t mark : hello.marks()) command.marks.push_back(LogIndex(mark));
  return command;
}

}  // namespace weir::service
