// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/compiler/lines.h"

#include <charconv>

#include "common/base/strings.h"

namespace weir::kafka::compiler {
namespace {

std::vector<std::string> WordsOf(std::string_view line) {
  std::vector<std::string> words;
  for (std::string_view word : SplitAt(line, ' ')) {
    if (!word.empty()) words.emplace_back(word);
  }
  return words;
}

}  // namespace

std::unexpected<Error> FailAt(std::string_view path, size_t line, std::string words) {
  return Fail(Error::Kind::kInvalid,
              std::string(path) + ":" + std::to_string(line) + ": " + std::move(words));
}

Result<std::vector<Line>> LinesOf(std::string_view path, std::string_view text) {
  std::vector<Line> lines;
  for (size_t number = 1; !text.empty(); ++number) {
    std::string_view line = TakeField(text, '\n');
    line = line.substr(0, line.find('#'));
    if (line.contains('\t')) return FailAt(path, number, "a tab; blanks alone indent and part");
    size_t indent = line.find_first_not_of(' ');
    if (indent == std::string_view::npos) continue;
    if (indent % 2 != 0)
      return FailAt(path, number, "two blanks are one level; here is an odd one");
    lines.push_back({number, indent / 2, WordsOf(line)});
  }
  return lines;
}

std::optional<int64_t> NumberOf(std::string_view word) {
  int base = 10;
  if (word.starts_with("0x")) {
    word.remove_prefix(2);
    base = 16;
  }
  int64_t value = 0;
  auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), value, base);
  if (error != std::errc() || end != word.data() + word.size()) return std::nullopt;
  return value;
}

std::optional<Versions> VersionsOf(std::string_view word) {
  bool is_open = word.ends_with('+');
  if (is_open) word.remove_suffix(1);
  size_t dash = is_open ? std::string_view::npos : word.find('-');
  auto first = NumberOf(word.substr(0, dash));
  auto last = dash == std::string_view::npos ? first : NumberOf(word.substr(dash + 1));
  if (is_open) last = Versions::kNewest;
  if (!first || !last || *first < 0 || *last < *first || *last > Versions::kNewest) {
    return std::nullopt;
  }
  return Versions{static_cast<int16_t>(*first), static_cast<int16_t>(*last)};
}

}  // namespace weir::kafka::compiler
