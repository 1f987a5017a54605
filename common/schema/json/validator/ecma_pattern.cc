// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/validator/ecma_pattern.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/strings.h"
#include "common/schema/json/limits.h"

namespace weir::schema::json {
namespace {

// In RE2, \s has only ASCII, and the dot excludes only the line feed.
constexpr std::string_view kSpaceRanges =
    R"(\t-\r \xA0\x{1680}\x{2000}-\x{200A}\x{2028}\x{2029}\x{202F}\x{205F}\x{3000}\x{FEFF})";
constexpr std::string_view kNonSpaceRanges =
    R"(\x00-\x08\x0E-\x1F!-\x9F\xA1-\x{167F}\x{1681}-\x{1FFF}\x{200B}-\x{2027}\x{202A}-\x{202E})"
    R"(\x{2030}-\x{205E}\x{2060}-\x{2FFF}\x{3001}-\x{FEFE}\x{FF00}-\x{10FFFF})";
constexpr std::string_view kDot = R"([^\n\r\x{2028}\x{2029}])";

// RE2 knows the general categories only by their short names.
constexpr std::pair<std::string_view, std::string_view> kCategories[] = {
    {"Letter", "L"},
    {"Lowercase_Letter", "Ll"},
    {"Uppercase_Letter", "Lu"},
    {"Mark", "M"},
    {"Number", "N"},
    {"Decimal_Number", "Nd"},
    {"digit", "Nd"},
    {"Punctuation", "P"},
    {"punct", "P"},
    {"Symbol", "S"},
    {"Currency_Symbol", "Sc"},
    {"Separator", "Z"},
    {"Space_Separator", "Zs"},
    {"Control", "Cc"},
};

bool IsAsciiLetter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

bool StartsWithClassEscape(std::string_view text) {
  return text.size() >= 2 && text[0] == '\\' && std::string_view("dDsSwWpP").contains(text[1]);
}

bool StartsWithPosixClass(std::string_view text) {
  if (!text.starts_with("[:")) return false;
  const size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz", 2);
  return end != std::string_view::npos && end > 2 && text.substr(end).starts_with(":]");
}

std::optional<uint32_t> WholeNumber(std::string_view digits, int base) {
  uint32_t number = 0;
  const char* end = digits.data() + digits.size();
  const auto [stop, error] = std::from_chars(digits.data(), end, number, base);
  return error == std::errc() && stop == end ? std::optional(number) : std::nullopt;
}

class PatternTranslator {
 public:
  explicit PatternTranslator(std::string_view source) : rest_(source) {}

  TranslatedPattern Translate() && {
    while (!rest_.empty() && result_.obstacle.empty()) TranslateTerm();
    result_.needs_backtracking |= result_.has_backreferences || result_.width > kPatternWidthMax ||
                                  result_.property_count > kPatternPropertiesMax;
    return std::move(result_);
  }

 private:
  void TranslateTerm() {
    if (Take("(")) return OpenGroup();
    if (Take(")")) return CloseGroup();
    if (TranslateRepetition()) return;
    if (std::string_view("*+?").contains(rest_.front())) return CopyByte();
    last_width_ = 1;
    ++result_.width;
    if (Take("[")) return TranslateClass();
    if (Take("\\")) return TranslateEscape(/*is_in_class=*/false);
    if (Take(".")) return Emit(kDot);
    if (Take("{")) return Emit("\\{");
    CopyCharacter();
  }

  void OpenGroup() {
    group_starts_.push_back(result_.width++);
    for (const std::string_view lookaround : {"?=", "?!", "?<=", "?<!"}) {
      if (!Take(lookaround)) continue;
      result_.needs_backtracking = true;
      return Emit("(" + std::string(lookaround));
    }
    if (Take("?<") || Take("?P<")) {
      named_groups_[TakeUntil('>')] = group_count_ + 1;
      OpenCapture();
    } else if (Take("?:")) {
      Emit("(?:");
    } else if (!rest_.starts_with('?')) {
      OpenCapture();
    } else if (rest_.starts_with("?i)") || rest_.starts_with("?i:")) {
      Emit("(");
    } else {
      result_.obstacle = "this kind of group";
    }
  }

  // A quantifier here is an error, and must not become one of PCRE2's verbs or options.
  void OpenCapture() {
    ++group_count_;
    Emit(rest_.starts_with('*') || rest_.starts_with('?') ? "(?:" : "(");
  }

  void CloseGroup() {
    Emit(")");
    if (group_starts_.empty()) return;
    last_width_ = result_.width - group_starts_.back();
    group_starts_.pop_back();
  }

  // False unless {n}, {n,} or {n,m} follows. Any other brace stands for itself.
  bool TranslateRepetition() {
    if (!rest_.starts_with('{')) return false;
    const size_t end = rest_.find_first_not_of("0123456789,", 1);
    if (end == std::string_view::npos || rest_[end] != '}') return false;
    const std::string_view counts = rest_.substr(1, end - 1);
    if (counts.size() > 1 && counts.front() == ',') result_.obstacle = "a count without a minimum";
    if (counts.empty() || counts.front() == ',' || std::ranges::count(counts, ',') > 1) {
      return false;
    }
    const std::string_view largest = counts.ends_with(',') ? counts.substr(0, counts.size() - 1)
                                                           : counts.substr(counts.find(',') + 1);
    const int64_t times = std::max<int64_t>(WholeNumber(largest, 10).value_or(UINT32_MAX), 1);
    result_.width = std::min(result_.width + last_width_ * (times - 1), kPatternWidthMax + 1);
    result_.repetitions_min = std::max<size_t>(
        result_.repetitions_min, WholeNumber(counts.substr(0, counts.find(',')), 10).value_or(0));
    Emit(rest_.substr(0, end + 1));
    rest_.remove_prefix(end + 1);
    return true;
  }

  void TranslateClass() {
    const std::string_view members = rest_.substr(rest_.starts_with('^') ? 1 : 0);
    if (members.starts_with(']') && members.find(']', 1) < members.find('['))
      result_.obstacle = "an unescaped ] in a class";
    if (rest_.starts_with("\\uDC00") || rest_.starts_with("\\udc00"))
      result_.obstacle = "a class of UTF-16 surrogates";
    if (Take("]")) return Emit(R"([^\x00-\x{10FFFF}])");
    if (Take("^]")) return Emit(R"([\x00-\x{10FFFF}])");
    Emit(Take("^") ? "[^" : "[");
    while (!rest_.empty() && !rest_.starts_with(']')) {
      const bool is_set = StartsWithClassEscape(rest_);
      TranslateClassAtom();
      if (rest_.size() < 2 || rest_[1] == ']' || !Take("-")) continue;
      // Next to a set such as \w, a hyphen stands for itself.
      Emit(is_set || StartsWithClassEscape(rest_) ? "\\-" : "-");
      TranslateClassAtom();
    }
    if (Take("]")) Emit("]");
  }

  void TranslateClassAtom() {
    // ECMA-262 reads these as single characters, which their authors never mean.
    if (rest_.starts_with("&&[")) result_.obstacle = "Java's intersection of classes";
    if (StartsWithPosixClass(rest_)) result_.obstacle = "a POSIX class";
    if (Take("\\")) return TranslateEscape(/*is_in_class=*/true);
    if (rest_.starts_with('[') || rest_.starts_with('-')) Emit("\\");
    CopyCharacter();
  }

  void TranslateEscape(bool is_in_class) {
    if (rest_.empty()) return Emit("\\");
    const char letter = rest_.front();
    if (static_cast<unsigned char>(letter) >= 0x80) return CopyCharacter();
    rest_.remove_prefix(1);
    if (letter == 's' || letter == 'S') {
      const std::string ranges(letter == 's' ? kSpaceRanges : kNonSpaceRanges);
      Emit(is_in_class ? ranges : "[" + ranges + "]");
    } else if (is_in_class && (letter == 'W' || letter == 'D')) {
      // Beside a property in a negated class, PCRE2 10.42 gets these two wrong.
      Emit(letter == 'W' ? R"(\x00-/:-@\[-\^`{-\x{10FFFF})" : R"(\x00-/:-\x{10FFFF})");
    } else if (letter == 'p' || letter == 'P') {
      TranslateProperty(letter);
    } else if (letter == 'u') {
      TranslateUnicodeEscape();
    } else if (letter == 'c' && !rest_.empty() && IsAsciiLetter(rest_.front())) {
      EmitCodePoint(rest_.front() % 32);
      rest_.remove_prefix(1);
    } else if (letter == 'b' && is_in_class) {
      EmitCodePoint('\b');
    } else if (letter == 'v') {
      EmitCodePoint('\v');
    } else if (letter == 'k' && Take("<")) {
      result_.has_backreferences = true;
      Emit("\\g{" + std::to_string(named_groups_[TakeUntil('>')]) + "}");
    } else if (letter >= '1' && letter <= '9') {
      result_.has_backreferences = true;
      Emit(std::string{'\\', letter});
    } else if (letter == 'Z') {
      // It is not ECMA-262, but schemas written in Python end with it.
      Emit("\\z");
    } else if (letter == '0' || std::string_view("dDwWbBfnrtxAz").contains(letter)) {
      Emit(std::string{'\\', letter});
    } else if (IsAsciiLetter(letter)) {
      result_.obstacle = std::string("the escape \\") + letter;
    } else {
      EmitCodePoint(letter);
    }
  }

  void TranslateProperty(char letter) {
    ++result_.property_count;
    Emit(std::string{'\\', letter});
    if (!Take("{")) return;
    std::string_view name = TakeUntil('}');
    for (const std::string_view prefix : {"General_Category=", "gc="}) {
      if (name.starts_with(prefix)) name.remove_prefix(prefix.size());
    }
    for (const auto& [long_name, short_name] : kCategories) {
      if (name == long_name) name = short_name;
    }
    // Only PCRE2 knows a property with a value, such as Script=Han.
    result_.needs_backtracking |= name.contains('=');
    Emit("{" + std::string(name) + "}");
  }

  void TranslateUnicodeEscape() {
    std::optional<uint32_t> code = Take("{") ? WholeNumber(TakeUntil('}'), 16) : TakeCodeUnit();
    if (!code) {
      result_.obstacle = "\\u without four hexadecimal digits";
      return;
    }
    const std::string_view after_first = rest_;
    const uint32_t second = Take("\\u") ? TakeCodeUnit().value_or(0) : 0;
    if (*code >> 10 == 0xD800 >> 10 && second >> 10 == 0xDC00 >> 10) {
      code = 0x10000 + ((*code & 0x3FF) << 10) + (second & 0x3FF);
    } else {
      rest_ = after_first;
    }
    EmitCodePoint(*code);
  }

  std::optional<uint32_t> TakeCodeUnit() {
    if (rest_.size() < 4) return std::nullopt;
    const std::optional<uint32_t> unit = WholeNumber(rest_.substr(0, 4), 16);
    if (unit) rest_.remove_prefix(4);
    return unit;
  }

  bool Take(std::string_view prefix) {
    if (!rest_.starts_with(prefix)) return false;
    rest_.remove_prefix(prefix.size());
    return true;
  }

  std::string_view TakeUntil(char end) { return TakeField(rest_, end); }

  void CopyByte() {
    result_.expression += rest_.front();
    rest_.remove_prefix(1);
  }

  void CopyCharacter() {
    CopyByte();
    while (!rest_.empty() && (rest_.front() & 0xC0) == 0x80) CopyByte();
  }

  void EmitCodePoint(uint32_t code) {
    char digits[8];
    Emit("\\x{" + std::string(digits, std::to_chars(digits, std::end(digits), code, 16).ptr) + "}");
  }

  void Emit(std::string_view text) { result_.expression += text; }

  std::string_view rest_;
  TranslatedPattern result_;
  // The width before each open group.
  std::vector<int64_t> group_starts_;
  // Of what a repetition would repeat.
  int64_t last_width_ = 0;
  int group_count_ = 0;
  std::map<std::string_view, int> named_groups_;
};

}  // namespace

TranslatedPattern TranslateEcmaPattern(std::string_view source) {
  if (source.size() > kPatternBytesMax) return {.obstacle = "a pattern this large"};
  return PatternTranslator(source).Translate();
}

}  // namespace weir::schema::json
