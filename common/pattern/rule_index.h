// SPDX-License-Identifier: Apache-2.0
// Narrows many patterns down to those whose exact values an event has. Pure, and immutable.
//
// A term is an exact value at a path. Each pattern is reduced to the combinations of terms of which
// a matching event must have one, and these form a trie. A lookup follows only the event's own
// terms, so its cost depends on the event and not on the number of patterns.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/pattern/pattern.h"

namespace weir::pattern {

class RuleIndex {
 public:
  using Term = uint32_t;

  // Borrows the patterns' strings.
  explicit RuleIndex(std::span<const Pattern> patterns);

  // Sets `rules` to the positions, ascending, of all patterns that match and of some that do not.
  // `terms` is a buffer to reuse.
  void FindCandidates(const JsonValue& event, std::vector<Term>& terms,
                      std::vector<uint32_t>& rules) const;

 private:
  using Combination = std::vector<Term>;
  // A single empty combination means that any event may match.
  using Combinations = std::vector<Combination>;

  struct ScalarHash {
    size_t operator()(const Scalar& scalar) const;
  };
  // The hash maps are never iterated, so their order has no effect.
  struct Path {
    std::unordered_map<std::string_view, uint32_t> children;
    std::unordered_map<Scalar, Term, ScalarHash> terms;
  };
  struct TrieNode {
    std::map<Term, uint32_t> children;
    std::vector<uint32_t> rules;
  };

  uint32_t AddPath(uint32_t parent, std::string_view name);
  Combinations Reduce(const Pattern& pattern, uint32_t path);
  Combinations Reduce(const Pattern::Leaf& leaf, uint32_t parent);
  Combinations Reduce(const std::vector<Pattern>& alternatives, uint32_t path);
  static Combinations Intersect(std::vector<Combinations> factors);
  void Insert(const Combination& combination, uint32_t rule);

  void CollectTerms(const JsonValue& value, const Path& path, std::vector<Term>& terms) const;
  void CollectRules(const TrieNode& node, std::span<const Term> terms,
                    std::vector<uint32_t>& rules) const;

  // The first of each is its root.
  std::vector<Path> paths_;
  std::vector<TrieNode> trie_;
  Term term_count_ = 0;
};

}  // namespace weir::pattern
