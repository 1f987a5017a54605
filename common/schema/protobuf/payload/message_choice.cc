// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/message_choice.h"

#include <algorithm>
#include <utility>

#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/payload/validator.h"
#include "common/schema/protobuf/payload/wire.h"

namespace weir::schema::protobuf {
namespace {

// It bounds the work for a record.
constexpr size_t kCandidatesMax = 16;

void AddCandidates(const NestedMessages& scope, size_t index,
                   std::vector<const MessageType*>& found) {
  const auto& messages = scope.without_map_entries;
  for (size_t i = std::min(index + 1, messages.size());
       i-- > 0 && found.size() <= kCandidatesMax;) {
    if (std::cmp_less(messages[i]->indexes.back(), index)) break;
    found.push_back(messages[i]);
  }
}

// An undeclared field rules nothing out, because a later version of the message may have it.
bool Contradicts(const MessageType& type, std::string_view payload) {
  if (!ValidateMessage(type, payload)) return true;
  while (!payload.empty()) {
    const uint32_t tag = TakeField(payload).tag;
    if (type.Find(NumberOf(tag)) != nullptr && type.FindByTag(tag) == nullptr) return true;
  }
  return false;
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
  if (found.size() > 1 && found.size() <= kCandidatesMax)
    std::erase_if(found, [&](const MessageType* each) { return Contradicts(*each, payload); });
  if (found.empty()) return Reject("", "it fits none of the messages that its indexes can mean");
  if (found.size() == 1) return found.front();
  return std::unexpected(Problem{
      .reason = "it may be " + Legible(found.back()->name) + " or " + Legible(found.front()->name) +
                ", because clients count the map fields beside them differently",
      .cure = "declare these messages before the map fields",
      .is_undecidable = true});
}

}  // namespace weir::schema::protobuf
