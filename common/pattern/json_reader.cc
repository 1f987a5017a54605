// SPDX-License-Identifier: Apache-2.0
#include "common/pattern/json_reader.h"

#include <charconv>
#include <optional>

#include "common/text/utf8.h"

namespace weir::pattern {
namespace {

using Token = JsonReader::Token;

constexpr std::string_view kEscapeLetters = "\"\\/bfnrt";
constexpr std::string_view kEscapedBytes = "\"\\/\b\f\n\r\t";
constexpr size_t kUnicodeEscapeBytes = 6;

// Of the \uXXXX at the start of `text`.
std::optional<uint32_t> CodeUnitAt(std::string_view text) {
  if (text.size() < kUnicodeEscapeBytes || !text.starts_with("\\u")) return std::nullopt;
  const char* end = text.data() + kUnicodeEscapeBytes;
  uint32_t unit = 0;
  if (std::from_chars(text.data() + 2, end, unit, 16).ptr != end) return std::nullopt;
  return unit;
}

// `text` starts with a valid escape. Returns how many of its bytes were used.
size_t AppendEscaped(std::string_view text, std::string& out) {
  const std::optional<uint32_t> first = CodeUnitAt(text);
  if (!first) {
    out.push_back(kEscapedBytes[kEscapeLetters.find(text[1])]);
    return 2;
  }
  const uint32_t second = CodeUnitAt(text.substr(kUnicodeEscapeBytes)).value_or(0);
  const bool is_pair = (*first & 0xFC00) == 0xD800 && (second & 0xFC00) == 0xDC00;
  AppendUtf8(is_pair ? 0x10000 + ((*first & 0x3FF) << 10) + (second & 0x3FF) : *first, out);
  return is_pair ? 2 * kUnicodeEscapeBytes : kUnicodeEscapeBytes;
}

}  // namespace

Token JsonReader::Next() {
  if (expected_ == Expected::kNothing) return Token::kError;
  const Token token = ReadToken();
  if (token == Token::kError) {
    expected_ = Expected::kNothing;
  } else if (token == Token::kName) {
    expected_ = Expected::kValue;
  } else if (token == Token::kObject || token == Token::kArray) {
    open_.push_back(token == Token::kObject);
    expected_ = Expected::kFirstMember;
  } else {
    if (token == Token::kClose) open_.pop_back();
    expected_ = Expected::kCommaOrClose;
  }
  return token;
}

bool JsonReader::SkipValue(Token first) {
  if (first != Token::kObject && first != Token::kArray) return first != Token::kError;
  for (const size_t depth = open_.size(); open_.size() >= depth;) {
    if (Next() == Token::kError) return false;
  }
  return true;
}

std::string_view JsonReader::Text(std::string& buffer) const {
  if (!raw_.contains('\\')) return raw_;
  buffer.clear();
  std::string_view rest = raw_;
  for (size_t escape = rest.find('\\'); escape != std::string_view::npos;
       escape = rest.find('\\')) {
    buffer.append(rest.substr(0, escape));
    rest.remove_prefix(escape + AppendEscaped(rest.substr(escape), buffer));
  }
  return buffer.append(rest);
}

Token JsonReader::ReadToken() {
  SkipSpace();
  if (expected_ == Expected::kValue) return ReadValue();
  if (open_.empty()) return at_ == document_.size() ? Token::kEnd : Token::kError;
  const bool is_in_object = open_.back();
  if (Take(is_in_object ? '}' : ']')) return Token::kClose;
  if (expected_ == Expected::kCommaOrClose && !Take(',')) return Token::kError;
  SkipSpace();
  return is_in_object ? ReadName() : ReadValue();
}

Token JsonReader::ReadName() {
  if (!Take('"') || !ReadString()) return Token::kError;
  SkipSpace();
  return Take(':') ? Token::kName : Token::kError;
}

Token JsonReader::ReadValue() {
  if (Take('{')) return Token::kObject;
  if (Take('[')) return Token::kArray;
  if (Take('"')) return ReadString() ? Token::kString : Token::kError;
  const std::string_view rest = document_.substr(at_);
  if (rest.starts_with('t')) return ReadWord("true", Token::kTrue);
  if (rest.starts_with('f')) return ReadWord("false", Token::kFalse);
  if (rest.starts_with('n')) return ReadWord("null", Token::kNull);
  return ReadNumber() ? Token::kNumber : Token::kError;
}

Token JsonReader::ReadWord(std::string_view word, Token token) {
  for (const char letter : word) {
    if (!Take(letter)) return Token::kError;
  }
  raw_ = word;
  return token;
}

bool JsonReader::ReadNumber() {
  const size_t start = at_;
  Take('-');
  if (!Take('0') && !SkipDigits()) return false;
  if (Take('.') && !SkipDigits()) return false;
  if (Take('e') || Take('E')) {
    if (!Take('+')) Take('-');
    if (!SkipDigits()) return false;
  }
  raw_ = document_.substr(start, at_ - start);
  return true;
}

bool JsonReader::ReadString() {
  const size_t start = at_;
  while (at_ < document_.size() && document_[at_] != '"') {
    if (static_cast<unsigned char>(document_[at_]) < ' ') return false;
    if (document_[at_] != '\\') {
      ++at_;
    } else if (!SkipEscape()) {
      return false;
    }
  }
  raw_ = document_.substr(start, at_ - start);
  return Take('"');
}

bool JsonReader::SkipEscape() {
  if (CodeUnitAt(document_.substr(at_))) {
    at_ += kUnicodeEscapeBytes;
    return true;
  }
  ++at_;
  if (at_ == document_.size() || !kEscapeLetters.contains(document_[at_])) return false;
  ++at_;
  return true;
}

bool JsonReader::SkipDigits() {
  const size_t start = at_;
  while (at_ < document_.size() && document_[at_] >= '0' && document_[at_] <= '9') ++at_;
  return at_ > start;
}

void JsonReader::SkipSpace() {
  while (Take(' ') || Take('\n') || Take('\t') || Take('\r')) continue;
}

bool JsonReader::Take(char wanted) {
  if (at_ == document_.size() || document_[at_] != wanted) return false;
  ++at_;
  return true;
}

}  // namespace weir::pattern
