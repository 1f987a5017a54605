// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/core/record_filter.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

// A path, an operand and a value, under every part and comparison that the first two bytes choose.
void FeedFilter(std::string_view input) {
  using admin::v1::RecordCondition;
  const std::vector<std::string> parts = Unframed(input);
  if (parts.size() < 4 || parts[0].size() < 2) return;
  admin::v1::SearchRecordsRequest request;
  RecordCondition& condition = *request.add_conditions();
  condition.set_part(static_cast<RecordCondition::Part>(parts[0][0] & 7));
  condition.set_comparison(static_cast<RecordCondition::Comparison>(parts[0][1] & 15));
  condition.set_ignore_case(parts[0].size() > 2);
  condition.set_path(parts[1]);
  condition.set_operand(parts[2]);
  if (const auto filter = search::RecordFilter::Compile(request)) {
    filter->Matches({.key = parts[3], .value = parts[3], .headers = {{parts[1], parts[3]}}});
  }
}

}  // namespace

Target MakeTarget() {
  const std::string value = R"({"a":[{"b.c":-1.50e3},[null,true],"x"],"id":9007199254740993})";
  return {.seeds = {Framed({"\4\1", R"($.a[*]["b.c"])", "-1500", value}),
                    Framed({"\4\5", "id", "9007199254740992", value}),
                    Framed({"\4\10", "a[1][0]", "", value}),
                    Framed({"\2\7i", "", R"(^\{"[a-z]+":.*(\d{3}|x)\}$)", value}),
                    Framed({"\3\3", "trace", "1e9", "0017.5"})},
          .feed = FeedFilter,
          .bytes_max = 16 << 20,
          .inputs = 5'000};
}

}  // namespace weir::fuzz
