// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/validator/nfa_search.h"

#include <algorithm>
#include <bitset>
#include <cstdint>
#include <map>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "common/schema/json/validator/backtracker.h"
#include "common/schema/json/validator/pattern_tree.h"

namespace weir::schema::json {
namespace {

// With its repetitions written out. Each node becomes about one state of 24 bytes.
constexpr int64_t kNfaNodesMax = 200'000;
// A visit of a state takes far less time than a step of validation.
constexpr size_t kVisitsPerStep = 8;
constexpr size_t kVisitsPerPosition = 4;
constexpr size_t kClassCompilationSteps = 20;
// A lookaround that has taken this much for each byte of the text gets a table.
constexpr size_t kLookaroundVisitsPerByte = 64;
constexpr size_t kLookaroundTableBytesMax = 16 << 20;

// PCRE2 decides, so that both engines agree on properties and on case.
class CharacterClass {
 public:
  explicit CharacterClass(std::string expression) : pattern_{.expression = std::move(expression)} {}

  std::optional<bool> Contains(std::string_view character, StepBudget& budget) {
    const auto byte = static_cast<unsigned char>(character.front());
    const bool is_ascii = byte < is_known_.size();
    if (is_ascii && is_known_[byte]) return contains_[byte];
    if (!is_ascii && character == last_) return contains_last_;
    const std::optional<bool> contains = Search(character, budget);
    if (is_ascii) {
      is_known_[byte] = true;
      contains_[byte] = contains.value_or(false);
    } else {
      last_ = character;
      contains_last_ = contains.value_or(false);
    }
    return contains;
  }

 private:
  std::optional<bool> Search(std::string_view character, StepBudget& budget) {
    if (!compiled_) {
      budget.Spend(kClassCompilationSteps + (pattern_.expression.size() / 4));
      auto compiled = Backtracker::Compile(pattern_);
      if (!compiled) return std::nullopt;
      compiled_ = *std::move(compiled);
    }
    return compiled_->Search(character, budget);
  }

  TranslatedPattern pattern_;
  std::optional<Backtracker> compiled_;
  std::bitset<128> is_known_;
  std::bitset<128> contains_;
  std::string_view last_;
  bool contains_last_ = false;
};

class NfaSearch {
 public:
  NfaSearch(const PatternTree& tree, std::string_view text, StepBudget& budget)
      : root_(tree.root),
        text_(text),
        budget_(budget),
        classes_(tree.classes.begin(), tree.classes.end()),
        // The other half is left for an engine that does not write out repetitions.
        nodes_left_(std::min(kNfaNodesMax, budget.left() / 2)) {}

  std::optional<bool> Search() && {
    Program program = Compile(root_, /*is_backward=*/false);
    const bool matches = Run(program, 0, /*is_anchored=*/false, [](size_t) { return true; });
    return has_failed_ ? std::nullopt : std::optional(matches);
  }

 private:
  using Kind = PatternNode::Kind;
  using StateIndex = uint32_t;
  static constexpr StateIndex kAccept = UINT32_MAX;

  struct State {
    // A character or an assertion. Without one, the state leads to both successors.
    const PatternNode* node = nullptr;
    StateIndex next = kAccept;
    StateIndex other = kAccept;
    uint64_t visited_in = 0;
  };
  // Lookarounds nest as a tree, so no program runs within itself.
  struct Program {
    StateIndex start = kAccept;
    bool is_backward = false;
    std::vector<StateIndex> pending = {};
    // The states that wait for a character.
    std::vector<StateIndex> waiting = {};
  };
  struct Lookaround {
    std::optional<Program> program;
    size_t visits = 0;
    // Whether its body matches, by position. It is empty until it is worth a pass over the text.
    std::vector<bool> table;
  };

  Program Compile(const PatternNode& node, bool is_backward) {
    return {Build(node, kAccept, is_backward), is_backward};
  }

  // Returns the state from which `node` leads to `next`.
  StateIndex Build(const PatternNode& node, StateIndex next, bool is_backward) {
    has_failed_ |= --nodes_left_ < 0 || !budget_.Spend();
    if (has_failed_) return next;
    if (node.kind == Kind::kRepetition) return BuildRepetition(node, next, is_backward);
    if (node.kind == Kind::kSequence) {
      const size_t count = node.children.size();
      for (size_t i = 0; i < count; ++i)
        next = Build(node.children[is_backward ? i : count - 1 - i], next, is_backward);
      return next;
    }
    if (node.kind != Kind::kAlternatives) return Add({&node, next});
    StateIndex start = Build(node.children.front(), next, is_backward);
    for (const PatternNode& child : node.children | std::views::drop(1))
      start = Add({nullptr, Build(child, next, is_backward), start});
    return start;
  }

  StateIndex BuildRepetition(const PatternNode& node, StateIndex next, bool is_backward) {
    const PatternNode& body = node.children.front();
    StateIndex start = next;
    // The text is too short to exceed such a count.
    if (node.count_max - node.count_min >= text_.size()) {
      start = Add({.other = next});
      const StateIndex first = Build(body, start, is_backward);
      states_[start].next = first;
    } else {
      for (size_t i = node.count_min; i < node.count_max && !has_failed_; ++i)
        start = Add({nullptr, Build(body, start, is_backward), next});
    }
    for (size_t i = 0; i < node.count_min && !has_failed_; ++i)
      start = Build(body, start, is_backward);
    return start;
  }

  StateIndex Add(const State& state) {
    states_.push_back(state);
    return static_cast<StateIndex>(states_.size() - 1);
  }

  // Returns true once `stops_at` does, which gets each position at which a match ends. Unless it is
  // anchored, a match may begin at any position on its way.
  template <class StopsAt>
  bool Run(Program& program, size_t position, bool is_anchored, StopsAt stops_at) {
    program.pending.assign(1, program.start);
    while (!has_failed_) {
      if (FollowEmptyEdges(program, position) && stops_at(position)) return true;
      if (position == (program.is_backward ? 0 : text_.size())) break;
      if (is_anchored && program.waiting.empty()) break;
      const std::string_view character = CharacterAt(position, program.is_backward);
      position = program.is_backward ? position - character.size() : position + character.size();
      Consume(program, character);
      if (!is_anchored) program.pending.push_back(program.start);
    }
    return false;
  }

  // Turns the pending states into waiting ones. Returns whether a match ends here.
  bool FollowEmptyEdges(Program& program, size_t position) {
    const uint64_t round = ++round_;
    bool accepts = false;
    program.waiting.clear();
    while (!program.pending.empty() && !has_failed_) {
      const StateIndex index = program.pending.back();
      program.pending.pop_back();
      accepts |= index == kAccept;
      if (index == kAccept || std::exchange(states_[index].visited_in, round) == round) continue;
      ++visits_;
      // It is copied, because a lookaround may add states.
      const State state = states_[index];
      if (state.node == nullptr) {
        program.pending.push_back(state.next);
        program.pending.push_back(state.other);
      } else if (state.node->kind == Kind::kCharacter) {
        program.waiting.push_back(index);
      } else if (Holds(*state.node, position) != state.node->is_negated) {
        program.pending.push_back(state.next);
      }
    }
    visits_ += kVisitsPerPosition;
    const size_t steps = visits_ / kVisitsPerStep;
    has_failed_ |= !budget_.Spend(steps - std::exchange(spent_steps_, steps));
    return accepts;
  }

  void Consume(Program& program, std::string_view character) {
    for (const StateIndex index : program.waiting) {
      const State& state = states_[index];
      const auto contains = classes_[state.node->character_class].Contains(character, budget_);
      has_failed_ |= !contains;
      if (has_failed_) return;
      if (contains.value_or(false)) program.pending.push_back(state.next);
    }
  }

  bool Holds(const PatternNode& assertion, size_t position) {
    if (assertion.kind == Kind::kTextStart) return position == 0;
    if (assertion.kind == Kind::kTextEnd) return position == text_.size();
    if (assertion.kind != Kind::kWordBoundary) return LookAround(assertion, position);
    return (position > 0 && IsWordAt(position - 1)) != IsWordAt(position);
  }

  // Running the body at every position can take quadratic time. One pass in the opposite direction
  // finds all positions at which it matches.
  bool LookAround(const PatternNode& node, size_t position) {
    Lookaround& look = lookarounds_[&node];
    const PatternNode& body = node.children.front();
    const bool is_behind = node.kind == Kind::kLookbehind;
    // Finding it takes as long as a few visits.
    visits_ += kVisitsPerPosition;
    if (look.table.empty() && look.visits > kLookaroundVisitsPerByte * text_.size() &&
        table_bytes_ + (text_.size() / 8) <= kLookaroundTableBytesMax) {
      table_bytes_ += text_.size() / 8;
      look.table.resize(text_.size() + 1);
      Program opposite = Compile(body, !is_behind);
      Run(opposite, is_behind ? 0 : text_.size(), /*is_anchored=*/false, [&](size_t at) {
        look.table[at] = true;
        return false;
      });
    }
    if (!look.table.empty()) return look.table[position];
    if (!look.program) look.program = Compile(body, is_behind);
    const size_t before = visits_;
    const bool matches =
        Run(*look.program, position, /*is_anchored=*/true, [](size_t) { return true; });
    look.visits += visits_ - before;
    return matches;
  }

  std::string_view CharacterAt(size_t position, bool is_backward) const {
    const auto continues = [&](size_t at) { return (text_[at] & 0xC0) == 0x80; };
    size_t start = is_backward ? position - 1 : position;
    size_t end = start + 1;
    while (is_backward && start > 0 && continues(start)) --start;
    while (!is_backward && end < text_.size() && continues(end)) ++end;
    return text_.substr(start, end - start);
  }

  bool IsWordAt(size_t position) const {
    const char c = position < text_.size() ? text_[position] : ' ';
    return c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  const PatternNode& root_;
  const std::string_view text_;
  StepBudget& budget_;
  std::vector<CharacterClass> classes_;
  std::vector<State> states_;
  std::map<const PatternNode*, Lookaround> lookarounds_;
  int64_t nodes_left_;
  uint64_t round_ = 0;
  size_t visits_ = 0;
  size_t spent_steps_ = 0;
  size_t table_bytes_ = 0;
  bool has_failed_ = false;
};

}  // namespace

std::optional<bool> SearchWithNfa(const TranslatedPattern& pattern, std::string_view text,
                                  StepBudget& budget) {
  if (pattern.has_backreferences || !budget.Spend(pattern.expression.size() / 4))
    return std::nullopt;
  const std::optional<PatternTree> tree = ParsePatternTree(pattern.expression);
  return tree ? NfaSearch(*tree, text, budget).Search() : std::nullopt;
}

}  // namespace weir::schema::json
