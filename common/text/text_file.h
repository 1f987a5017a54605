// SPDX-License-Identifier: Apache-2.0
// Turns the bytes of a text file into UTF-8, with ICU. A byte-order mark names the file's encoding,
// and a file without one is UTF-8. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <streambuf>
#include <string>
#include <string_view>

#include "common/base/error.h"

struct UConverter;

namespace weir {

// The text has no byte-order mark and no NUL, and its lines end with \n. An error names the line.
Result<std::string> DecodeText(std::string bytes);

// The name of the encoding of a file that begins with `start`, such as "UTF-8" or "UTF-16LE".
std::string_view EncodingOf(std::string_view start);

// Reads `start` and then `rest` as UTF-8, with their byte-order mark and line endings. It waits for
// `rest` only when it has no character to give, and ends before the first malformed one.
class Utf8Buffer final : public std::streambuf {
 public:
  // `rest` outlives this.
  Utf8Buffer(std::string start, std::streambuf& rest);

  bool is_malformed() const { return is_malformed_; }

 private:
  static constexpr size_t kPieceBytes = 4096;

  int_type underflow() override;
  std::streamsize showmanyc() override;
  std::string_view TakePiece();

  std::string bytes_;
  size_t taken_ = 0;
  std::streambuf& rest_;
  std::unique_ptr<UConverter, void (*)(UConverter*)> converter_;
  std::array<char, 2 * kPieceBytes> text_{};
  bool is_malformed_ = false;
};

}  // namespace weir
