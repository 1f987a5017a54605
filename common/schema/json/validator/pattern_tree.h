// SPDX-License-Identifier: Apache-2.0
// The syntax tree of a translated pattern. It says which texts match, and nothing of captures or of
// greed. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::schema::json {

struct PatternNode {
  enum class Kind : uint8_t {
    kCharacter,
    kTextStart,
    kTextEnd,
    kWordBoundary,
    kSequence,
    kAlternatives,
    kRepetition,
    kLookahead,
    kLookbehind,
  };

  Kind kind = Kind::kSequence;
  // Of a word boundary or a lookaround.
  bool is_negated = false;
  // Of a character: its index in PatternTree::classes.
  uint32_t character_class = 0;
  // Of a repetition.
  size_t count_min = 0;
  size_t count_max = SIZE_MAX;
  // A repetition and a lookaround have one.
  std::vector<PatternNode> children = {};
};

struct PatternTree {
  PatternNode root;
  // Distinct expressions, each of which matches one character.
  std::vector<std::string> classes;
};

// `expression` is a TranslatedPattern's that PCRE2 or RE2 accepts. Returns nothing if it has a
// backreference or a possessive quantifier, or nests too deeply.
std::optional<PatternTree> ParsePatternTree(std::string_view expression);

}  // namespace weir::schema::json
