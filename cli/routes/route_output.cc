// SPDX-License-Identifier: Apache-2.0
#include "cli/routes/route_output.h"

#include <algorithm>
#include <iostream>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cli/words/moment.h"
#include "common/base/excerpt.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr size_t kValueColumnBytes = 60;

Json OrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

std::string ShortName(const admin::Route& route) {
  return route.name().substr(route.name().find('/') + 1);
}

std::string StateOf(const admin::Route& route) {
  return admin::Route::State_Name(route.state()).substr(std::string_view("STATE_").size());
}

Listing RulesOf(const admin::Route& route, const Common& common) {
  Listing rules({"rule", "target", "pattern"});
  for (const admin::RouteRule& rule : route.rules()) {
    std::string pattern = rule.pattern();
    // JSON has line breaks and tabs only between tokens.
    auto breaks_row = [](char each) { return each == '\n' || each == '\r' || each == '\t'; };
    if (!common.for_programs()) std::erase_if(pattern, breaks_row);
    rules.Add({rules.size() + 1, rule.target(), pattern});
  }
  return rules;
}

Listing PartitionsOf(const admin::GetRouteResponse& response) {
  Listing partitions({"partition", "position", "lag", "matched", "unmatched", "invalid", "rejected",
                      "expired", "stuck_reason"});
  partitions.OnlyIfWide({"rejected", "expired"});
  for (const admin::RoutePartition& each : response.partitions()) {
    auto known = [&](int64_t number) { return each.position() < 0 ? Json() : Json(number); };
    const admin::RouteCounts& counts = each.counts();
    partitions.Add({each.partition(), known(each.position()),
                    FigureOf(each, "lag", known(each.lag())), known(counts.matched()),
                    known(counts.unmatched()), known(counts.invalid()), known(counts.rejected()),
                    known(counts.expired()), OrNull(each.stuck_reason())});
  }
  return partitions;
}

// A sum that lacks partitions would pass for a small lag.
Json LagOf(const admin::Route& route) {
  return FigureOf(route, "lag", route.unknown_partition_count() > 0 ? Json() : Json(route.lag()));
}

const char* VerdictOf(const admin::TestRouteResponse::Result& result) {
  if (result.too_large()) return "TOO_LARGE";
  if (!result.hold_reason().empty()) return "HELD";
  if (result.invalid()) return "INVALID";
  return result.matched_rules().empty() ? "UNMATCHED" : "MATCHED";
}

// The decoded JSON for people. Programs get it in fields of its own.
const std::string& ShownText(const std::string& bytes, const admin::DecodedField& decoded,
                             const Common& common) {
  return decoded.json().empty() || common.for_programs() ? bytes : decoded.json();
}

}  // namespace

void PrintRoutes(const Common& common, const admin::ListRoutesResponse& response) {
  Listing listing({"route", "state", "source", "targets", "lag", "owner", "stuck_reason"});
  listing.OnlyIfWide({"owner", "stuck_reason"});
  for (const admin::Route& route : response.routes()) {
    std::set<std::string> targets;
    for (const admin::RouteRule& rule : route.rules()) targets.insert(rule.target());
    if (!route.invalid_target().empty()) targets.insert(route.invalid_target());
    listing.Add({ShortName(route), StateOf(route), route.source(), ListOf(targets), LagOf(route),
                 route.owner(), OrNull(route.stuck_reason())});
  }
  Print(common, listing);
}

void PrintRoute(const Common& common, const admin::GetRouteResponse& response) {
  const admin::Route& route = response.route();
  const Listing rules = RulesOf(route, common);
  const Listing partitions = PartitionsOf(response);
  Json sheet = {{"route", ShortName(route)},
                {"state", StateOf(route)},
                {"stuck_reason", OrNull(route.stuck_reason())},
                {"next_step", OrNull(route.next_step())},
                {"source", route.source()},
                {"invalid_target", OrNull(route.invalid_target())},
                {"pattern_version", std::max(1, route.pattern_version())},
                {"owner", route.owner()},
                {"created", FormatMoment({route.create_time_ms()})},
                {"lag", LagOf(route)},
                {"matched", FigureOf(route, "counts", route.counts().matched())},
                {"unmatched", FigureOf(route, "counts", route.counts().unmatched())},
                {"invalid", FigureOf(route, "counts", route.counts().invalid())},
                {"rejected", FigureOf(route, "counts", route.counts().rejected())},
                {"expired", FigureOf(route, "counts", route.counts().expired())}};
  if (common.for_programs()) {
    sheet["rules"] = rules.ToJson();
    sheet["partitions"] = partitions.ToJson();
    return PrintObject(common, sheet);
  }
  if (route.stuck_reason().empty()) sheet.erase("stuck_reason");
  if (route.next_step().empty()) sheet.erase("next_step");
  PrintObject(common, sheet);
  for (const Listing* listing : {&rules, &partitions}) {
    std::cout << '\n';
    Print(common, *listing);
  }
}

void PrintRouteTest(const Common& common, const admin::TestRouteResponse& response,
                    bool has_offsets) {
  std::vector<std::string> columns = {"partition", "offset", "result", "rules",
                                      "targets",   "key",    "value"};
  if (common.for_programs()) columns.insert(columns.end(), {"decoded_key", "decoded_value"});
  Listing listing(columns);
  std::vector<std::string> wide = {"key"};
  if (!has_offsets) wide.insert(wide.end(), {"partition", "offset"});
  auto is_empty = [](const std::string& target) { return target.empty(); };
  if (std::ranges::all_of(response.targets(), is_empty)) wide.emplace_back("targets");
  listing.OnlyIfWide(std::move(wide));
  for (const auto& result : response.results()) {
    Json rules = Json::array();
    std::set<std::string> targets;
    for (const int32_t rule : result.matched_rules()) {
      rules.push_back(rule + 1);
      targets.insert(response.targets(rule));
    }
    if (result.invalid()) targets.insert(response.invalid_target());
    targets.erase("");
    const admin::Record& record = result.record();
    const std::string& key = ShownText(record.key(), record.decoded_key(), common);
    std::string value = ShownText(record.value(), record.decoded_value(), common);
    if (common.format == Format::kText) value = Excerpt(value, kValueColumnBytes);
    std::vector<Json> row = {has_offsets ? Json(record.partition()) : Json(),
                             has_offsets ? Json(record.offset()) : Json(),
                             VerdictOf(result),
                             rules,
                             ListOf(targets),
                             record.has_key() ? Json(key) : Json(),
                             record.has_value() ? Json(value) : Json()};
    if (common.for_programs()) {
      row.push_back(OrNull(record.decoded_key().json()));
      row.push_back(OrNull(record.decoded_value().json()));
    }
    listing.Add(std::move(row));
  }
  Print(common, listing);
}

}  // namespace weir::cli
