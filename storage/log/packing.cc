// SPDX-License-Identifier: Apache-2.0
#include "storage/log/packing.h"

#include <limits>
#include <utility>

#include "storage/log/admission.h"

namespace weir::log {

bool IsToBePacked(const Bytes& batch, const AdmissionRules& rules) {
  if (!rules.compression) return false;
  auto header = records::ParseHeader(batch.view());
  // What is wrong with it is said by whoever admits it.
  return header && MustBeRepacked(*header, rules);
}

Answer<Bytes> Packed(Bytes batch, AdmissionRules rules, int32_t max_batch_bytes, WallTime now) {
  if (std::exchange(rules.stamps_append_time, false)) {
    // It is stamped when it is appended, whatever its records say.
    rules.timestamp_before_max_ms = std::numeric_limits<int64_t>::max();
    rules.timestamp_after_max_ms = std::numeric_limits<int64_t>::max();
  }
  // What its origin may not bring is refused when it is appended.
  auto admitted =
      AdmitFromProducer(std::move(batch), Origin::kKafkaClient, rules, max_batch_bytes, now);
  if (!admitted) return std::unexpected(admitted.error());
  return Join({std::move(admitted->front), std::move(admitted->rest)});
}

}  // namespace weir::log
