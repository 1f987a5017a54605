// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/telemetry/telemetry_clients.h"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <set>
#include <string>

#include "proto/otlp/metrics.pb.h"

namespace weir::kafka {
namespace {

using codec::Compression;
using std::chrono::seconds;
using Prefixes = std::set<std::string>;

template <class T>
ErrorCode CodeOf(const Answer<T>& answer) {
  return answer ? ErrorCode::kNone : answer.error().code;
}

otlp::v1::Metric* AddMetric(otlp::v1::MetricsData& pushed, const std::string& name) {
  otlp::v1::Metric* metric = pushed.add_resource_metrics()->add_scope_metrics()->add_metrics();
  metric->set_name(name);
  return metric;
}

void AddGauge(otlp::v1::MetricsData& pushed, const std::string& name, double value,
              const std::map<std::string, std::string>& attributes = {}) {
  auto* point = AddMetric(pushed, name)->mutable_gauge()->add_data_points();
  point->set_as_double(value);
  for (const auto& [key, text] : attributes) {
    otlp::v1::KeyValue* attribute = point->add_attributes();
    attribute->set_key(key);
    attribute->mutable_value()->set_string_value(text);
  }
}

TEST(ClientReport, HasTheSubscribedGaugesAndSumsInEveryCompression) {
  otlp::v1::MetricsData pushed;
  AddGauge(pushed, "consumer.lag", 2.5,
           {{"topic", "t"}, {"partition", "3"}, {"z", "1"}, {"a", "2"}});
  AddGauge(pushed, "consumed", 1);
  for (const auto temporality :
       {otlp::v1::Sum::TEMPORALITY_DELTA, otlp::v1::Sum::TEMPORALITY_CUMULATIVE}) {
    otlp::v1::Sum* sum = AddMetric(pushed, "producer.total")->mutable_sum();
    sum->set_is_monotonic(true);
    sum->set_aggregation_temporality(temporality);
    sum->add_data_points()->set_as_int(temporality);
  }
  const std::map<ClientSeries, double> expected = {
      {{"consumer.lag", false, "t", "3", "a=2,z=1"}, 2.5},
      {{"producer.total", false}, 1},
      {{"producer.total", true}, 2}};
  for (const Compression compression : codec::kCompressions) {
    const auto report = DecodeReport(compression, Compress(compression, pushed.SerializeAsString()),
                                     {"consumer.", "producer."});
    ASSERT_TRUE(report) << report.error();
    EXPECT_TRUE(report->values == expected) << NameOf(compression);
  }
}

TEST(ClientReport, IsBoundedInBytesAndSeries) {
  const std::string large(kTelemetryBytesMax + 1, '\0');
  for (const Compression compression : codec::kCompressions) {
    EXPECT_EQ(CodeOf(DecodeReport(compression, Compress(compression, large), {""})),
              ErrorCode::kTelemetryTooLarge);
    EXPECT_EQ(CodeOf(DecodeReport(compression, "\xff\xff\xff", {""})), ErrorCode::kInvalidRecord);
  }
  otlp::v1::MetricsData pushed;
  AddGauge(pushed, "long", 1, {{"topic", std::string(kSeriesBytesMax, 't')}});
  for (size_t i = 0; i < kSeriesPerClientMax + 2; ++i) AddGauge(pushed, std::to_string(i), 1);
  const auto report = DecodeReport(Compression::kNone, pushed.SerializeAsString(), {""});
  EXPECT_EQ(report->values.size(), kSeriesPerClientMax);
  EXPECT_EQ(report->dropped, 3U);
}

TEST(ClientMetricsConfig, RefusesWhatNoClientCouldBeMatchedAgainst) {
  using metadata::ValidateClientMetricsConfig;
  EXPECT_TRUE(ValidateClientMetricsConfig("match", "client_id=a=b.*, client_source_port=9.*"));
  EXPECT_TRUE(ValidateClientMetricsConfig("metrics", ""));
  for (const auto& [key, value] :
       std::multimap<std::string, std::string>{{"match", "client_id"},
                                               {"match", "user=alice"},
                                               {"match", "client_id=("},
                                               {"match", "client_id=a,client_id=b"},
                                               {"metrics", "a,,b"},
                                               {"metrics", std::string(5000, 'a')},
                                               {"interval.ms", "99"},
                                               {"interval", "1000"}}) {
    EXPECT_FALSE(ValidateClientMetricsConfig(key, value)) << key << "=" << value;
  }
}

class TelemetryClientsTest : public testing::Test {
 protected:
  TelemetryClientsTest() {
    Set("all", "metrics", "a.,b.c");
    Set("all", "interval.ms", "30000");
  }

  void Set(const std::string& subscription, const std::string& key, const std::string& value) {
    image_.configs.Set({metadata::ConfigScope::kClientMetrics, subscription, key}, value);
    ++image_.index;
  }
  TelemetryPush PushOf(const std::string& instance, Duration at, int series = 1) {
    TelemetryPush push{.client = {.instance_id = instance}, .at = Instant() + at};
    push.subscription = clients_.SubscriptionOf(image_, push.client);
    for (int i = 0; i < series; ++i) push.report.values[{std::to_string(i)}] = i;
    return push;
  }
  ErrorCode Send(const TelemetryPush& push) {
    const auto admitted = clients_.Admit(push, push.subscription.id);
    if (admitted) clients_.Store(push);
    return CodeOf(admitted);
  }
  TelemetryReading ReadAt(Duration time) { return clients_.Read(Instant() + time); }

  metadata::Image image_;
  TelemetryClients clients_{10};
};

TEST_F(TelemetryClientsTest, AClientGetsTheUnionOfTheSubscriptionsThatSelectIt) {
  Set("web", "match", "client_id=web-.*,client_software_name=librdkafka");
  Set("web", "metrics", "a.x,b.");
  Set("web", "interval.ms", "1000");
  const auto of = [&](const std::string& id, const std::string& software) {
    return clients_.SubscriptionOf(image_, {.client_id = id, .software_name = software});
  };
  EXPECT_EQ(of("web-1", "librdkafka").prefixes, (Prefixes{"a.", "b."}));
  EXPECT_EQ(of("web-1", "librdkafka").interval, seconds(1));
  EXPECT_EQ(of("web-1", "apache-kafka-java").prefixes, (Prefixes{"a.", "b.c"}));
  EXPECT_EQ(of("my-web-1", "librdkafka").interval, seconds(30));
  Set("web", "metrics", "*");
  EXPECT_EQ(of("web-1", "librdkafka").prefixes, Prefixes{""});
}

TEST_F(TelemetryClientsTest, AnotherShardAcceptsTheIdUntilTheSubscriptionChanges) {
  const int32_t id = TelemetryClients(10).SubscriptionOf(image_, {.instance_id = "x"}).id;
  Set("other", "match", "client_id=other");
  EXPECT_TRUE(clients_.Admit(PushOf("x", {}), id));
  Set("all", "metrics", "a.");
  EXPECT_EQ(CodeOf(clients_.Admit(PushOf("x", {}), id)), ErrorCode::kUnknownSubscriptionId);
}

TEST_F(TelemetryClientsTest, OnlyTheLastPushMayComeEarly) {
  EXPECT_EQ(Send(PushOf("x", seconds(0))), ErrorCode::kNone);
  EXPECT_EQ(Send(PushOf("x", seconds(14))), ErrorCode::kThrottlingQuotaExceeded);
  EXPECT_EQ(Send(PushOf("x", seconds(24))), ErrorCode::kNone);
  TelemetryPush last = PushOf("x", seconds(25));
  last.is_last = true;
  EXPECT_EQ(Send(last), ErrorCode::kNone);
  EXPECT_EQ(Send(PushOf("x", seconds(60))), ErrorCode::kInvalidRequest);
  EXPECT_EQ(ReadAt(seconds(84)).pushes.size(), 1U);
  EXPECT_EQ(ReadAt(seconds(85)).pushes.size(), 0U);
}

TEST_F(TelemetryClientsTest, APushOnANewConnectionReplacesThePreviousOneAtOnce) {
  Send(PushOf("x", seconds(0)));
  TelemetryPush next = PushOf("x", seconds(1), 2);
  next.client.source_port = "2";
  EXPECT_EQ(Send(next), ErrorCode::kNone);
  EXPECT_EQ(ReadAt(seconds(1)).pushes.at(0)->report.values.size(), 2U);
}

TEST_F(TelemetryClientsTest, SeriesBeyondTheLimitAreDroppedUntilOthersExpire) {
  Send(PushOf("x", seconds(0), 8));
  Send(PushOf("y", seconds(0), 3));
  Send(PushOf("z", seconds(0), 2));
  EXPECT_EQ(Send(PushOf("x", seconds(30), 8)), ErrorCode::kNone);
  const TelemetryReading full = ReadAt(seconds(30));
  ASSERT_EQ(full.pushes.size(), 2U);
  EXPECT_EQ(full.pushes[0]->report.values.size(), 8U);
  EXPECT_EQ(full.pushes[1]->report.values.size(), 0U);
  EXPECT_EQ(full.dropped_series, 5U);
  Send(PushOf("z", seconds(120), 9));
  ASSERT_EQ(ReadAt(seconds(120)).pushes.size(), 1U);
  EXPECT_EQ(ReadAt(seconds(120)).pushes[0]->report.values.size(), 9U);
}

TEST_F(TelemetryClientsTest, SubscriptionsAreFew) {
  for (int i = 1; i < 100; ++i) Set(std::to_string(i), "metrics", "*");
  EXPECT_TRUE(ValidateSubscription(image_, "99"));
  Set("100", "metrics", "*");
  EXPECT_EQ(CodeOf(ValidateSubscription(image_, "100")), ErrorCode::kPolicyViolation);
}

}  // namespace
}  // namespace weir::kafka
