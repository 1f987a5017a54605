// SPDX-License-Identifier: Apache-2.0
// Share consumers that send single requests, to nodes with two threads. Their group, workers, reads
// the topic logs from its one record on.
#pragma once

#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/internal_topics.h"
#include "storage/kafka/schema/find_coordinator.h"
#include "storage/kafka/schema/incremental_alter_configs.h"
#include "storage/kafka/schema/share_acknowledge.h"
#include "storage/kafka/schema/share_fetch.h"
#include "storage/kafka/schema/share_group_heartbeat.h"
#include "tests/kafka/quota_fixture.h"

namespace weir::kafka {

class ShareFetchFixture : public QuotaFixture {
 protected:
  using Fetched = Received<ShareFetchApi>;
  template <class Api>
  using Pending = std::shared_ptr<std::optional<Received<Api>>>;

  static constexpr int8_t kAccept = 1;
  static constexpr int8_t kRelease = 2;
  static constexpr int8_t kRenew = 4;
  static constexpr int8_t kBrokerResource = 4;
  static constexpr int8_t kGroupResource = 32;

  static std::string_view NameOfCode(int16_t code) { return NameOf(static_cast<ErrorCode>(code)); }

  static const ShareFetchResponse::Partition& FirstOf(const Fetched& fetched) {
    return fetched.response.responses.at(0).partitions.at(0);
  }

  // "0-2#1 3-3#2": the ranges of all partitions, with their delivery counts.
  static std::string AcquiredIn(const Fetched& fetched) {
    EXPECT_EQ(NameOfCode(fetched.response.error_code), "NONE");
    std::string text;
    for (const auto& topic : fetched.response.responses) {
      for (const auto& partition : topic.partitions) {
        for (const auto& [first, last, count] : partition.acquired_records) {
          text += (text.empty() ? "" : " ") + std::to_string(first) + "-" + std::to_string(last) +
                  "#" + std::to_string(count);
        }
      }
    }
    return text;
  }

  struct Consumer {
    std::string id;
    std::unique_ptr<Client> client;
    int32_t epoch = 0;
  };

  ShareFetchFixture() : QuotaFixture(2) {}

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(QuotaFixture::SetUp());
    Set(kBrokerResource, "", "offsets.topic.num.partitions", "3");
    Set(kGroupResource, "workers", "share.auto.offset.reset", "earliest");
    Ask<FindCoordinatorApi>("node-1", {.coordinator_keys = {"workers"}});
    ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(30)));
    cluster_.world().RunFor(std::chrono::seconds(1));
    const auto home = metadata::HomeOf(image(), metadata::kOffsetsTopic, "workers");
    const auto joined = Ask<ShareGroupHeartbeatApi>(
        LeaderOf(metadata::kOffsetsTopic, home.value().index.value()),
        {.group_id = "workers", .member_id = "a", .subscribed_topic_names = {{"logs", "orders"}}});
    ASSERT_EQ(NameOfCode(joined.response.error_code), "NONE");
    logs_ = TopicNamed("logs");
  }

  void Set(int8_t type, std::string_view name, std::string_view key, std::string_view value) {
    const auto set = Ask<IncrementalAlterConfigsApi>("node-1", {{{type, name, {{key, 0, value}}}}});
    ASSERT_EQ(NameOfCode(set.response.responses.at(0).error_code), "NONE");
    cluster_.world().RunFor(std::chrono::milliseconds(200));
  }

  Consumer& Start(const std::string& id, const std::string& node = "") {
    return consumers_.emplace_back(id, Connect(node.empty() ? leader_ : node));
  }

  // Fills in the fields of the session.
  template <class Api>
  Pending<Api> Send(Consumer& consumer, typename Api::Request request, int version = 2) {
    request.group_id = request.group_id.value_or("workers");
    request.member_id = consumer.id;
    request.share_session_epoch = consumer.epoch++;
    auto pending = std::make_shared<std::optional<Received<Api>>>();
    consumer.client->template Send<Api>(
        request, version, [pending](Received<Api> got) { pending->emplace(std::move(got)); });
    return pending;
  }
  Fetched Fetch(Consumer& consumer, const ShareFetchRequest& request, int version = 2) {
    return Await(Send<ShareFetchApi>(consumer, request, version));
  }
  Fetched Fetch(Consumer& consumer) { return Fetch(consumer, FromLogs()); }

  template <class Api>
  Received<Api> Await(const Pending<Api>& pending, Duration within = std::chrono::seconds(14)) {
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return pending->has_value(); }, within));
    return pending->value_or(Received<Api>());
  }

  ShareFetchRequest FromLogs(std::vector<ShareFetchRequest::AcknowledgementBatch> acks = {}) {
    return {.max_wait_ms = 500,
            .min_bytes = 1,
            .max_records = 100,
            .batch_size = 100,
            .topics = {{logs_, {{0, std::move(acks)}}}}};
  }
  // It waits for five seconds at least, even if the consumer holds records.
  Pending<ShareFetchApi> StartWaiting(Consumer& consumer) {
    cluster_.world().RunFor(std::chrono::seconds(5));
    ShareFetchRequest request = FromLogs();
    request.max_wait_ms = 60'000;
    auto pending = Send<ShareFetchApi>(consumer, request);
    cluster_.world().RunFor(std::chrono::seconds(1));
    EXPECT_FALSE(pending->has_value());
    return pending;
  }

  // Returns the first error code of the response.
  std::string_view Acknowledge(Consumer& consumer, int64_t offset, int8_t type, int version = 2) {
    const ShareAcknowledgeRequest request{.is_renew_ack = type == kRenew && version >= 2,
                                          .topics = {{logs_, {{0, {{offset, offset, {type}}}}}}}};
    const auto got = Await(Send<ShareAcknowledgeApi>(consumer, request, version));
    if (got.response.error_code != 0) return NameOfCode(got.response.error_code);
    return NameOfCode(got.response.responses.at(0).partitions.at(0).error_code);
  }

  security::Acl DenyAlice(security::Resource resource) {
    const security::Acl acl = cluster::Deny("User:alice", security::Operation::kRead, resource);
    EXPECT_TRUE(security_.AddAcls({acl}));
    return acl;
  }

  TopicId logs_;
  std::deque<Consumer> consumers_;
};

}  // namespace weir::kafka
