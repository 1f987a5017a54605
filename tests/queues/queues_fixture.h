// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Queues on a simulated cluster whose nodes have several threads. The queue "workers"
// begins at the start of the topic "orders", and has the dead-letter topic "dlq.orders". ACLs,
// quotas and the audit log are tested in tests/edges/security.
#pragma once

#include <glog/logging.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "common/edge/methods.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/queues.pb.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {

namespace v1 = admin::v1;
using Deliveries = std::vector<v1::ReceivedRecord>;
using Strings = std::vector<std::string>;

class QueuesApi : public KafkaTest {
 protected:
  template <class Response>
  using Pending = std::shared_ptr<std::optional<Answer<Response>>>;

  explicit QueuesApi(cluster::ClusterShape shape = {.disks = 2, .threads = 3})
      : KafkaTest(std::move(shape)) {}

  void SetUp() override {
    KafkaTest::SetUp();
    ASSERT_TRUE(cluster_.CreateTopic("dlq.orders", 2, 3,
                                     {{"errors.deadletterqueue.group.enable", "true"}}));
    SetUpQueue("workers");
  }
  void SetUpQueue(const std::string& queue) {
    queue_ = queue;
    Configure("share.auto.offset.reset", "earliest");
    Configure("errors.deadletterqueue.topic.name", "dlq.orders");
  }
  void Configure(const std::string& key, const std::string& value) {
    Ok(Call<v1::UpdateConfigsRequest, v1::UpdateConfigsResponse>(
        "Configs/UpdateConfigs",
        "name: 'configs/groups/" + queue_ + "' set { key: '" + key + "' value: '" + value + "' }"));
    Pass(std::chrono::milliseconds(200));
  }
  // Letters and digits, which compression shortens by a quarter at most.
  static std::string RandomText(size_t size) {
    std::mt19937 random(1);
    std::string text;
    while (text.size() < size)
      text += "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"[random() % 62];
    return text;
  }
  void Pass(Duration duration) { cluster_.world().RunFor(duration); }

  // `text` is the request in Protobuf's text format.
  template <class Request, class Response>
  Pending<Response> Start(const std::string& method, const std::string& text) {
    Request request;
    CHECK(google::protobuf::TextFormat::ParseFromString(text, &request)) << text;
    auto pending = std::make_shared<std::optional<Answer<Response>>>();
    cluster_.client_process().host().network.Call(
        node_ + ":9292", "/weir.admin.v1." + method, edge::Encode(request), std::chrono::minutes(1),
        [pending](const host::CallStatus& status, const Bytes& bytes) {
          Response response;
          CHECK(edge::Decode(bytes, &response));
          *pending =
              status.ok() ? Answer<Response>(response) : std::unexpected(edge::ToRefusal(status));
        });
    return pending;
  }
  template <class Response>
  Answer<Response> Finish(const Pending<Response>& pending) {
    CHECK(cluster_.world().RunUntil([&] { return pending->has_value(); }, std::chrono::minutes(2)));
    return **pending;
  }
  template <class Request, class Response>
  Answer<Response> Call(const std::string& method, const std::string& text) {
    return Finish(Start<Request, Response>(method, text));
  }
  template <class Response>
  static Response Ok(const Answer<Response>& answer) {
    EXPECT_TRUE(answer) << answer.error();
    return answer.value_or(Response());
  }
  template <class Response>
  static std::string_view ReasonOf(const Answer<Response>& answer) {
    return answer ? "none" : weir::NameOf(answer.error().code);
  }

  std::string Named(const std::string& text) const {
    return "name: 'queues/" + queue_ + "' " + text;
  }
  Pending<v1::ProduceRecordResponse> StartProduce(int partition, const std::string& value,
                                                  const std::string& more = "") {
    return Start<v1::ProduceRecordRequest, v1::ProduceRecordResponse>(
        "Records/ProduceRecord", "name: 'topics/" + topic_ + "' partition: " +
                                     std::to_string(partition) + " value: '" + value + "' " + more);
  }
  void Produce(int partition, const std::string& value, const std::string& more = "") {
    Ok(Finish(StartProduce(partition, value, more)));
  }
  Pending<v1::ReceiveRecordsResponse> StartReceive(const std::string& text) {
    return Start<v1::ReceiveRecordsRequest, v1::ReceiveRecordsResponse>(
        "Queues/ReceiveRecords", Named("topic: '" + topic_ + "' " + text));
  }
  Deliveries RecordsOf(const Pending<v1::ReceiveRecordsResponse>& pending) {
    const v1::ReceiveRecordsResponse response = Ok(Finish(pending));
    return {response.records().begin(), response.records().end()};
  }
  // Until a call gets nothing within two seconds. By value.
  Deliveries ReceiveAll() {
    Deliveries all;
    for (Deliveries some;
         !(some = RecordsOf(StartReceive("max_records: 99 wait_ms: 2000"))).empty();) {
      all.insert(all.end(), some.begin(), some.end());
    }
    std::ranges::sort(all, {}, [](const auto& each) { return each.value(); });
    return all;
  }
  // "value#delivery_count".
  static Strings Outline(const Deliveries& records) {
    Strings outline;
    for (const v1::ReceivedRecord& each : records) {
      outline.push_back(each.value() + "#" + std::to_string(each.delivery_count()));
    }
    return outline;
  }

  // The reason of each result.
  Strings Acknowledge(const std::string& text) {
    const auto response = Ok(Call<v1::AcknowledgeRecordsRequest, v1::AcknowledgeRecordsResponse>(
        "Queues/AcknowledgeRecords", Named("topic: '" + topic_ + "' " + text)));
    Strings reasons;
    for (const auto& result : response.results()) reasons.push_back(result.reason());
    return reasons;
  }
  static std::string Receipts(const std::string& action, const Deliveries& records) {
    std::string text;
    for (const auto& each : records) text += " " + action + ": '" + each.receipt() + "'";
    return text;
  }
  void AcknowledgeAll(const std::string& action, const Deliveries& records) {
    EXPECT_EQ(Acknowledge(Receipts(action, records)), Strings(records.size()));
  }

  v1::Queue Get() { return Ok(Call<v1::GetQueueRequest, v1::Queue>("Queues/GetQueue", Named(""))); }
  Pending<v1::RedriveQueueResponse> StartRedrive(const std::string& text) {
    return Start<v1::RedriveQueueRequest, v1::RedriveQueueResponse>("Queues/RedriveQueue",
                                                                    Named(text));
  }
  v1::RedriveQueueResponse Redrive(const std::string& text = "") {
    return Ok(Finish(StartRedrive(text)));
  }
  void RejectAll() {
    AcknowledgeAll("reject", ReceiveAll());
    Pass(std::chrono::seconds(1));
  }

  std::string node_ = "node-1";
  std::string queue_;
  std::string topic_ = "orders";
};

}  // namespace weir::kafka
