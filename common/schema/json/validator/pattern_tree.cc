// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/validator/pattern_tree.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

namespace weir::schema::json {
namespace {

// It is PCRE2's limit, and bounds the stack.
constexpr int kGroupDepthMax = 250;

size_t EndOfRun(std::string_view text, size_t from, std::string_view members, size_t count_max) {
  return std::min({text.find_first_not_of(members, from), from + count_max, text.size()});
}

// `text` begins with a backslash, and has a letter after it.
size_t EscapeLength(std::string_view text) {
  const char letter = text[1];
  const bool has_argument = std::string_view("xpP").contains(letter);
  if (has_argument && text.substr(2).starts_with('{')) return text.find('}') + 1;
  if (letter == 'x') return EndOfRun(text, 2, "0123456789abcdefABCDEF", 2);
  if (letter == '0') return EndOfRun(text, 2, "01234567", 2);
  return has_argument ? 3 : 2;
}

// Of the class, the escape or the code point that `text` begins with.
size_t CharacterLength(std::string_view text) {
  if (text.size() > 1 && text.front() == '\\') return EscapeLength(text);
  size_t end = 1;
  if (text.front() == '[') {
    while (end < text.size() && text[end] != ']') end += text[end] == '\\' ? 2 : 1;
    return end + 1;
  }
  while (end < text.size() && (text[end] & 0xC0) == 0x80) ++end;
  return end;
}

class PatternTreeParser {
 public:
  explicit PatternTreeParser(std::string_view expression) : rest_(expression) {}

  std::optional<PatternTree> Parse() && {
    tree_.root = ParseAlternatives();
    if (has_failed_ || !rest_.empty()) return std::nullopt;
    return std::move(tree_);
  }

 private:
  using Kind = PatternNode::Kind;

  PatternNode ParseAlternatives() {
    PatternNode node{Kind::kAlternatives};
    do {
      node.children.push_back(ParseSequence());
    } while (!has_failed_ && Take("|"));
    return node;
  }

  PatternNode ParseSequence() {
    PatternNode node{Kind::kSequence};
    while (!has_failed_ && !rest_.empty() && rest_.front() != '|' && rest_.front() != ')') {
      if (Take("(?i)")) {
        ignores_case_ = true;
      } else {
        node.children.push_back(ParseQuantifier(ParseTerm()));
      }
    }
    return node;
  }

  PatternNode ParseTerm() {
    if (Take("^") || Take("\\A")) return {Kind::kTextStart};
    if (Take("$") || Take("\\z")) return {Kind::kTextEnd};
    if (Take("\\b")) return {Kind::kWordBoundary};
    if (Take("\\B")) return {Kind::kWordBoundary, true};
    if (Take("(?=")) return Around(ParseGroup(), {Kind::kLookahead});
    if (Take("(?!")) return Around(ParseGroup(), {Kind::kLookahead, true});
    if (Take("(?<=")) return Around(ParseGroup(), {Kind::kLookbehind});
    if (Take("(?<!")) return Around(ParseGroup(), {Kind::kLookbehind, true});
    if (Take("(?i:")) return ParseGroup(/*ignores_case=*/true);
    if (Take("(?:") || Take("(")) return ParseGroup();
    return ParseCharacter();
  }

  PatternNode ParseGroup(bool ignores_case = false) {
    has_failed_ |= ++depth_ > kGroupDepthMax;
    const bool outer = std::exchange(ignores_case_, ignores_case_ || ignores_case);
    PatternNode node = ParseAlternatives();
    has_failed_ |= !Take(")");
    ignores_case_ = outer;
    --depth_;
    return node;
  }

  PatternNode ParseCharacter() {
    const std::string_view text = rest_.substr(0, CharacterLength(rest_));
    rest_.remove_prefix(text.size());
    const bool is_backreference =
        text.size() == 2 && text[0] == '\\' && std::string_view("123456789g").contains(text[1]);
    // A quantifier here follows another one.
    has_failed_ |= text.empty() || is_backreference || std::string_view("*+?{").contains(text[0]);
    const auto [entry, is_new] = class_indexes_.emplace(
        (ignores_case_ ? "(?i)" : "") + std::string(text), tree_.classes.size());
    if (is_new) tree_.classes.push_back(entry->first);
    return {.kind = Kind::kCharacter, .character_class = entry->second};
  }

  PatternNode ParseQuantifier(PatternNode term) {
    PatternNode repetition{Kind::kRepetition};
    if (Take("+")) {
      repetition.count_min = 1;
    } else if (Take("?")) {
      repetition.count_max = 1;
    } else if (Take("{")) {
      repetition.count_min = TakeNumber().value_or(0);
      repetition.count_max = Take(",") ? TakeNumber().value_or(SIZE_MAX) : repetition.count_min;
      has_failed_ |= !Take("}");
    } else if (!Take("*")) {
      return term;
    }
    // A lazy quantifier matches the same texts.
    Take("?");
    return Around(std::move(term), std::move(repetition));
  }

  static PatternNode Around(PatternNode child, PatternNode parent) {
    parent.children.push_back(std::move(child));
    return parent;
  }

  std::optional<size_t> TakeNumber() {
    size_t number = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), number);
    if (error != std::errc()) return std::nullopt;
    rest_.remove_prefix(static_cast<size_t>(end - rest_.data()));
    return number;
  }

  bool Take(std::string_view prefix) {
    if (!rest_.starts_with(prefix)) return false;
    rest_.remove_prefix(prefix.size());
    return true;
  }

  std::string_view rest_;
  PatternTree tree_;
  std::map<std::string, uint32_t> class_indexes_;
  int depth_ = 0;
  bool ignores_case_ = false;
  bool has_failed_ = false;
};

}  // namespace

std::optional<PatternTree> ParsePatternTree(std::string_view expression) {
  return PatternTreeParser(expression).Parse();
}

}  // namespace weir::schema::json
