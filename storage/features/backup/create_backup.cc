// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/create_backup.h"

#include <chrono>
#include <optional>
#include <utility>

#include "common/base/concat.h"
#include "common/metadata/tiering.h"
#include "proto/node/node_backups.pb.h"
#include "storage/coordinator/peers.h"
#include "storage/features/tiering/maintenance/core/schedule.h"
#include "storage/internal_client/lookups.h"

namespace weir::tier {
namespace {

using admin::v1::CreateBackupRequest;
using admin::v1::CreateBackupResponse;

// A backup may follow one that is running, and each waits a tenth of the loss window for uploads.
Duration BackupTimeoutOf(const metadata::Image& image) {
  return (metadata::LossWindowOf(image) / 5) + std::chrono::minutes(5);
}

std::unexpected<Refusal> NoActiveBucket() {
  return Refuse(ErrorCode::kOperationNotAttempted,
                "no active node has a bucket: start the storage nodes with --bucket");
}

}  // namespace

host::Task<Answer<CreateBackupResponse>> ForwardCreateBackup(const storage::ShardCore* core,
                                                             CreateBackupRequest request) {
  CO_RETURN_IF_ERROR(storage::CheckHasMetadata(core->image()));
  const std::optional<NodeId> node = MaintenanceNode(core->image());
  if (!node) co_return NoActiveBucket();
  auto response = co_await core->peers->Ask(*node, node::v1::NodeBackups::kCreateBackup,
                                            std::move(request), BackupTimeoutOf(core->image()));
  if (!response) {
    response.error().message =
        Concat("node ", *node, " cannot take a backup: ", response.error().message);
  }
  co_return response;
}

host::Task<Answer<CreateBackupResponse>> CreateBackup(const ShardTier* tier,
                                                      CreateBackupRequest request) {
  Maintenance* maintenance = tier->maintenance();
  if (maintenance == nullptr) co_return NoActiveBucket();
  if (const Result<void> responsible = maintenance->CheckResponsible(); !responsible) {
    const bool may_retry = responsible.error().kind == Error::Kind::kUnavailable;
    co_return Refuse(may_retry ? ErrorCode::kBrokerNotAvailable : ErrorCode::kOperationNotAttempted,
                     responsible.error().message);
  }
  CreateBackupResponse response;
  if (request.validate_only()) co_return response;
  const auto written = co_await host::Await<Result<WrittenBackup>>(
      [&](auto done) { maintenance->BackUpNow(std::move(done)); });
  if (!written) co_return Refuse(ErrorCode::kUnknownServerError, written.error().message);
  response.set_backup(TextOf(written->name));
  response.set_backed_up_at_ms(written->name.taken_at.ms);
  response.mutable_incomplete_topics()->Add(written->incomplete_topics.begin(),
                                            written->incomplete_topics.end());
  co_return response;
}

}  // namespace weir::tier
