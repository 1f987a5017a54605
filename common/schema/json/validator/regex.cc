// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/validator/regex.h"

#include <re2/re2.h>

#include <utility>

#include "common/schema/json/validator/nfa_search.h"

namespace weir::schema::json {
namespace {

constexpr int64_t kAllowanceBytes = 2 << 20;
// Ordinary patterns take up to three steps for a character.
constexpr int64_t kBacktrackingStepsBase = 500;
constexpr int64_t kBacktrackingStepsPerByte = 24;

// What RE2 keeps outside its allowance: itself, and the parsed expression.
size_t ParsedBytes(const TranslatedPattern& pattern) {
  return (4 << 10) + 64 * pattern.expression.size() + (40 << 10) * pattern.property_count;
}

std::unique_ptr<const RE2> CompileLinear(const TranslatedPattern& pattern) {
  RE2::Options options(RE2::Quiet);
  options.set_never_capture(true);
  options.set_max_mem(kAllowanceBytes);
  return std::make_unique<const RE2>(pattern.expression, options);
}

// What another dialect may accept is no error.
std::string SyntaxErrorOf(const RE2& program) {
  const std::string& culprit = program.error_arg();
  switch (program.error_code()) {
    case RE2::ErrorMissingBracket:
      return "a [ is not closed";
    case RE2::ErrorMissingParen:
    case RE2::ErrorUnexpectedParen:
      return "its parentheses do not match";
    case RE2::ErrorTrailingBackslash:
      return "it ends with a backslash";
    case RE2::ErrorRepeatArgument:
      return "a quantifier has nothing to repeat";
    case RE2::ErrorBadCharRange:
      if (culprit.starts_with("\\p") || culprit.starts_with("\\P")) return "";
      return "a range of characters is out of order";
    default:
      return "";
  }
}

}  // namespace

Regex::Regex(std::string_view source)
    : source_(source),
      pattern_(TranslateEcmaPattern(source)),
      memory_bytes_(pattern_.expression.capacity()) {
  if (!pattern_.obstacle.empty()) {
    obstacle_ = "Weir does not support " + pattern_.obstacle;
    return;
  }
  auto compiled = Backtracker::Compile(pattern_);
  if (compiled) {
    memory_bytes_ += compiled->memory_bytes();
    backtracker_ = *std::move(compiled);
    return;
  }
  if (!pattern_.needs_backtracking) {
    memory_bytes_ += ParsedBytes(pattern_);
    if (memory_bytes_ > kPatternMemoryBytesMax) return;
    program_ = CompileLinear(pattern_);
    if (program_->ok() || program_->error_code() == RE2::ErrorPatternTooLarge)
      memory_bytes_ += kAllowanceBytes;
    if (program_->ok()) return;
    syntax_error_ = SyntaxErrorOf(*std::exchange(program_, nullptr));
  }
  obstacle_ = compiled.error();
}

Regex::~Regex() = default;

std::optional<bool> Regex::Search(std::string_view text, StepBudget& budget) const {
  if (program_) {
    const size_t steps = (1 + text.size()) * (1 + pattern_.width / 8);
    // RE2 cannot be stopped, so it is charged for its worst case.
    if (std::cmp_greater(steps, budget.left())) return SearchWithNfa(pattern_, text, budget);
    budget.Spend(steps);
    return program_->Match({text.data(), text.size()}, 0, text.size(), RE2::UNANCHORED, nullptr, 0);
  }
  if (!backtracker_) return std::nullopt;
  if (!pattern_.has_backreferences) {
    const int64_t steps = kBacktrackingStepsBase + (kBacktrackingStepsPerByte * std::ssize(text));
    StepBudget trial(steps);
    std::optional<bool> matches = backtracker_->Search(text, trial);
    if (!budget.Spend(steps - trial.left())) return std::nullopt;
    if (!matches) matches = SearchWithNfa(pattern_, text, budget);
    if (matches) return matches;
  }
  return backtracker_->Search(text, budget);
}

}  // namespace weir::schema::json
