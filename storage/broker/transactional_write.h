// SPDX-License-Identifier: Apache-2.0
// A producer's wish to write into a partition as a part of its transaction.
#pragma once

#include <functional>
#include <string>

#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/records/marker.h"

namespace weir::broker {

struct TransactionalWrite {
  std::string transactional_id;
  records::ProducerLife producer;
  // Protocol 2: the partition becomes a part of the transaction by this. Else it must be one.
  bool enlists = false;
};

// `write` hears whether it may, now or later, in the order of asking; and writes at once.
using AdmitTransactional =
    std::function<void(const PartitionId&, TransactionalWrite, Callback<void(Answer<void>)> write)>;

}  // namespace weir::broker
