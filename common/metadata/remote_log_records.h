// SPDX-License-Identifier: Apache-2.0
// Remote logs and the bucket's claim as records of the metadata log, and back. Pure.
#pragma once

#include "common/metadata/remote_log.h"
#include "proto/metadata/records.pb.h"

namespace weir::metadata {

v1::Record ToRecord(const PartitionId& id, const RemoteLog& log);
PartitionId IdOf(const v1::RemoteLogRecord& record);
RemoteLog FromRecord(const v1::RemoteLogRecord& record);
bool IsWellFormed(const v1::RemoteLogRecord& record);

v1::Record ToRecord(const BucketClaim& claim);
BucketClaim FromRecord(const v1::BucketClaimRecord& record);
v1::Record ToRecord(const BackupHistory& history);
BackupHistory FromRecord(const v1::BackupHistoryRecord& record);
bool IsWellFormed(const v1::BackupHistoryRecord& record);
bool IsWellFormed(const v1::BucketClaimRecord& record);

// The invariant that `log` would break as the successor of `previous`, which is null for the first
// one. Null if it breaks none.
const char* BrokenInvariant(const RemoteLog* previous, const RemoteLog& log);

}  // namespace weir::metadata
