// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <vector>

#include "common/base/excerpt.h"
#include "controller/decide/move.h"
#include "controller/decide/operations/decisions.h"
#include "controller/service/names.h"
#include "controller/service/operations/methods.h"
#include "controller/service/operations/words.h"

namespace weir::service {
namespace {

namespace v1 = admin::v1;
using metadata::Image;
using metadata::Operation;

constexpr int kMovingToldMax = 1'000;

v1::Operation Describe(const Operation& operation) {
  v1::Operation out;
  out.set_name(OperationName(operation.id));
  out.set_kind(std::string(NameOf(operation.kind)));
  out.set_state(std::string(NameOf(operation.state)));
  out.set_done(operation.has_ended());
  out.set_description(operation.description);
  out.set_note(operation.note);
  if (operation.node != kNoNode) out.set_node("nodes/" + std::to_string(operation.node.value()));
  out.set_start_time_ms(operation.started_at.ms);
  out.set_end_time_ms(operation.ended_at.ms);
  if (operation.kind == metadata::OperationKind::kRebalance)
    *out.mutable_pace() = DescribePace(operation.pace);
  v1::OperationProgress& progress = *out.mutable_progress();
  progress.set_total_count(operation.total);
  progress.set_done_count(operation.done);
  progress.set_skipped_count(operation.skipped);
  progress.set_failed_count(operation.failed);
  progress.set_total_bytes(operation.total_bytes);
  progress.set_done_bytes(operation.done_bytes);
  return out;
}

Answer<v1::ListOperationsResponse> List(const Image& image,
                                        const v1::ListOperationsRequest& request) {
  const auto page = PageOf(request.page_size(), request.page_token());
  if (!page) return std::unexpected(page.error());
  const auto after = page->after.empty() ? metadata::kNoOperation : OperationIn(page->after);
  if (!after)
    return Refuse(ErrorCode::kInvalidRequest, "page_token is not one that this list gave out");
  v1::ListOperationsResponse response;
  for (auto at = image.operations.LowerBound(*after); at != image.operations.end(); ++at) {
    if (at->first == *after) continue;
    if (response.operations_size() == static_cast<int>(page->size)) {
      response.set_next_page_token(TokenAfter(response.operations().rbegin()->name()));
      break;
    }
    *response.add_operations() = Describe(at->second);
  }
  response.set_metadata_index(image.index.value());
  return response;
}

void AddMoving(const Image& image, const Operation& operation, v1::GetOperationResponse& response) {
  auto add = [&](const PartitionId& id, const metadata::Move& move) {
    if (response.moving_size() < kMovingToldMax)
      *response.add_moving() = DescribeMove(image, id, move);
  };
  if (operation.node == kNoNode) {
    for (const auto& [id, move] : image.moves) {
      if (move.operation == operation.id && move.has_begun && image.partitions.Contains(id))
        add(id, move);
    }
    return;
  }
  for (const auto& [id, partition] : image.partitions) {
    if (!partition.IsLeaving(operation.node)) continue;
    add(id, {.origin = decide::NodesOf(decide::OriginOf(partition)),
             .target = decide::NodesOf(decide::TargetOf(partition))});
  }
}

Answer<v1::GetOperationResponse> Get(const Image& image, const v1::GetOperationRequest& request) {
  const auto id = OperationIn(request.name());
  if (!id) return std::unexpected(id.error());
  const auto operation = decide::Find(image, *id);
  if (!operation) return std::unexpected(operation.error());
  v1::GetOperationResponse response;
  *response.mutable_operation() = Describe(*operation);
  // Who only polls does not make the controller go through all partitions each time.
  const auto& paths = request.read_mask().paths();
  const bool only_polls = paths.size() == 1 && paths[0] == "operation";
  if (!operation->has_ended() && !only_polls) AddMoving(image, *operation, response);
  response.set_metadata_index(image.index.value());
  return response;
}

Answer<decide::Command> Cancel(const v1::CancelOperationRequest& request) {
  const auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  const auto id = OperationIn(request.name());
  if (!id) return std::unexpected(id.error());
  return decide::CancelOperation{*id, *request_id};
}

// 0 where it stays.
Answer<metadata::Pace> ChangeIn(const v1::UpdateOperationRequest& request) {
  const v1::Pace& asked = request.operation().pace();
  const auto pace = PaceIn(asked);
  if (!pace) return pace;
  if (request.update_mask().paths().empty())
    return metadata::Pace{asked.bytes_per_second(), asked.moves_per_node()};
  metadata::Pace change;
  for (const std::string& path : request.update_mask().paths()) {
    if (path == "pace") {
      change = *pace;
    } else if (path == "pace.bytes_per_second") {
      change.bytes_per_second = pace->bytes_per_second;
    } else if (path == "pace.moves_per_node") {
      change.moves_per_node = pace->moves_per_node;
    } else {
      return Refuse(ErrorCode::kInvalidRequest,
                    "update_mask names '" + Excerpt(path, 100) +
                        "'; only pace, pace.bytes_per_second and pace.moves_per_node can change");
    }
  }
  return change;
}

Answer<decide::Command> Update(const v1::UpdateOperationRequest& request) {
  const auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  const auto id = OperationIn(request.operation().name());
  if (!id) return std::unexpected(id.error());
  const auto change = ChangeIn(request);
  if (!change) return std::unexpected(change.error());
  return decide::PaceRebalance{*id, *change, *request_id};
}

}  // namespace

host::Methods OperationMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[admin::v1::Operations::kListOperations] = calls->Read(List);
  methods[admin::v1::Operations::kGetOperation] = calls->Read(Get);
  methods[admin::v1::Operations::kCancelOperation] =
      calls->Change<v1::CancelOperationResponse>(Cancel);
  methods[admin::v1::Operations::kUpdateOperation] =
      calls->Change<v1::UpdateOperationResponse>(Update);
  return methods;
}

}  // namespace weir::service
