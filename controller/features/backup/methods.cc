// SPDX-License-Identifier: Apache-2.0
#include "controller/features/backup/methods.h"

#include <functional>

#include "common/metadata/remote_log_records.h"
#include "controller/features/backup/core/decisions.h"
#include "controller/service/submitting.h"
#include "proto/node/remote_logs.pb.h"

namespace weir::service {
namespace {

using node::v1::RegisterBackupRequest;
using node::v1::RegisterBackupResponse;
using node::v1::RestoreMetadataRequest;
using node::v1::RestoreMetadataResponse;

Answer<decide::Command> RegistrationIn(const RegisterBackupRequest& request) {
  return decide::RegisterBackup{request.token()};
}

// A retry after a lost response must not bring back a topic that has been deleted meanwhile.
std::optional<decide::RequestKey> TopicCreationIn(const RestoreMetadataRequest& request) {
  if (metadata::FromRecord(request.claim()).is_restoring || request.records().empty())
    return std::nullopt;
  const auto id = RequestId::FromBytes(request.records(0).topic().topic_id());
  if (!id) return std::nullopt;
  return decide::RequestKey(*id);
}

Answer<decide::Command> RestoreIn(const ControllerCore& core,
                                  const RestoreMetadataRequest& request) {
  if (!metadata::IsWellFormed(request.claim())) return RefuseMalformed();
  return decide::RestoreMetadata{.claim = metadata::FromRecord(request.claim()),
                                 .records = {request.records().begin(), request.records().end()},
                                 .restorers = RestorersOf(core.features),
                                 .seed = static_cast<uint64_t>(core.calls->image().index.value()),
                                 .request_id = TopicCreationIn(request)};
}

}  // namespace

host::Methods BackupMethods(const ControllerCore& core) {
  host::Methods methods;
  methods[node::v1::RemoteLogs::kRegisterBackup] =
      Submitting<RegisterBackupRequest, RegisterBackupResponse>(core.calls, RegistrationIn);
  methods[node::v1::RemoteLogs::kRestoreMetadata] =
      Submitting<RestoreMetadataRequest, RestoreMetadataResponse>(core.calls,
                                                                  std::bind_front(RestoreIn, core));
  return methods;
}

}  // namespace weir::service
