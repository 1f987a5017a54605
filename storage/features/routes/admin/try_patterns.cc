// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/pattern/rule_set.h"
#include "common/pattern/version.h"
#include "proto/admin/routes.pb.h"
#include "storage/features/routes/admin/methods.h"
#include "storage/features/routes/core/record_matcher.h"
#include "storage/shard/record_schemas.h"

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

Answer<v1::TestRouteResponse> TryRules(const metadata::Route& route, const Records& records,
                                       schema::FieldDecoder* decoder) {
  v1::TestRouteResponse response;
  response.set_invalid_target(route.invalid_target);
  std::vector<std::string> patterns;
  for (const metadata::RouteRule& rule : route.rules) {
    patterns.push_back(rule.pattern);
    response.add_targets(rule.target);
  }
  const auto version = static_cast<pattern::Version>(route.pattern_version);
  const auto rules = pattern::RuleSet::Compile(patterns, version);
  if (!rules) return Refuse(ErrorCode::kInvalidRequest, rules.error().ToString());
  route::RecordMatcher matcher(*rules, version, !route.invalid_target.empty());
  for (const v1::Record& record : records) {
    v1::TestRouteResponse::Result& result = *response.add_results();
    result.set_too_large(IsTruncated(record));
    const records::Record view = ViewOf(record);
    schema::DecodedRecord decoded(view, result.too_large() ? nullptr : decoder);
    if (!result.too_large()) {
      const auto verdict = matcher.Evaluate(view, decoded, pattern::JsonSupport::kAll);
      const pattern::Match& match = verdict.match;
      if (!verdict.hold_reason.empty()) result.set_hold_reason("it " + verdict.hold_reason);
      result.mutable_matched_rules()->Add(match.rules.begin(), match.rules.end());
      result.set_invalid(match.is_invalid);
    }
    *result.mutable_record() = record;
    Truncate(*result.mutable_record());
    decoded.Show(kShownFieldBytes, *result.mutable_record());
  }
  return response;
}

// The references outlive the task.
Call<v1::TestRouteResponse> TryOnWorker(const RouteDirectory& routes, storage::TopicReader reader,
                                        const metadata::Route& route, const Records& records) {
  const auto decoding = routes.schemas() == nullptr ? nullptr : routes.schemas()->Open(reader);
  co_return co_await storage::RunDecoding(
      decoding, &routes.work(),
      [&](schema::FieldDecoder* decoder) { return TryRules(route, records, decoder); });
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
  CO_RETURN_IF_ERROR(CheckTest(request));
  metadata::Route route{.pattern_version = std::to_underlying(pattern::kNewestVersion)};
  for (const auto& rule : request.rules()) route.rules.push_back({rule.pattern(), rule.target()});
  if (!request.name().empty()) {
    std::ignore = co_await routes.CatchUp();
    auto found = routes.Find(caller, admin::v1::Routes::kTestRoute, request.name());
    if (!found) co_return std::unexpected(found.error());
    route = *std::move(found);
  }

  google::protobuf::RepeatedPtrField<v1::PartitionError> unavailable;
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
    unavailable = recent->unavailable();
  }

  const auto slot = routes.client().reads().Acquire();
  if (!slot) co_return std::unexpected(slot.error());
  storage::TopicReader reader{
      .caller = std::move(caller),
      .topic = topic,
      .style = route::JsonStyleOf(static_cast<pattern::Version>(route.pattern_version))};
  auto response = co_await TryOnWorker(routes, std::move(reader), route, records);
  if (response) *response->mutable_unavailable() = std::move(unavailable);
  co_return response;
}

}  // namespace weir::route_admin
