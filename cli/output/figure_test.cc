// SPDX-License-Identifier: Apache-2.0
#include "cli/output/figure.h"

#include <gtest/gtest.h>

#include <sstream>
#include <string_view>

#include "cli/output/listing.h"

namespace weir::cli {
namespace {

Json Marked(std::string_view kind) {
  admin::v1::Caveat caveat;
  caveat.set_kind(std::string(kind));
  caveat.set_reason("It has a cause.");
  if (kind == api::kStale) caveat.set_age_ms(12'000);
  return FigureWith(300, {caveat});
}

TEST(Figure, ShowsPeopleAMarkAndEachReasonOnce) {
  Listing listing({"lag"});
  listing.Add({FigureWith(300, {})});
  for (const std::string_view kind :
       {api::kUnknown, api::kUpperBound, api::kPartial, api::kStale, api::kImpossible}) {
    listing.Add({Marked(kind)});
  }
  std::ostringstream out;
  listing.PrintText(out);
  EXPECT_EQ(out.str(),
            "LAG\n300\nunknown\n<=300\n>=300\n300(stale)\n300(impossible)\n"
            "Note on lag: It has a cause.\n"
            "Note on lag: It has a cause. The figure is 12 s old.\n");
}

TEST(Figure, GivesProgramsAPlainValueBesideTheCaveats) {
  Listing listing({"lag", "depth"});
  listing.Add({Marked(api::kUpperBound), Marked(api::kUnknown)});
  EXPECT_EQ(listing.ToJson(), Json::parse(R"([{"lag": 300, "depth": null, "caveats": [
      {"field": "lag", "kind": "upper_bound", "reason": "It has a cause."},
      {"field": "depth", "kind": "unknown", "reason": "It has a cause."}]}])"));
}

TEST(Figure, IsMarkedInASheet) {
  std::ostringstream out;
  PrintSheet(out, {{"lag", Marked(api::kUpperBound)}});
  EXPECT_EQ(out.str(), "Lag:  <=300\nNote on lag: It has a cause.\n");
}

}  // namespace
}  // namespace weir::cli
