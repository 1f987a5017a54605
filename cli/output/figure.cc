// SPDX-License-Identifier: Apache-2.0
#include "cli/output/figure.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "cli/output/listing.h"

namespace weir::cli {
namespace {

// No member that a command prints has this name.
constexpr const char* kValue = "figure with caveats";
constexpr const char* kCaveats = "caveats";

bool HasKind(const Json& figure, std::string_view kind) {
  return std::ranges::any_of(figure[kCaveats],
                             [&](const Json& each) { return each["kind"] == std::string(kind); });
}

}  // namespace

Json FigureWith(Json value, const std::vector<admin::v1::Caveat>& caveats) {
  if (caveats.empty()) return value;
  Json figure = {{kValue, std::move(value)}, {kCaveats, Json::array()}};
  for (const admin::v1::Caveat& each : caveats) {
    Json caveat = {{"kind", each.kind()}, {"reason", each.reason()}};
    if (each.has_age_ms()) caveat["age_ms"] = each.age_ms();
    figure[kCaveats].push_back(std::move(caveat));
    if (each.kind() == api::kUnknown) figure[kValue] = nullptr;
  }
  return figure;
}

bool HasCaveats(const Json& value) { return value.is_object() && value.contains(kValue); }

std::string MarkedText(const Json& figure) {
  if (figure[kValue].is_null()) return "unknown";
  const bool is_at_most = HasKind(figure, api::kUpperBound);
  const bool is_at_least = HasKind(figure, api::kPartial);
  std::string text;
  if (is_at_most) text = is_at_least ? "~" : "<=";
  if (is_at_least && !is_at_most) text = figure[kValue].is_number() ? ">=" : "~";
  text += TextOf(figure[kValue]);
  if (HasKind(figure, api::kStale)) text += "(stale)";
  if (HasKind(figure, api::kImpossible)) text += "(impossible)";
  return text;
}

std::vector<std::string> ReasonsOf(const Json& figure) {
  std::vector<std::string> reasons;
  for (const Json& each : figure[kCaveats]) {
    std::string reason = each["reason"].get<std::string>();
    if (each.contains("age_ms")) {
      reason +=
          " The figure is " + std::to_string(each["age_ms"].get<int64_t>() / 1000) + " s old.";
    }
    reasons.push_back(std::move(reason));
  }
  return reasons;
}

Json WithPlainFigures(Json object) {
  if (!object.is_object()) return object;
  Json caveats = Json::array();
  for (auto member = object.begin(); member != object.end(); ++member) {
    if (!HasCaveats(*member)) continue;
    const Json figure = std::move(*member);
    for (const Json& each : figure[kCaveats]) {
      Json caveat = {{"field", member.key()}};
      caveat.update(each);
      caveats.push_back(std::move(caveat));
    }
    *member = figure[kValue];
  }
  if (!caveats.empty()) object[kCaveats] = std::move(caveats);
  return object;
}

}  // namespace weir::cli
