// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/telemetry/client_report.h"

#include <iterator>
#include <utility>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "proto/otlp/metrics.pb.h"

namespace weir::kafka {
namespace {

using Attributes = std::map<std::string, std::string>;

Attributes AttributesOf(const google::protobuf::RepeatedPtrField<otlp::v1::KeyValue>& list) {
  Attributes attributes;
  for (const otlp::v1::KeyValue& each : list) {
    const otlp::v1::AnyValue& value = each.value();
    const bool is_number = value.value_case() == otlp::v1::AnyValue::kIntValue;
    attributes[each.key()] = is_number ? std::to_string(value.int_value()) : value.string_value();
  }
  return attributes;
}

std::string TakeAttribute(Attributes& attributes, const std::string& key) {
  auto taken = attributes.extract(key);
  return taken ? std::move(taken.mapped()) : "";
}

std::string JoinAttributes(const Attributes& attributes) {
  return Joined(attributes, ",", [](const auto& each) { return each.first + "=" + each.second; });
}

bool HasPrefixIn(const std::set<std::string>& prefixes, const std::string& name) {
  const auto after = prefixes.upper_bound(name);
  return after != prefixes.begin() && name.starts_with(*std::prev(after));
}

void AddPoint(const std::string& name, bool is_counter, const otlp::v1::NumberDataPoint& point,
              ClientReport& report) {
  Attributes attributes = AttributesOf(point.attributes());
  const bool fits = report.values.size() < kSeriesPerClientMax &&
                    name.size() + JoinAttributes(attributes).size() <= kSeriesBytesMax;
  if (!fits) {
    ++report.dropped;
    return;
  }
  ClientSeries series{name, is_counter, TakeAttribute(attributes, "topic"),
                      TakeAttribute(attributes, "partition"), JoinAttributes(attributes)};
  const bool is_integer = point.value_case() == otlp::v1::NumberDataPoint::kAsInt;
  report.values[std::move(series)] =
      is_integer ? static_cast<double>(point.as_int()) : point.as_double();
}

void AddMetric(const otlp::v1::Metric& metric, ClientReport& report) {
  const otlp::v1::Sum& sum = metric.sum();
  const bool is_counter =
      sum.is_monotonic() && sum.aggregation_temporality() == otlp::v1::Sum::TEMPORALITY_CUMULATIVE;
  for (const auto& point : metric.has_sum() ? sum.data_points() : metric.gauge().data_points()) {
    AddPoint(metric.name(), is_counter, point, report);
  }
}

}  // namespace

Answer<ClientReport> DecodeReport(codec::Compression compression, std::string_view bytes,
                                  const std::set<std::string>& prefixes) {
  const auto payload = codec::Decompress(compression, bytes, kTelemetryBytesMax);
  if (!payload && payload.error().code == ErrorCode::kMessageTooLarge) {
    return Refuse(ErrorCode::kTelemetryTooLarge, "a push has at most " +
                                                     std::to_string(kTelemetryBytesMax) +
                                                     " bytes: subscribe to fewer metrics");
  }
  otlp::v1::MetricsData pushed;
  if (!payload || !pushed.ParseFromString(*payload)) {
    return Refuse(ErrorCode::kInvalidRecord, "a push must be OTLP MetricsData, compressed with " +
                                                 std::string(codec::NameOf(compression)));
  }
  ClientReport report;
  for (const otlp::v1::ResourceMetrics& resource : pushed.resource_metrics()) {
    if (report.attributes.empty()) {
      report.attributes =
          Excerpt(JoinAttributes(AttributesOf(resource.resource().attributes())), kSeriesBytesMax);
    }
    for (const otlp::v1::ScopeMetrics& scope : resource.scope_metrics()) {
      for (const otlp::v1::Metric& metric : scope.metrics()) {
        if (HasPrefixIn(prefixes, metric.name())) AddMetric(metric, report);
      }
    }
  }
  return report;
}

}  // namespace weir::kafka
