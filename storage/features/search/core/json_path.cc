// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/core/json_path.h"

#include <charconv>
#include <optional>
#include <span>
#include <utility>

#include "common/pattern/json_reader.h"
#include "common/text/utf8.h"

namespace weir::search {
namespace {

// `text` follows an opening bracket.
std::optional<JsonPath::Step> TakeSubscript(std::string_view& text) {
  const bool is_quoted = text.starts_with('"') || text.starts_with('\'');
  const std::string closing = is_quoted ? std::string{text.front(), ']'} : "]";
  if (is_quoted) text.remove_prefix(1);
  const size_t end = text.find(closing);
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view inside = text.substr(0, end);
  text.remove_prefix(end + closing.size());
  if (is_quoted) return std::string(inside);
  if (inside == "*") return JsonPath::AnyElement();
  size_t index = 0;
  const auto [stop, error] = std::from_chars(inside.begin(), inside.end(), index);
  if (error != std::errc() || stop != inside.end()) return std::nullopt;
  return index;
}

std::optional<JsonPath::Step> TakeStep(std::string_view& text, bool is_first) {
  const char lead = text.front();
  if (lead == '[' || lead == '.') text.remove_prefix(1);
  if (lead == '[') return TakeSubscript(text);
  const std::string_view name = text.substr(0, text.find_first_of(".["));
  text.remove_prefix(name.size());
  if (name.empty() || (lead != '.' && !is_first)) return std::nullopt;
  return std::string(name);
}

class FieldFinder {
 public:
  FieldFinder(std::string_view document, const JsonPath::Test& test)
      : reader_(JsonDocumentIn(document)), test_(test) {}

  bool Find(std::span<const JsonPath::Step> steps) {
    for (Token token = reader_.Next(); token != Token::kEnd && token != Token::kError;
         token = reader_.Next()) {
      if (token == Token::kClose) {
        open_.pop_back();
        continue;
      }
      const bool is_on_path = open_.empty() || Enters(steps[open_.size() - 1], token);
      if (token == Token::kName) token = reader_.Next();
      if (is_on_path && open_.size() == steps.size() && Passes(token)) return true;
      if (is_on_path && open_.size() < steps.size() && IsContainer(token)) {
        open_.push_back(0);
      } else {
        reader_.SkipValue(token);
      }
    }
    return false;
  }

 private:
  using Token = pattern::JsonReader::Token;

  static bool IsContainer(Token token) { return token == Token::kObject || token == Token::kArray; }

  // `token` is the name of a member, or begins an element.
  bool Enters(const JsonPath::Step& step, Token token) {
    if (token == Token::kName) {
      const auto* name = std::get_if<std::string>(&step);
      return name != nullptr && *name == reader_.Text(buffer_);
    }
    const size_t index = open_.back()++;
    const auto* wanted = std::get_if<size_t>(&step);
    return wanted ? *wanted == index : std::holds_alternative<JsonPath::AnyElement>(step);
  }

  bool Passes(Token token) {
    using enum JsonField::Kind;
    if (token == Token::kError) return false;
    if (IsContainer(token)) return test_({kContainer, {}});
    return test_({token == Token::kNumber ? kNumber : kText, reader_.Text(buffer_)});
  }

  pattern::JsonReader reader_;
  const JsonPath::Test& test_;
  // For each open container along the path, the index of its next element.
  std::vector<size_t> open_;
  std::string buffer_;
};

}  // namespace

std::string_view JsonDocumentIn(std::string_view value) {
  constexpr size_t kFramingBytes = 5;
  if (value.size() > kFramingBytes && value.front() == '\0') value.remove_prefix(kFramingBytes);
  return WithoutByteOrderMark(value);
}

bool AnyEscapedString(std::string_view value, const std::function<bool(std::string_view)>& test) {
  using Token = pattern::JsonReader::Token;
  if (!value.contains('\\')) return false;
  pattern::JsonReader reader(JsonDocumentIn(value));
  std::string buffer;
  for (Token token = reader.Next(); token != Token::kEnd && token != Token::kError;
       token = reader.Next()) {
    const bool is_text = token == Token::kName || token == Token::kString;
    if (is_text && reader.raw().contains('\\') && test(reader.Text(buffer))) return true;
  }
  return false;
}

Answer<JsonPath> JsonPath::Parse(std::string_view text) {
  JsonPath path;
  if (text == "$" || text.starts_with("$.") || text.starts_with("$[")) text.remove_prefix(1);
  while (!text.empty()) {
    auto step = TakeStep(text, path.steps_.empty());
    if (!step) {
      return Refuse(ErrorCode::kInvalidRequest,
                    "the JSON path is not valid; write it like customer.id, items[0].sku, "
                    "items[*].sku or labels[\"app.name\"]");
    }
    path.steps_.push_back(std::move(*step));
  }
  return path;
}

bool JsonPath::AnyField(std::string_view document, const Test& test) const {
  return FieldFinder(document, test).Find(steps_);
}

}  // namespace weir::search
