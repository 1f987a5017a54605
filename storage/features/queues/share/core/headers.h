// SPDX-License-Identifier: Apache-2.0
// The record headers that share groups read and write. All their values are text.
#pragma once

#include <string_view>

namespace weir::share {

// Milliseconds since the epoch, or an RFC 3339 time.
inline constexpr std::string_view kDeliverAtHeader = "weir-deliver-at";
// Milliseconds after the record's timestamp.
inline constexpr std::string_view kDelayHeader = "weir-delay-ms";

// Of a dead letter (KIP-1191).
inline constexpr std::string_view kDeadLetterPrefix = "__dlq.errors.";
inline constexpr std::string_view kDeadLetterTopicHeader = "__dlq.errors.topic";
inline constexpr std::string_view kDeadLetterPartitionHeader = "__dlq.errors.partition";
inline constexpr std::string_view kDeadLetterOffsetHeader = "__dlq.errors.offset";
inline constexpr std::string_view kDeadLetterGroupHeader = "__dlq.errors.group";
inline constexpr std::string_view kDeadLetterCountHeader = "__dlq.errors.delivery.count";
inline constexpr std::string_view kDeadLetterMessageHeader = "__dlq.errors.message";
// Weir's own. Says why the dead letter lacks the record's key, value and headers.
inline constexpr std::string_view kDeadLetterOmittedHeader = "__dlq.errors.omitted";

// Whether dead letters and redriven records keep a header of their original. Its delay is over, and
// would begin again at the copy's timestamp.
inline bool IsCopied(std::string_view header) {
  return !header.starts_with(kDeadLetterPrefix) && header != kDeliverAtHeader &&
         header != kDelayHeader;
}

}  // namespace weir::share
