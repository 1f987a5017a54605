// SPDX-License-Identifier: Apache-2.0
#include "controller/features/mirroring/methods.h"

#include <functional>
#include <utility>
#include <variant>

#include "common/metadata/records.h"
#include "controller/features/mirroring/core/decisions.h"
#include "proto/node/mirror_changes.pb.h"

namespace weir::service {
namespace {

using node::v1::ChangeMirrorRequest;
using node::v1::ChangeMirrorResponse;

ChangeMirrorResponse MirrorResponseOf(const decide::Outcome& outcome, int64_t index) {
  ChangeMirrorResponse response;
  response.set_metadata_index(index);
  const auto* synced = std::get_if<decide::MirrorSynced>(&outcome);
  if (synced == nullptr) return response;
  response.set_is_partial(synced->is_partial);
  for (const auto& [topic, message] : synced->omissions) {
    ChangeMirrorResponse::Omission& omission = *response.add_omissions();
    omission.set_topic(topic);
    omission.set_message(message);
  }
  return response;
}

// The fingerprint is that of the client's request, which AdminCalls::Change would not take.
Answer<decide::Command> MirrorCommandOf(const ChangeMirrorRequest& request, uint64_t seed) {
  if (!metadata::IsKnown(request)) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "the request has a change that this version does not know");
  }
  const auto id = RequestIdIn(request.request_id());
  if (!id) return std::unexpected(id.error());
  decide::Command command = decide::ChangeMirror{request, *id, request.validate_only(), seed};
  SetFingerprint(command, request.request_fingerprint());
  return command;
}

void SubmitMirrorChange(const AdminCalls* calls, host::Random* random,
                        const ChangeMirrorRequest& request,
                        edge::Respond<ChangeMirrorResponse> respond) {
  const Answer<decide::Command> command = MirrorCommandOf(request, random->Next());
  if (!command) return respond(edge::ToStatus(command.error()), {});
  if (request.change_case() == ChangeMirrorRequest::CHANGE_NOT_SET) {
    return respond(host::CallStatus::Ok(), MirrorResponseOf({}, calls->image().index.value()));
  }
  calls->Submit(*command, [calls, respond = std::move(respond)](MetadataDriver::Told told) mutable {
    if (!told.answer) return respond(calls->WhyNot(told.answer.error()), {});
    respond(host::CallStatus::Ok(), MirrorResponseOf(*told.answer, told.index));
  });
}

}  // namespace

host::Methods MirrorChangeMethods(const ControllerCore& core) {
  host::Methods methods;
  methods[node::v1::MirrorChanges::kChangeMirror] =
      core.calls->Ask<ChangeMirrorRequest, ChangeMirrorResponse>(
          std::bind_front(SubmitMirrorChange, core.calls, core.random));
  return methods;
}

}  // namespace weir::service
