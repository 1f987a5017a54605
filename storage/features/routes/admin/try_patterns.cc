// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/metadata/cluster_config.h"
#include "common/pattern/rule_set.h"
#include "proto/admin/routes.pb.h"
#include "storage/features/routes/admin/methods.h"

namespace weir::route_admin {
namespace {

using Records = google::protobuf::RepeatedPtrField<v1::Record>;

constexpr int kRecordsDefault = 20;
constexpr int kRecordsMax = 100;
// The most that a search returns of a key or a value.
constexpr int kReadFieldBytes = 1 << 20;
constexpr size_t kShownFieldBytes = 4096;
constexpr int kShownHeadersMax = 100;

Answer<void> CheckTest(const v1::TestRouteRequest& request) {
  if (request.name().empty() == request.rules().empty()) {
    return Refuse(ErrorCode::kInvalidRequest, "give either the name of a route or some rules");
  }
  if (!request.records().empty() && !request.topic().empty()) {
    return Refuse(ErrorCode::kInvalidRequest, "give either records or a topic, not both");
  }
  if (request.records_size() > kRecordsMax || request.max_records() < 0 ||
      request.max_records() > kRecordsMax) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a test takes 1 to " + std::to_string(kRecordsMax) + " records");
  }
  return {};
}

bool IsTruncated(const v1::Record& record) {
  auto is_cut = [](const auto& part) { return part.value_size() > std::ssize(part.value()); };
  return record.key_size() > std::ssize(record.key()) || is_cut(record) ||
         record.header_count() > record.headers_size() ||
         std::ranges::any_of(record.headers(), is_cut);
}

records::Record ViewOf(const v1::Record& record) {
  records::Record view;
  if (record.has_key()) view.key = record.key();
  if (record.has_value()) view.value = record.value();
  for (const v1::RecordHeader& header : record.headers()) {
    view.headers.push_back({header.key(), std::nullopt});
    if (header.has_value()) view.headers.back().value = header.value();
  }
  return view;
}

void Truncate(v1::Record& record) {
  auto cut = [](std::string* bytes, size_t limit) {
    bytes->resize(std::min(bytes->size(), limit));
    return bytes->size();
  };
  if (record.has_key()) cut(record.mutable_key(), kShownFieldBytes);
  if (record.has_value()) cut(record.mutable_value(), kShownFieldBytes);
  while (record.headers_size() > kShownHeadersMax) record.mutable_headers()->RemoveLast();
  size_t left = kShownFieldBytes;
  for (v1::RecordHeader& header : *record.mutable_headers()) {
    left -= cut(header.mutable_key(), left);
    if (header.has_value()) left -= cut(header.mutable_value(), left);
  }
}

void AddResults(const pattern::RuleSet& rules, pattern::JsonSupport json, Records& records,
                v1::TestRouteResponse& response) {
  pattern::Matcher matcher(rules);
  for (v1::Record& record : records) {
    v1::TestRouteResponse::Result& result = *response.add_results();
    result.set_too_large(IsTruncated(record));
    if (!result.too_large()) {
      const pattern::Match& match = matcher.Evaluate(ViewOf(record), json);
      result.mutable_matched_rules()->Add(match.rules.begin(), match.rules.end());
      result.set_invalid(match.is_invalid);
    }
    Truncate(record);
    *result.mutable_record() = std::move(record);
  }
}

Call<v1::SearchRecordsResponse> ReadRecent(const RouteDirectory& routes, host::Caller caller,
                                           std::string topic, int32_t count) {
  v1::SearchRecordsRequest search;
  search.set_name("topics/" + topic);
  search.set_page_size(count == 0 ? kRecordsDefault : count);
  search.set_max_field_bytes(kReadFieldBytes);
  co_return co_await routes.Search(std::move(caller), std::move(search));
}

}  // namespace

Call<v1::TestRouteResponse> TestRoute(RouteDirectory routes, host::Caller caller,
                                      v1::TestRouteRequest request) {
  if (const auto valid = CheckTest(request); !valid) co_return std::unexpected(valid.error());
  const bool is_upgraded = metadata::HasLosslessLevel(routes.image());
  const auto json = is_upgraded ? pattern::JsonSupport::kAll : pattern::JsonSupport::kCommon;
  metadata::Route route{.pattern_version =
                            std::to_underlying(is_upgraded ? pattern::Version::kEventBridge
                                                           : pattern::Version::kFirst)};
  for (const auto& rule : request.rules()) route.rules.push_back({rule.pattern(), rule.target()});
  if (!request.name().empty()) {
    std::ignore = co_await routes.CatchUp();
    auto found = routes.Find(caller, admin::v1::Routes::kTestRoute, request.name());
    if (!found) co_return std::unexpected(found.error());
    route = *std::move(found);
  }

  v1::TestRouteResponse response;
  Records records = std::move(*request.mutable_records());
  const std::string topic = request.topic().empty() ? route.source : request.topic();
  if (records.empty() && !topic.empty()) {
    if (request.topic().empty()) {
      const auto allowed =
          routes.access().Authorize(caller, admin::v1::Routes::kTestRoute,
                                    security::Operation::kRead, security::Resource::Topic(topic));
      if (!allowed) co_return std::unexpected(allowed.error());
    }
    auto recent = co_await ReadRecent(routes, caller, topic, request.max_records());
    if (!recent) co_return std::unexpected(recent.error());
    records = std::move(*recent->mutable_records());
    *response.mutable_unavailable() = recent->unavailable();
  }

  const auto slot = routes.client().reads().Acquire();
  if (!slot) co_return std::unexpected(slot.error());
  co_return co_await host::Computed(routes.work(), [&]() -> Answer<v1::TestRouteResponse> {
    std::vector<std::string> patterns;
    for (const metadata::RouteRule& rule : route.rules) {
      patterns.push_back(rule.pattern);
      response.add_targets(rule.target);
    }
    const auto rules =
        pattern::RuleSet::Compile(patterns, static_cast<pattern::Version>(route.pattern_version));
    if (!rules) return Refuse(ErrorCode::kInvalidRequest, rules.error().ToString());
    response.set_invalid_target(route.invalid_target);
    AddResults(*rules, json, records, response);
    return std::move(response);
  });
}

}  // namespace weir::route_admin
