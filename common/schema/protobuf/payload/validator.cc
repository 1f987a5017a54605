// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/validator.h"

#include <optional>
#include <utility>

#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/payload/message_choice.h"
#include "common/schema/protobuf/payload/message_view.h"

namespace weir::schema::protobuf {
namespace {

enum class Fault : uint8_t {
  kTag,
  kWireType,
  kVarint,
  kFixed,
  kLength,
  kPacked,
  kUtf8,
  kOpenGroup,
  kDepth,
};

constexpr uint32_t kNoEndTag = 0;
constinit const MessageType kUnknownGroup{};

std::string_view ReasonOf(Fault fault) {
  switch (fault) {
    case Fault::kTag:
      return "a tag is cut off, too long or has the field number 0";
    case Fault::kWireType:
      return "the tag has an invalid wire type, or ends a group that is not open";
    case Fault::kVarint:
      return "the varint is cut off or longer than 10 bytes";
    case Fault::kFixed:
      return "the fixed-size number is cut off";
    case Fault::kLength:
      return "the length is malformed or goes beyond the end of the message";
    case Fault::kPacked:
      return "the packed numbers do not fill their length";
    case Fault::kUtf8:
      return "the string is not valid UTF-8";
    case Fault::kOpenGroup:
      return "the group has no end tag";
    case Fault::kDepth:
      return "messages are nested too deeply";
  }
  std::unreachable();
}

bool IsPackedWell(WireType type, const char* at, const char* end) {
  if (type != WireType::kVarint) return ((end - at) & (FixedBytes(type) - 1)) == 0;
  for (uint64_t ignored = 0; at != nullptr && at != end;) at = ReadVarint(at, end, ignored);
  return at != nullptr;
}

// Its readers return the position after what they read, or null after a fault.
class WireValidator {
 public:
  explicit WireValidator(int depth_max) : depth_left_(depth_max) {}

  const char* ReadFields(const MessageType& type, const char* at, const char* end,
                         uint32_t end_tag);
  // Another occurrence of the same message may have the field.
  bool may_lack_required() const { return may_lack_required_; }
  Problem Describe(const MessageType& root, std::string_view payload, int depth_max) const;

 private:
  const char* ReadValue(const Field* field, uint32_t tag, const char* at, const char* end);
  const char* ReadDelimited(const Field* field, const char* at, const char* end);
  const char* ReadNested(const MessageType& type, const char* at, const char* end,
                         uint32_t end_tag);
  const char* Fail(Fault fault, const char* at);
  const char* Blame(const Field* field, uint32_t tag, std::string_view earlier_fields);

  int depth_left_;
  bool may_lack_required_ = false;
  Fault fault_ = Fault::kTag;
  const char* fault_at_ = nullptr;
  std::string path_;
};

[[gnu::always_inline]] inline const char* WireValidator::ReadNested(const MessageType& type,
                                                                    const char* at, const char* end,
                                                                    uint32_t end_tag) {
  if (--depth_left_ < 0) return Fail(Fault::kDepth, at);
  at = ReadFields(type, at, end, end_tag);
  ++depth_left_;
  return at;
}

[[gnu::always_inline]] inline const char* WireValidator::ReadDelimited(const Field* field,
                                                                       const char* at,
                                                                       const char* end) {
  uint64_t length = 0;
  const char* const begin = ReadLength(at, end, length);
  if (begin == nullptr) return Fail(Fault::kLength, at);
  end = begin + length;
  if (field == nullptr) return end;
  if (field->is_utf8_checked) return IsUtf8({begin, length}) ? end : Fail(Fault::kUtf8, begin);
  if (field->message != nullptr) return ReadNested(*field->message, begin, end, kNoEndTag);
  if (field->wire_type == WireType::kLength) return end;
  return IsPackedWell(field->wire_type, begin, end) ? end : Fail(Fault::kPacked, begin);
}

[[gnu::always_inline]] inline const char* WireValidator::ReadValue(const Field* field, uint32_t tag,
                                                                   const char* at,
                                                                   const char* end) {
  const WireType type = WireTypeOf(tag);
  if (type == WireType::kLength) return ReadDelimited(field, at, end);
  if (type == WireType::kVarint) {
    uint64_t bits = 0;
    const char* const next = ReadVarint(at, end, bits);
    if (next == nullptr) return Fail(Fault::kVarint, at);
    if (field != nullptr && field->is_required && !field->Admits(bits)) may_lack_required_ = true;
    return next;
  }
  if (type == WireType::kFixed32 || type == WireType::kFixed64) {
    const size_t bytes = FixedBytes(type);
    return static_cast<size_t>(end - at) >= bytes ? at + bytes : Fail(Fault::kFixed, at);
  }
  if (type != WireType::kStartGroup) return Fail(Fault::kWireType, at - 1);
  return ReadNested(field != nullptr ? *field->message : kUnknownGroup, at, end,
                    TagOf(NumberOf(tag), WireType::kEndGroup));
}

const char* WireValidator::ReadFields(const MessageType& type, const char* at, const char* end,
                                      uint32_t end_tag) {
  const char* const begin = at;
  uint64_t required_seen = 0;
  while (at != end || end_tag != kNoEndTag) {
    const char* const start = at;
    uint32_t tag = 0;
    at = ReadTag(at, end, tag);
    if (at == nullptr || NumberOf(tag) == 0) {
      return Fail(start == end ? Fault::kOpenGroup : Fault::kTag, start);
    }
    if (tag == end_tag) break;
    const Field* const field = type.FindByTag(tag);
    at = ReadValue(field, tag, at, end);
    if (at == nullptr) return Blame(field, tag, {begin, start});
    if (field != nullptr) required_seen |= field->required_bit;
  }
  if (required_seen != type.required_mask) may_lack_required_ = true;
  return at;
}

[[gnu::cold, gnu::noinline]] const char* WireValidator::Fail(Fault fault, const char* at) {
  fault_ = fault;
  fault_at_ = at;
  return nullptr;
}

[[gnu::cold, gnu::noinline]] const char* WireValidator::Blame(const Field* field, uint32_t tag,
                                                              std::string_view earlier_fields) {
  std::string step = field != nullptr ? field->name : "#" + std::to_string(NumberOf(tag));
  if (field != nullptr && field->is_repeated && !field->is_numeric()) {
    size_t index = 0;
    while (!earlier_fields.empty()) index += TakeField(earlier_fields).tag == tag ? 1 : 0;
    step += "[" + std::to_string(index) + "]";
  }
  path_.insert(0, "." + step);
  return nullptr;
}

Problem WireValidator::Describe(const MessageType& root, std::string_view payload,
                                int depth_max) const {
  Problem problem{ShortenedPath(std::string(root.short_name()) + path_),
                  std::string(ReasonOf(fault_))};
  if (fault_ == Fault::kDepth) {
    problem.reason += ": the limit is " + std::to_string(depth_max) + " levels";
    problem.is_over_limit = true;
    return problem;
  }
  problem.reason += " (at byte " + std::to_string(fault_at_ - payload.data()) + ")";
  problem.cure = fault_ == Fault::kUtf8 ? "write text as UTF-8, or declare the field as bytes"
                                        : "write the whole record as " + Legible(root.name);
  return problem;
}

// The path to a required field that is still missing when the occurrences are merged.
std::optional<std::string> FindMissingField(const MessageType& type, Occurrences parts) {
  const MessageView view(type, parts);
  for (const Field* field : type.required) {
    if (view.Of(*field).empty()) return "." + field->name;
  }
  for (Occurrences rest = view.all(); !rest.empty();) {
    const Occurrences values = TakeFirstField(rest);
    const Field& field = *values.front().field;
    if (field.message == nullptr) continue;
    for (size_t index = 0; index < (field.is_repeated ? values.size() : 1); ++index) {
      const std::optional<std::string> missing =
          FindMissingField(*field.message, field.is_repeated ? values.subspan(index, 1) : values);
      if (!missing) continue;
      const std::string subscript = field.is_repeated ? "[" + std::to_string(index) + "]" : "";
      return "." + field.name + subscript + *missing;
    }
  }
  return std::nullopt;
}

[[gnu::noinline]] Checked<void> CheckRequired(const MessageType& type, std::string_view payload) {
  const Occurrence whole = Occurrence::OfBytes(payload);
  const std::optional<std::string> missing = FindMissingField(type, {&whole, 1});
  if (!missing) return {};
  return Reject(ShortenedPath(std::string(type.short_name()) + *missing),
                "the required field is missing", "set it");
}

}  // namespace

Checked<void> ValidatePayload(const TypeTable& table, MessageIndexes indexes,
                              std::string_view payload) {
  const Checked<const MessageType*> type =
      indexes.size() < 2 ? table.Resolve(indexes) : ChooseMessage(table, indexes, payload);
  if (!type) return std::unexpected(type.error());
  return ValidateMessage(**type, payload);
}

Checked<void> ValidateMessage(const MessageType& type, std::string_view payload, int depth_max) {
  // An empty view may have no address, and null means a fault.
  if (payload.empty()) payload = "";
  WireValidator validator(depth_max);
  if (validator.ReadFields(type, payload.data(), payload.data() + payload.size(), kNoEndTag) ==
      nullptr) {
    return std::unexpected(validator.Describe(type, payload, depth_max));
  }
  return validator.may_lack_required() ? CheckRequired(type, payload) : Checked<void>();
}

std::string ShortenedPath(std::string_view path) {
  constexpr size_t kPartBytes = 100;
  if (path.size() <= 2 * kPartBytes) return std::string(path);
  std::string_view tail = path.substr(path.size() - kPartBytes);
  while (!tail.empty() && CharacterBytes(tail) == 0) tail.remove_prefix(1);
  return Legible(path, kPartBytes) + std::string(tail);
}

}  // namespace weir::schema::protobuf
