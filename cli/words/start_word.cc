// SPDX-License-Identifier: Apache-2.0
#include "cli/words/start_word.h"

#include <charconv>
#include <string>

namespace weir::cli {

Result<StartWord> ParseStart(std::string_view text) {
  using Start = client::ConsumerConfig::Start;
  if (text == "beginning") return StartWord{.from = Start::kEarliest};
  if (text == "end") return StartWord{.from = Start::kLatest};
  const bool is_from_end = text.starts_with('-');
  const std::string_view digits = text.substr(is_from_end ? 1 : 0);
  int64_t number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  const bool is_number = error == std::errc() && end == digits.data() + digits.size();
  if (!is_number || digits.starts_with('-')) {
    return Fail(Error::Kind::kInvalid,
                "'" + std::string(text) +
                    "' is no offset; write a number, -10 for the last 10, beginning or end");
  }
  if (!is_from_end) return StartWord{.from = Start::kOffset, .offset = Offset(number)};
  if (number == 0) return StartWord{.from = Start::kLatest};
  return StartWord{.from = Start::kOffset, .last = number};
}

}  // namespace weir::cli
