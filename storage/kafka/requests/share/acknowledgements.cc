// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/share/acknowledgements.h"

#include <algorithm>
#include <string>
#include <utility>

#include "storage/kafka/requests/each_asked.h"

namespace weir::kafka {
namespace {

Answer<share::AckType> AckTypeOf(int8_t number, bool may_renew) {
  if (number < 0 || number > std::to_underlying(share::AckType::kRenew)) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "acknowledge type " + std::to_string(number) +
                      " is unknown: use 0 (gap), 1 (accept), 2 (release), 3 (reject) or 4 (renew)");
  }
  const auto type = static_cast<share::AckType>(number);
  if (type == share::AckType::kRenew && !may_renew) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "acknowledge type 4 (renew) needs version 2 of the request, with is_renew_ack");
  }
  return type;
}

// The range has not been validated yet.
int64_t UnlockedBy(const share::AckRange& range) {
  const auto renewed = std::ranges::count(range.types, share::AckType::kRenew);
  if (range.types.size() != 1) return std::ssize(range.types) - renewed;
  if (renewed > 0 || range.first < Offset(0) || range.last < range.first) return 0;
  return std::min(range.last.value() - range.first.value(), Offset::Max().value() - 1) + 1;
}

}  // namespace

void Acknowledgements::Append(Offset first, Offset last, std::span<const int8_t> types,
                              Ranges& ranges) const {
  if (!ranges) return;
  share::AckRange range{.first = first, .last = last, .types = {}};
  range.types.reserve(types.size());
  for (const int8_t number : types) {
    const Answer<share::AckType> type = AckTypeOf(number, may_renew_);
    if (!type) {
      ranges = std::unexpected(type.error());
      return;
    }
    range.types.push_back(*type);
  }
  ranges->push_back(std::move(range));
}

size_t Acknowledgements::bytes() const {
  constexpr size_t kPartitionBytes = 256;
  size_t bytes = partitions_.size() * kPartitionBytes;
  for (const auto& [id, ranges] : partitions_) {
    if (!ranges) continue;
    for (const share::AckRange& range : *ranges) bytes += sizeof(range) + range.types.size();
  }
  return bytes;
}

void Acknowledgements::Apply(share::SharePartitions& partitions, ShareSessions::Session& session,
                             ReadablePartitions& readable, Callback<void(Results)> done) && {
  Results results;
  std::vector<PartitionId> sent;
  for (const auto& [id, ranges] : partitions_) {
    Answer<void>& result = results[id] = readable.Check(id);
    if (result && !ranges) result = std::unexpected(ranges.error());
    if (!result || ranges->empty()) continue;
    sent.push_back(id);
    for (const share::AckRange& range : *ranges) session.held.OnAcknowledged(UnlockedBy(range));
  }
  // Gather starts all of them before it returns.
  auto send = [&](size_t place, Callback<void(Answer<void>)> applied) {
    partitions.Acknowledge(session.holder, sent[place], std::move(*partitions_.at(sent[place])),
                           std::move(applied));
  };
  auto merge = [sent, results = std::move(results),
                done = std::move(done)](std::vector<Answer<void>> applied) mutable {
    for (size_t i = 0; i < sent.size(); ++i) results[sent[i]] = std::move(applied[i]);
    done(std::move(results));
  };
  Gather<Answer<void>>(sent.size(), send, std::move(merge));
}

}  // namespace weir::kafka
