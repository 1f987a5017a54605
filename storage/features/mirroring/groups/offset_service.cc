// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/groups/offset_service.h"

#include <string>
#include <utility>
#include <vector>

#include "common/edge/serve.h"
#include "storage/features/mirroring/groups/core/offset_requests.h"

namespace weir::mirror {
namespace {

using CopyVerdicts = Answer<coordinator::group::Verdicts>;

template <class Command>
host::Task<CopyVerdicts> AskCoordinator(coordinator::Desk* coordinators, std::string group,
                                        coordinator::MirroredOffsets copy) {
  co_return co_await host::Await<CopyVerdicts>(
      [&](auto done) { coordinators->Ask(group, Command{std::move(copy)}, std::move(done)); });
}

host::Task<Answer<node::v1::CopyOffsetsResponse>> ServeCopyOffsets(
    coordinator::Desk* coordinators, node::v1::CopyOffsetsRequest request) {
  std::vector<host::Task<CopyVerdicts>> decisions;
  for (const auto& group : request.groups()) {
    const auto ask = group.is_share_group() ? &AskCoordinator<coordinator::share::CopyOffsets>
                                            : &AskCoordinator<coordinator::group::CopyOffsets>;
    decisions.push_back(ask(coordinators, group.group_id(), UnpackOffsets(request, group)));
  }
  const std::vector<CopyVerdicts> decided = co_await host::All(std::move(decisions));
  node::v1::CopyOffsetsResponse response;
  for (const CopyVerdicts& verdicts : decided) *response.add_groups() = CopyResultOf(verdicts);
  co_return response;
}

}  // namespace

host::Methods MirrorOffsetMethods(coordinator::Desk* coordinators) {
  return {edge::Serve(node::v1::MirrorOffsets::kCopyOffsets, coordinators, &ServeCopyOffsets)};
}

}  // namespace weir::mirror
