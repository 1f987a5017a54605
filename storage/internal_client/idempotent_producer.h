// SPDX-License-Identifier: Apache-2.0
// Gives each batch of an internal writer an identity, so that the writer can send it again after an
// error without a second copy. Each batch has an epoch of its own, which also fences the batch
// before it if that was given up. One strand, and one batch at a time.
#pragma once

#include <memory>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/internal_client/internal_client.h"

namespace weir::storage {

// `batch` as the first one of this producer epoch.
Bytes WithProducer(const Bytes& batch, ProducerId id, ProducerEpoch epoch);

// As the error of InternalClient::Produce for such a batch: another one of the same or a later
// epoch is committed.
inline bool IsSuperseded(ErrorCode code) {
  return code == ErrorCode::kInvalidProducerEpoch || code == ErrorCode::kOutOfOrderSequenceNumber;
}

class IdempotentProducer {
 public:
  // `batch` has no producer yet. The task may outlive this object.
  host::Task<Answer<Bytes>> Identify(InternalClient client, Bytes batch) const {
    return IdentifyAs(last_, std::move(client), std::move(batch));
  }

  // False if the leader would refuse the same bytes again, so the batch must be built anew.
  static bool IsWorthRepeating(ErrorCode code);

 private:
  struct Identity {
    ProducerId id = kNoProducer;
    ProducerEpoch epoch;
  };

  static host::Task<Answer<Bytes>> IdentifyAs(std::shared_ptr<Identity> last, InternalClient client,
                                              Bytes batch);

  std::shared_ptr<Identity> last_ = std::make_shared<Identity>();
};

}  // namespace weir::storage
