// SPDX-License-Identifier: Apache-2.0
// Names one delivery of a record to a gRPC client. It holds all that a leader needs to apply an
// acknowledgement, so any node can take it and none keeps a session. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/base/ids.h"

namespace weir::queues {

// One attempt to receive. It holds records like a member of the group. A record that is delivered
// again has another holder, so an old receipt cannot finish it.
using ReceiverId = Identity<struct ReceiverIdTag>;

struct Receipt {
  ReceiverId receiver;
  PartitionIndex partition;
  Offset offset;
  bool operator==(const Receipt&) const = default;
};

std::string FormatReceipt(const Receipt& receipt);
// Refuses with INVALID_REQUEST.
Answer<Receipt> ParseReceipt(std::string_view text);

// Longer than the id of any Kafka client's member, so that a receipt cannot name one.
std::string MemberIdOf(const ReceiverId& receiver);

}  // namespace weir::queues
