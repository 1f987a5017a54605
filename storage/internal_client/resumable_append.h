// SPDX-License-Identifier: Apache-2.0
// Lets an internal writer, or its successor on another node, append records exactly once. The rule
// is that of routes (docs/design/routes.md), under an ordinary producer id that expires. The writer
// gives its records ascending positions, stores them with the id, and sends one batch at a time. A
// batch's producer epoch is the position at which it ends, so the target knows how far it has come.
#pragma once

#include <cstdint>

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/task.h"
#include "storage/internal_client/internal_client.h"

namespace weir::storage {

struct ResumableBatch {
  ProducerId producer;
  // The position of its first record, and one beyond its last.
  ProducerEpoch first;
  ProducerEpoch end;
  // It has no producer yet.
  Bytes bytes;
};

// The target has a batch that ends at or beyond this one.
inline bool IsSuperseded(ErrorCode code) {
  return code == ErrorCode::kInvalidProducerEpoch || code == ErrorCode::kOutOfOrderSequenceNumber;
}

// The target has only the first records of this batch, so the writer must send smaller ones. A
// batch of one record never gets this error.
inline bool IsPartlyStored(ErrorCode code) { return code == ErrorCode::kDuplicateSequenceNumber; }

// Succeeds once the records are committed, whoever has appended them.
host::Task<Answer<void>> AppendOnce(InternalClient client, PartitionId partition,
                                    ResumableBatch batch, Duration work_time = kLeaderTimeout);

}  // namespace weir::storage
