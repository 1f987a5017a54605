// SPDX-License-Identifier: Apache-2.0
// Any bytes as the payload of PushTelemetry. The compressions have a fuzz target of their own.
#include <glog/logging.h>

#include <string>
#include <string_view>

#include "proto/otlp/metrics.pb.h"
#include "storage/kafka/telemetry/client_report.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

void Feed(std::string_view bytes) {
  const auto report = kafka::DecodeReport(codec::Compression::kNone, bytes, {"a.", "b"});
  if (!report) return;
  CHECK_LE(report->values.size(), kafka::kSeriesPerClientMax);
  for (const auto& [series, value] : report->values) {
    CHECK(series.name.starts_with("a.") || series.name.starts_with("b"));
    CHECK_LE(series.name.size() + series.topic.size() + series.attributes.size(),
             kafka::kSeriesBytesMax);
  }
}

std::string Seed() {
  otlp::v1::MetricsData pushed;
  otlp::v1::ResourceMetrics* resource = pushed.add_resource_metrics();
  otlp::v1::KeyValue* group = resource->mutable_resource()->add_attributes();
  group->set_key("group_id");
  group->mutable_value()->set_string_value("billing");
  otlp::v1::ScopeMetrics* scope = resource->add_scope_metrics();
  otlp::v1::Metric* gauge = scope->add_metrics();
  gauge->set_name("a.lag");
  otlp::v1::NumberDataPoint* point = gauge->mutable_gauge()->add_data_points();
  point->set_as_double(1.5);
  otlp::v1::KeyValue* partition = point->add_attributes();
  partition->set_key("partition");
  partition->mutable_value()->set_int_value(3);
  otlp::v1::Metric* sum = scope->add_metrics();
  sum->set_name("b.total");
  sum->mutable_sum()->add_data_points()->set_as_int(7);
  return pushed.SerializeAsString();
}

}  // namespace

Target MakeTarget() { return {.seeds = {Seed()}, .feed = Feed}; }

}  // namespace weir::fuzz
