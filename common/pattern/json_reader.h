// SPDX-License-Identifier: Apache-2.0
// Reads JSON one token at a time, by the grammar of RFC 8259 and with no limit of its own: numbers
// stay text, a surrogate needs no partner, and a level of nesting takes one bit. It does not check
// that strings are UTF-8. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace weir::pattern {

class JsonReader {
 public:
  enum class Token : uint8_t {
    kObject,
    kArray,
    kClose,
    kName,
    kString,
    kNumber,
    kTrue,
    kFalse,
    kNull,
    // Nothing follows these two.
    kEnd,
    kError,
  };

  // `document` outlives it, and has no byte order mark.
  explicit JsonReader(std::string_view document) : document_(document) {}

  Token Next();
  // Reads the rest of the value that begins with `first`. False after a syntax error.
  bool SkipValue(Token first);

  // Of the last name, string, number, true, false or null: as written, but without quotes.
  std::string_view raw() const { return raw_; }
  // The same with its escapes replaced, in `buffer` if it has any. A lone surrogate becomes the
  // three bytes that UTF-8 would give its number, so it equals nothing but itself.
  std::string_view Text(std::string& buffer) const;
  // After kError, that of the first wrong byte.
  size_t offset() const { return at_; }

 private:
  enum class Expected : uint8_t { kValue, kFirstMember, kCommaOrClose, kNothing };

  Token ReadToken();
  Token ReadName();
  Token ReadValue();
  Token ReadWord(std::string_view word, Token token);
  bool ReadNumber();
  bool ReadString();
  bool SkipEscape();
  bool SkipDigits();
  void SkipSpace();
  bool Take(char wanted);

  std::string_view document_;
  size_t at_ = 0;
  std::string_view raw_;
  Expected expected_ = Expected::kValue;
  // For each open container, whether it is an object.
  std::vector<bool> open_;
};

}  // namespace weir::pattern
