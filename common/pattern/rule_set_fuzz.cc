// SPDX-License-Identifier: Apache-2.0
// Any bytes as a pattern, and as the value, key and header of a record.
#include <glog/logging.h>

#include <string>
#include <vector>

#include "common/pattern/event.h"
#include "common/pattern/pattern_parser.h"
#include "common/pattern/rule_set.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

// The pattern is the first line, and the record the rest.
void Feed(std::string_view input) {
  const std::vector<std::string> texts = {std::string(input.substr(0, input.find('\n')))};
  const std::string_view bytes = input.substr(texts.front().size());
  const records::Record record{.key = bytes, .value = bytes, .headers = {{"h", bytes}}};
  pattern::Event event;
  event.Assign(record, /*parses_value=*/true);
  const auto rules = pattern::RuleSet::Compile(texts);
  if (!rules) {
    CHECK(!rules.error().message.empty());
    return;
  }
  pattern::StepBudget budget;
  const bool matches = pattern::ParsePattern(texts.front())->Matches(event.root(), budget);
  if (budget.is_exhausted()) return;
  CHECK_EQ(pattern::Matcher(*rules).Evaluate(record).rules.size(), matches ? 1u : 0u);
}

}  // namespace

Target MakeTarget() {
  std::vector<std::string> seeds;
  for (const std::string pattern : {
           R"({"value":{"a":["x",1,null],"b":{"c":[true,2.5]}}})",
           R"({"value":{"$or":[{"a":[{"prefix":"x"}]},{"n":[{"numeric":[">",0,"<=",5]}]}]}})",
           R"({"value":{"a":[{"anything-but":{"suffix":["y"]}}],"z":[{"exists":false}]}})",
           R"({"value":{"ip":[{"cidr":"10.0.0.0/8"}],"a":[{"equals-ignore-case":"X"}]}})",
           R"({"key":[{"wildcard":"*a*\\**"}],"headers":{"h":[{"anything-but":["x"]}]}})",
       }) {
    seeds.push_back(pattern + "\n" + R"({"a":"x","b":[{"c":2.5},[{}]],"n":3,"ip":"10.1.2.3"})");
  }
  return {.seeds = std::move(seeds), .feed = Feed, .bytes_per_byte_max = 512};
}

}  // namespace weir::fuzz
