// SPDX-License-Identifier: Apache-2.0
// weir.node.v1.ShareState, for the share groups that this node coordinates.
#include <functional>
#include <optional>
#include <utility>

#include "proto/node/share_state.pb.h"
#include "storage/coordinator/share_summary.h"
#include "storage/grpc/coordination_service.h"

namespace weir::grpc_edge {
namespace {

PartitionId SharePartitionOf(const node::v1::ShareWriter& writer) {
  return partition::IdOf(writer.partition()).value_or(PartitionId());
}

coordinator::share::Writer ShareWriterOf(const node::v1::ShareWriter& writer) {
  return {LeaderEpoch(writer.partition().leader_epoch()), writer.load_number()};
}

void LoadShareState(coordinator::Desk* desk, const host::Caller&,
                    const node::v1::LoadShareStateRequest& request,
                    edge::Respond<node::v1::LoadShareStateResponse> respond) {
  const coordinator::share::LoadState load{.partition = SharePartitionOf(request.writer()),
                                           .writer = ShareWriterOf(request.writer()),
                                           .creates_group = request.creates_group(),
                                           .first_page = request.first_page()};
  auto done = [respond =
                   std::move(respond)](Answer<coordinator::share::LoadedState> state) mutable {
    if (!state) return respond(edge::ToStatus(state.error()), {});
    node::v1::LoadShareStateResponse response;
    if (state->progress)
      coordinator::PutShareProgress(*state->progress, response.mutable_summary());
    for (auto& [index, records] : state->pages) {
      node::v1::SharePage* page = response.add_pages();
      page->set_index(index);
      page->set_records(std::move(records));
    }
    response.set_next_page(state->next_page);
    response.set_begins_topic(state->begins_topic);
    respond(host::CallStatus::Ok(), std::move(response));
  };
  desk->Ask(request.writer().group_id(), load, std::move(done));
}

void WriteShareState(coordinator::Desk* desk, const host::Caller&,
                     node::v1::WriteShareStateRequest request,
                     edge::Respond<node::v1::WriteShareStateResponse> respond) {
  coordinator::share::WriteState write{.partition = SharePartitionOf(request.writer()),
                                       .writer = ShareWriterOf(request.writer()),
                                       .sequence = request.sequence()};
  if (request.has_summary()) write.progress = coordinator::ShareProgressOf(request.summary());
  for (node::v1::SharePage& page : *request.mutable_pages()) {
    write.pages.push_back({page.index(), std::move(*page.mutable_records())});
  }
  for (const auto& [index, start] : request.other_starts()) {
    write.other_starts.emplace(PartitionIndex(index), Offset(start));
  }
  desk->Ask(request.writer().group_id(), std::move(write),
            [respond = std::move(respond)](const Answer<coordinator::Done>& written) mutable {
              respond(written ? host::CallStatus::Ok() : edge::ToStatus(written.error()), {});
            });
}

}  // namespace

host::Methods ShareStateMethods(Coordination with) {
  host::Methods methods;
  methods[node::v1::ShareState::kLoadShareState] =
      edge::Unary<node::v1::LoadShareStateRequest, node::v1::LoadShareStateResponse>(
          std::bind_front(LoadShareState, with.desk));
  methods[node::v1::ShareState::kWriteShareState] =
      edge::Unary<node::v1::WriteShareStateRequest, node::v1::WriteShareStateResponse>(
          std::bind_front(WriteShareState, with.desk));
  return methods;
}

}  // namespace weir::grpc_edge
