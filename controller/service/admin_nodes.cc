// SPDX-License-Identifier: Apache-2.0
// Nodes: how they are, and what they are there for.
#include <map>
#include <utility>

#include "common/api/caveats.h"
#include "common/metadata/records.h"
#include "controller/service/admin_methods.h"
#include "controller/service/names.h"
#include "controller/service/placement_effects.h"

namespace weir::service {
namespace {

using metadata::Image;

// How much of a cluster one node carries.
struct Load {
  int32_t replicas = 0;
  int32_t leaders = 0;
  std::map<DirectoryId, int32_t> by_directory;
};

std::map<NodeId, Load> LoadOf(const Image& image) {
  std::map<NodeId, Load> load;
  for (const auto& [id, partition] : image.partitions) {
    for (const auto& replica : partition.replicas) {
      Load& node = load[replica.node];
      ++node.replicas;
      ++node.by_directory[replica.directory];
    }
    if (partition.leader != kNoNode) ++load[partition.leader].leaders;
  }
  return load;
}

decide::Clocks::Comparison CompareClocks(const Health* health) {
  return health ? health->CompareClocks() : decide::Clocks::Comparison();
}

void MarkSpaceUnknown(admin::v1::Directory& directory) {
  const char* reason = directory.state() == "working"
                           ? "The node is offline, or has not measured its disks yet."
                           : "The directory does not work, so it is not measured.";
  for (const char* field : {"total_bytes", "free_bytes", "reserved_bytes", "full"}) {
    api::AddCaveat(directory, field, api::kUnknown, reason);
  }
}

admin::v1::Node DescribeNode(const metadata::Node& node, const Load& load,
                             const decide::Clocks::Comparison& clocks, const Health* health) {
  admin::v1::Node out;
  out.set_name("nodes/" + std::to_string(node.id.value()));
  out.set_node_id(node.id.value());
  out.set_node_epoch(node.epoch.value());
  out.set_state(std::string(NameOf(node.state)));
  out.set_rack(node.rack);
  for (const auto& listener : node.listeners) *out.add_listeners() = metadata::ToProto(listener);
  out.set_replica_count(load.replicas);
  out.set_leader_count(load.leaders);
  out.set_version(node.version);
  out.set_duty(std::string(NameOf(node.duty)));
  out.set_failed_directory_count(static_cast<int32_t>(node.failed_directories.size()));
  auto ahead = clocks.nodes_ahead_ms.find(node.id);
  if (ahead != clocks.nodes_ahead_ms.end()) out.set_clock_ahead_ms(ahead->second);
  auto add = [&](const DirectoryId& id, const char* state, int32_t replicas) {
    auto* directory = out.add_directories();
    directory->set_directory_id(id.ToBytes());
    directory->set_state(state);
    directory->set_replica_count(replicas);
    const node::v1::Disk* disk = health ? health->DiskOf(node.id, id) : nullptr;
    if (disk == nullptr) return;
    directory->set_path(Legible(disk->path()));
    directory->set_total_bytes(disk->total_bytes());
    directory->set_free_bytes(disk->free_bytes());
    directory->set_reserved_bytes(disk->reserved_bytes());
    directory->set_full(disk->full());
    if (disk->file_system() != 0) directory->set_file_system(std::to_string(disk->file_system()));
    directory->set_failure(Legible(disk->failure()));
  };
  std::map<DirectoryId, int32_t> rest = load.by_directory;
  for (const DirectoryId& id : node.directories) {
    add(id, node.Offers(id) ? "working" : "failed", rest[id]);
    rest.erase(id);
  }
  for (const auto& [id, replicas] : rest) add(id, "gone", replicas);
  for (admin::v1::Directory& each : *out.mutable_directories()) {
    if (each.total_bytes() == 0 || each.state() != "working") MarkSpaceUnknown(each);
  }
  return out;
}

Answer<admin::v1::ListNodesResponse> ListNodes(const Image& image,
                                               const admin::v1::ListNodesRequest& request,
                                               const Health* health) {
  auto page = PageOf(request.page_size(), request.page_token());
  if (!page) return std::unexpected(page.error());
  NodeId after = kNoNode;
  if (!page->after.empty()) {
    auto last = NodeIn("nodes/" + page->after);
    if (!last) {
      return Refuse(ErrorCode::kInvalidRequest, "page_token is not one that this list gave out");
    }
    after = *last;
  }
  admin::v1::ListNodesResponse response;
  auto load = LoadOf(image);
  const decide::Clocks::Comparison clocks = CompareClocks(health);
  // Never the number after it, which the last of all numbers lacks.
  auto at = image.nodes.LowerBound(after);
  if (at != image.nodes.end() && at->first == after) ++at;
  for (; at != image.nodes.end(); ++at) {
    if (response.nodes_size() == static_cast<int>(page->size)) {
      response.set_next_page_token(
          TokenAfter(std::to_string(response.nodes(response.nodes_size() - 1).node_id())));
      break;
    }
    *response.add_nodes() = DescribeNode(at->second, load[at->first], clocks, health);
  }
  response.set_metadata_index(image.index.value());
  return response;
}

Answer<admin::v1::GetNodeResponse> GetNode(const Image& image,
                                           const admin::v1::GetNodeRequest& request,
                                           const Health* health) {
  auto id = NodeIn(request.name());
  if (!id) return std::unexpected(id.error());
  const metadata::Node* node = image.nodes.Find(*id);
  if (!node) {
    return Refuse(ErrorCode::kBrokerIdNotRegistered,
                  "no node " + std::to_string(id->value()) + " has ever registered");
  }
  admin::v1::GetNodeResponse response;
  *response.mutable_node() = DescribeNode(*node, LoadOf(image)[*id], CompareClocks(health), health);
  response.set_metadata_index(image.index.value());
  return response;
}

// A command about one node.
template <class Command, class Request>
Answer<Command> CommandOn(const Request& request) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  auto node = NodeIn(request.name());
  if (!node) return std::unexpected(node.error());
  Command command;
  command.node = *node;
  command.request_id = *request_id;
  return command;
}

Answer<decide::Command> DrainNode(const admin::v1::DrainNodeRequest& request) {
  return CommandOn<decide::DrainNode>(request);
}

Answer<decide::Command> DecommissionNode(const admin::v1::DecommissionNodeRequest& request) {
  auto command = CommandOn<decide::DrainNode>(request);
  if (command) command->decommission = true;
  return command;
}

Answer<decide::Command> UndrainNode(const admin::v1::UndrainNodeRequest& request) {
  return CommandOn<decide::UndrainNode>(request);
}

Answer<decide::Command> RemoveNode(const admin::v1::RemoveNodeRequest& request) {
  return CommandOn<decide::RemoveNode>(request);
}

}  // namespace

host::Methods NodeMethods(const AdminCalls* calls, const Health* health) {
  host::Methods methods;
  methods[admin::v1::Nodes::kListNodes] =
      calls->Read([health](const Image& image, const admin::v1::ListNodesRequest& request) {
        return ListNodes(image, request, health);
      });
  methods[admin::v1::Nodes::kGetNode] =
      calls->Read([health](const Image& image, const admin::v1::GetNodeRequest& request) {
        return GetNode(image, request, health);
      });
  methods[admin::v1::Nodes::kDrainNode] =
      calls->ChangeWithConsent<admin::v1::DrainNodeRequest, admin::v1::DrainNodeResponse>(
          consent::Destroys::kByName, DrainNode, PlanDrainNode);
  methods[admin::v1::Nodes::kDecommissionNode] =
      calls->ChangeWithConsent<admin::v1::DecommissionNodeRequest,
                               admin::v1::DecommissionNodeResponse>(
          consent::Destroys::kByName, DecommissionNode, PlanDrainNode);
  methods[admin::v1::Nodes::kUndrainNode] =
      calls->Change<admin::v1::UndrainNodeResponse>(UndrainNode);
  methods[admin::v1::Nodes::kRemoveNode] = calls->Change<admin::v1::RemoveNodeResponse>(RemoveNode);
  return methods;
}

}  // namespace weir::service
