// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/receipt.h"

#include <cstdint>

#include "storage/features/queues/core/decimal.h"

namespace weir::queues {

std::string FormatReceipt(const Receipt& receipt) {
  return std::to_string(receipt.partition.value()) + "." + std::to_string(receipt.offset.value()) +
         "." + receipt.receiver.ToString();
}

Answer<Receipt> ParseReceipt(std::string_view text) {
  const size_t first = text.find('.');
  const size_t last = text.rfind('.');
  if (first != last) {
    const auto partition = ParseNonNegative<int32_t>(text.substr(0, first));
    const auto offset = ParseNonNegative<int64_t>(text.substr(first + 1, last - first - 1));
    const auto receiver = ReceiverId::Parse(text.substr(last + 1));
    if (partition && offset && receiver && Offset(*offset) < Offset::Max()) {
      return Receipt{*receiver, PartitionIndex(*partition), Offset(*offset)};
    }
  }
  return Refuse(ErrorCode::kInvalidRequest,
                "this is not a receipt: pass the `receipt` of a received record unchanged");
}

std::string MemberIdOf(const ReceiverId& receiver) {
  return "queues-api-receiver-" + receiver.ToString();
}

}  // namespace weir::queues
