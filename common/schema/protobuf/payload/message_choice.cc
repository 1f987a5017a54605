// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/message_choice.h"

#include <algorithm>
#include <ranges>

#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/payload/message_view.h"
#include "common/schema/protobuf/payload/validator.h"

namespace weir::schema::protobuf {
namespace {

// It bounds the work for a record.
constexpr size_t kCandidatesMax = 16;

void AddCandidates(const NestedMessages& scope, size_t index,
                   std::vector<const MessageType*>& found) {
  const auto& messages = scope.without_map_entries;
  const size_t entries = scope.all.size() - messages.size();
  for (size_t i = index - std::min(index, entries);
       i <= index && i < messages.size() && found.size() <= kCandidatesMax; ++i)
    found.push_back(messages[i]);
}

}  // namespace

std::vector<const MessageType*> CandidateMessages(const TypeTable& table, MessageIndexes indexes) {
  std::vector<const MessageType*> found;
  if (indexes.size() < 2) return found;
  AddCandidates(table.top_level, indexes.front(), found);
  for (const int32_t index : indexes.subspan(1)) {
    for (const MessageType* outer : std::exchange(found, {}))
      AddCandidates(outer->nested, index, found);
  }
  return found;
}

Checked<const MessageType*> ChooseMessage(const TypeTable& table, MessageIndexes indexes,
                                          std::string_view payload) {
  std::vector<const MessageType*> found = CandidateMessages(table, indexes);
  if (found.empty()) return table.Resolve(indexes);
  const auto drop_unless_all = [&](auto is_misfit) {
    if (found.size() <= kCandidatesMax && !std::ranges::all_of(found, is_misfit))
      std::erase_if(found, is_misfit);
  };
  if (found.size() > 1)
    drop_unless_all([&](const MessageType* each) { return !ValidateMessage(*each, payload); });
  if (found.size() == 1 ||
      (found.size() <= kCandidatesMax && !ValidateMessage(*found.front(), payload)))
    return found.front();
  const Occurrence whole = Occurrence::OfBytes(payload);
  drop_unless_all([&](const MessageType* each) {
    return MessageView(*each, {&whole, 1}).unknown_number().has_value();
  });
  if (found.size() == 1) return found.front();
  return std::unexpected(
      Problem{.reason = "it may be " + Legible(found[0]->name) + " or " + Legible(found[1]->name) +
                        ", because clients count the map fields beside them differently",
              .cure = "declare these messages at the top level of the file",
              .is_undecidable = true});
}

}  // namespace weir::schema::protobuf
