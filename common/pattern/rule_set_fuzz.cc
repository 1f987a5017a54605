// SPDX-License-Identifier: Apache-2.0
// Any bytes as a pattern, and as the value, key and header of a record.
#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <vector>

#include "common/pattern/event.h"
#include "common/pattern/ordered_match.h"
#include "common/pattern/pattern_parser.h"
#include "common/pattern/rule_set.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

void CheckParsersAgree(std::string_view text) {
  pattern::JsonParser parser;
  std::vector<pattern::JsonValue> common;
  std::vector<pattern::JsonValue> any;
  if (!parser.ParseCommon(text, common)) return;
  CHECK(parser.ParseAny(text, nullptr, any) == pattern::JsonParser::Outcome::kParsed);
  CHECK(std::ranges::equal(common, any, [](const auto& a, const auto& b) {
    return ScalarOf(a) == ScalarOf(b) && a.name == b.name && a.descendants == b.descendants;
  }));
}

// The pattern is the first line, and the record the rest.
void Feed(std::string_view input) {
  const std::vector<std::string> texts = {std::string(input.substr(0, input.find('\n')))};
  const std::string_view bytes = input.substr(texts.front().size());
  const records::Record record{.key = bytes, .value = bytes, .headers = {{"h", bytes}}};
  CheckParsersAgree(bytes);
  pattern::Event event;
  if (event.Assign(record, {}) == pattern::JsonParser::Outcome::kTooLarge) return;
  const auto rules = pattern::RuleSet::Compile(texts);
  if (!rules) {
    CHECK(!rules.error().message.empty());
    return;
  }
  pattern::StepBudget budget;
  const bool matches =
      pattern::MatchesInOrder(*pattern::ParsePattern(texts.front()), event.root(), budget);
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
  seeds.emplace_back(
      R"({"value.a.b":[1e999,"\ud83d"]})"
      "\n"
      R"({"a.b":"\ud83d\ude00\u00e9\n","a":{"c":[-0,1.5e300,18446744073709551615]}})");
  return {.seeds = std::move(seeds), .feed = Feed, .bytes_per_byte_max = 512};
}

}  // namespace weir::fuzz
