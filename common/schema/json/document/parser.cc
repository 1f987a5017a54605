// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/document/parser.h"

#include <algorithm>
#include <memory>
#include <vector>

#include "common/pattern/json_reader.h"
#include "common/schema/limits.h"
#include "common/text/utf8.h"

namespace weir::schema::json {
namespace {

using Token = pattern::JsonReader::Token;

std::string PlaceInText(std::string_view text, size_t offset) {
  const std::string_view before = text.substr(0, offset);
  const size_t line_start = before.rfind('\n') + 1;
  return "line " + std::to_string(std::ranges::count(before, '\n') + 1) + ", column " +
         std::to_string(before.size() - line_start + 1);
}

Checked<void> CheckSizeAndEncoding(std::string_view text) {
  if (text.size() > kDecodedBytesMax) {
    return OverLimit("", "JSON may have at most " + std::to_string(kDecodedBytesMax) + " bytes");
  }
  const size_t length = Utf8PrefixLength(text);
  if (length == text.size()) return {};
  return Reject(PlaceInText(text, length), "this is not valid JSON", "encode it as UTF-8");
}

std::unexpected<Problem> SyntaxError(std::string_view text, size_t offset) {
  return Reject(PlaceInText(text, offset), "this is not valid JSON",
                offset < text.size() ? "check the commas, brackets and double quotes"
                                     : "it ends too early, so close every quote and bracket");
}

bool HasLongExponent(std::string_view number) {
  if (number.size() <= kExponentDigitsMax) return false;
  const size_t digits = number.find_first_not_of("eE+-0", ExponentStart(number));
  return digits != std::string_view::npos && number.size() - digits > kExponentDigitsMax;
}

// Returns how many members are left at the front.
size_t SortAndDropDuplicates(std::span<Value> members) {
  std::ranges::sort(members, [](const Value& a, const Value& b) {
    const int order = a.name.compare(b.name);
    return order != 0 ? order < 0 : a.position < b.position;
  });
  size_t kept = 0;
  for (Value member : members) {
    if (kept > 0 && members[kept - 1].name == member.name) {
      member.position = members[--kept].position;
    }
    members[kept++] = member;
  }
  return kept;
}

// Values wait on a stack until their container closes, and then move to the arena side by side.
class TreeBuilder {
 public:
  TreeBuilder(std::string_view text, ParseOptions options, std::pmr::memory_resource& arena,
              std::pmr::memory_resource& scratch)
      : text_(text),
        options_(options),
        reader_(text),
        arena_(arena),
        waiting_(&scratch),
        open_(&scratch) {
    waiting_.reserve(128);
    open_.reserve(16);
  }

  Checked<Value> Build() {
    for (Token token = reader_.Next(); token != Token::kEnd; token = reader_.Next()) {
      if (token == Token::kError) return SyntaxError(text_, reader_.offset());
      if (options_.rejects_lone_surrogates && (token == Token::kName || token == Token::kString) &&
          !IsUtf8(reader_.Text(unescaped_))) {
        return Reject(PlaceInText(text_, reader_.offset()), "this string is not Unicode",
                      "save it as UTF-8");
      }
      if (token == Token::kName) {
        name_ = KeptText();
      } else if (token == Token::kClose) {
        if (!Close()) return Exceeds("an object", options_.members_max, "members");
      } else if (token == Token::kNumber && HasLongExponent(reader_.raw())) {
        return Exceeds("an exponent", kExponentDigitsMax, "digits");
      } else {
        Add(token);
        if (count_ > options_.values_max) return Exceeds("JSON", options_.values_max, "values");
        if (open_.size() > options_.depth_max) {
          return Exceeds("JSON", options_.depth_max, "levels of nesting");
        }
      }
    }
    return waiting_.front();
  }

 private:
  void Add(Token token) {
    Value& value = waiting_.emplace_back(ValueOf(token));
    value.name = name_;
    value.position = count_++;
    name_ = {};
    if (value.is_container()) open_.push_back(waiting_.size());
  }

  Value ValueOf(Token token) {
    using enum Value::Kind;
    if (token == Token::kString) return Value::String(KeptText());
    if (token == Token::kObject) return {.kind = kObject};
    if (token == Token::kArray) return {.kind = kArray};
    if (token == Token::kNull) return {.kind = kNull};
    if (token != Token::kNumber) return {.kind = token == Token::kTrue ? kTrue : kFalse};
    const std::string_view raw = reader_.raw();
    return {.data = raw.data(), .size = static_cast<uint32_t>(raw.size()), .kind = kNumber};
  }

  // False if it is an object with too many members.
  bool Close() {
    const size_t first = open_.back();
    open_.pop_back();
    Value& container = waiting_[first - 1];
    std::span<Value> children = std::span(waiting_).subspan(first);
    if (container.is_object() && !options_.keeps_members) {
      if (children.size() > options_.members_max) return false;
      children = children.first(SortAndDropDuplicates(children));
    }
    container.data = Kept<Value>(children);
    container.size = static_cast<uint32_t>(children.size());
    waiting_.resize(first);
    return true;
  }

  std::string_view KeptText() {
    const std::string_view text = reader_.Text(unescaped_);
    if (text.data() == reader_.raw().data()) return text;
    return {Kept<char>(text), text.size()};
  }

  template <class T>
  const T* Kept(std::span<const T> elements) {
    if (elements.empty()) return nullptr;
    T* copy = static_cast<T*>(arena_.allocate(elements.size_bytes(), alignof(T)));
    std::uninitialized_copy(elements.begin(), elements.end(), copy);
    return copy;
  }

  std::unexpected<Problem> Exceeds(const char* what, size_t limit, const char* unit) const {
    return OverLimit(PlaceInText(text_, reader_.offset()),
                     std::string(what) + " may have at most " + std::to_string(limit) + " " + unit);
  }

  const std::string_view text_;
  const ParseOptions options_;
  pattern::JsonReader reader_;
  std::pmr::memory_resource& arena_;
  std::pmr::vector<Value> waiting_;
  // For each open container, the index of its first child in `waiting_`.
  std::pmr::vector<size_t> open_;
  std::string_view name_;
  std::string unescaped_;
  uint32_t count_ = 0;
};

// `json` is valid.
std::string WithoutSpace(std::string_view json) {
  std::string compact;
  compact.reserve(json.size());
  size_t run_start = 0;
  bool is_in_string = false;
  for (size_t at = 0; at < json.size(); ++at) {
    if (json[at] == '\\') {
      ++at;
    } else if (json[at] == '"') {
      is_in_string = !is_in_string;
    } else if (!is_in_string && json[at] <= ' ') {
      compact.append(json, run_start, at - run_start);
      run_start = at + 1;
    }
  }
  compact.append(json, run_start);
  return compact;
}

}  // namespace

Checked<Value> ParseDocument(std::string_view text, ParseOptions options,
                             std::pmr::memory_resource& arena, std::pmr::memory_resource& scratch) {
  text = WithoutByteOrderMark(text);
  if (auto checked = CheckSizeAndEncoding(text); !checked) return std::unexpected(checked.error());
  return TreeBuilder(text, options, arena, scratch).Build();
}

Checked<std::string> Compact(std::string_view text) {
  text = WithoutByteOrderMark(text);
  if (auto checked = CheckSizeAndEncoding(text); !checked) return std::unexpected(checked.error());
  pattern::JsonReader reader(text);
  if (!reader.SkipValue(reader.Next()) || reader.Next() != Token::kEnd) {
    return SyntaxError(text, reader.offset());
  }
  return WithoutSpace(text);
}

}  // namespace weir::schema::json
