// SPDX-License-Identifier: Apache-2.0
#include "common/pattern/rule_set.h"

#include <algorithm>
#include <utility>

#include "common/pattern/event.h"
#include "common/pattern/pattern_parser.h"
#include "common/pattern/rule_index.h"

namespace weir::pattern {

struct RuleSet::Compiled {
  explicit Compiled(std::vector<Pattern> parsed)
      : patterns(std::move(parsed)),
        index(patterns),
        reads_value(std::ranges::any_of(
            patterns, [](const Pattern& each) { return each.Mentions(kValueField); })) {}

  const std::vector<Pattern> patterns;
  const RuleIndex index;
  const bool reads_value;
};

std::expected<RuleSet, PatternError> RuleSet::Compile(std::span<const std::string> patterns) {
  std::vector<Pattern> parsed;
  auto fail = [&](std::string message) {
    return std::unexpected(PatternError{parsed.size(), std::move(message)});
  };
  size_t bytes = 0;
  for (const std::string& text : patterns) {
    bytes += text.size();
    if (parsed.size() == kRulesMax || bytes > kPatternBytesMax) {
      return fail("a route can have at most " + std::to_string(kRulesMax) + " rules with " +
                  std::to_string(kPatternBytesMax >> 10) +
                  " KiB of patterns; split it into several routes");
    }
    auto pattern = ParsePattern(text);
    if (!pattern) return fail(std::move(pattern.error()));
    parsed.push_back(*std::move(pattern));
  }
  return RuleSet(std::make_shared<const Compiled>(std::move(parsed)));
}

bool RuleSet::reads_value() const { return compiled_->reads_value; }

struct Matcher::Buffers {
  Event event;
  std::vector<RuleIndex::Term> terms;
};

Matcher::Matcher(RuleSet rules) : rules_(std::move(rules)), buffers_(std::make_unique<Buffers>()) {}
Matcher::~Matcher() = default;

const Match& Matcher::Evaluate(const records::Record& record) {
  const RuleSet::Compiled& compiled = *rules_.compiled_;
  match_.is_invalid = !buffers_->event.Assign(record, compiled.reads_value);
  const JsonValue& event = buffers_->event.root();
  compiled.index.FindCandidates(event, buffers_->terms, match_.rules);
  StepBudget budget;
  std::erase_if(match_.rules,
                [&](uint32_t rule) { return !compiled.patterns[rule].Matches(event, budget); });
  if (budget.is_exhausted()) match_ = {.is_invalid = true};
  return match_;
}

}  // namespace weir::pattern
