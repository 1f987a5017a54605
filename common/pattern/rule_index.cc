// SPDX-License-Identifier: Apache-2.0
#include "common/pattern/rule_index.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

namespace weir::pattern {
namespace {

// These keep the trie proportional to the patterns' size. A field that would exceed them is left
// out of the index, which only adds candidates.
constexpr size_t kProductMax = 16;
constexpr size_t kCombinationTermsMax = 8;

void SortDistinct(std::vector<uint32_t>& numbers) {
  std::ranges::sort(numbers);
  numbers.erase(std::ranges::unique(numbers).begin(), numbers.end());
}

}  // namespace

size_t RuleIndex::ScalarHash::operator()(const Scalar& scalar) const {
  const auto& [kind, number, text] = scalar;
  if (kind == JsonValue::Kind::kNumber) return std::hash<long double>()(number);
  return std::hash<std::string_view>()(text);
}

RuleIndex::RuleIndex(std::span<const Pattern> patterns) : paths_(1), trie_(1) {
  for (uint32_t rule = 0; rule < patterns.size(); ++rule) {
    for (const Combination& each : Reduce(patterns[rule], 0)) Insert(each, rule);
  }
}

uint32_t RuleIndex::AddPath(uint32_t parent, std::string_view name) {
  const auto next = static_cast<uint32_t>(paths_.size());
  const uint32_t path = paths_[parent].children.try_emplace(name, next).first->second;
  if (path == next) paths_.emplace_back();
  return path;
}

RuleIndex::Combinations RuleIndex::Reduce(const Pattern& pattern, uint32_t path) {
  std::vector<Combinations> factors;
  for (const Pattern::Leaf& leaf : pattern.leaves) factors.push_back(Reduce(leaf, path));
  for (const Pattern::Nested& nested : pattern.nested) {
    factors.push_back(Reduce(nested.pattern, AddPath(path, nested.name)));
  }
  if (!pattern.alternatives.empty()) factors.push_back(Reduce(pattern.alternatives, path));
  return Intersect(std::move(factors));
}

RuleIndex::Combinations RuleIndex::Reduce(const Pattern::Leaf& leaf, uint32_t parent) {
  if (leaf.accepts_absence || !leaf.values.has_only_literals()) return Combinations(1);
  const uint32_t path = AddPath(parent, leaf.name);
  Combinations combinations;
  for (const Literal& literal : leaf.values.literals) {
    const auto [entry, is_new] = paths_[path].terms.try_emplace(literal.scalar(), term_count_);
    if (is_new) ++term_count_;
    combinations.push_back({entry->second});
  }
  return combinations;
}

RuleIndex::Combinations RuleIndex::Reduce(const std::vector<Pattern>& alternatives, uint32_t path) {
  Combinations all;
  for (const Pattern& alternative : alternatives) {
    Combinations some = Reduce(alternative, path);
    if (some.front().empty()) return some;
    std::ranges::move(some, std::back_inserter(all));
  }
  return all;
}

RuleIndex::Combinations RuleIndex::Intersect(std::vector<Combinations> factors) {
  std::erase_if(factors, [](const Combinations& factor) { return factor.front().empty(); });
  // A long list of values is the most likely to tell rules apart, so it is never left out.
  std::ranges::sort(factors, std::greater(), [](const auto& each) { return each.size(); });
  if (factors.size() > kCombinationTermsMax) factors.resize(kCombinationTermsMax);
  Combinations product(1);
  for (const Combinations& factor : factors) {
    const bool multiplies = product.size() > 1 && factor.size() > 1;
    if (multiplies && product.size() * factor.size() > kProductMax) continue;
    Combinations next;
    for (const Combination& known : product) {
      for (const Combination& added : factor) {
        // The terms of short lists come first, where the combinations share their trie nodes.
        const size_t taken = std::min(added.size(), kCombinationTermsMax - known.size());
        Combination& both = next.emplace_back(added.end() - taken, added.end());
        both.insert(both.end(), known.begin(), known.end());
      }
    }
    product = std::move(next);
  }
  return product;
}

void RuleIndex::Insert(const Combination& combination, uint32_t rule) {
  uint32_t node = 0;
  for (const Term term : combination) {
    const auto next = static_cast<uint32_t>(trie_.size());
    node = trie_[node].children.try_emplace(term, next).first->second;
    if (node == next) trie_.emplace_back();
  }
  std::vector<uint32_t>& rules = trie_[node].rules;
  if (rules.empty() || rules.back() != rule) rules.push_back(rule);
}

void RuleIndex::FindCandidates(const JsonValue& event, std::vector<Term>& terms,
                               std::vector<uint32_t>& rules) const {
  terms.clear();
  CollectTerms(event, paths_.front(), terms);
  SortDistinct(terms);
  rules.clear();
  CollectRules(trie_.front(), terms, rules);
  SortDistinct(rules);
}

void RuleIndex::CollectTerms(const JsonValue& value, const Path& path,
                             std::vector<Term>& terms) const {
  if (value.kind == JsonValue::Kind::kArray) {
    for (const JsonValue& element : value) CollectTerms(element, path, terms);
  } else if (value.kind == JsonValue::Kind::kObject) {
    for (const JsonValue& member : value) {
      const auto child = path.children.find(member.name);
      if (child != path.children.end()) CollectTerms(member, paths_[child->second], terms);
    }
  } else if (const auto term = path.terms.find(ScalarOf(value)); term != path.terms.end()) {
    terms.push_back(term->second);
  }
}

void RuleIndex::CollectRules(const TrieNode& node, std::span<const Term> terms,
                             std::vector<uint32_t>& rules) const {
  rules.insert(rules.end(), node.rules.begin(), node.rules.end());
  if (node.children.size() < terms.size()) {
    for (const auto& [term, child] : node.children) {
      if (std::ranges::binary_search(terms, term)) CollectRules(trie_[child], terms, rules);
    }
    return;
  }
  for (const Term term : terms) {
    const auto child = node.children.find(term);
    if (child != node.children.end()) CollectRules(trie_[child->second], terms, rules);
  }
}

}  // namespace weir::pattern
