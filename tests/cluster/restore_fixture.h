// SPDX-License-Identifier: Apache-2.0
// A cluster with a tiered topic that is about to be lost, and those that are restored from its
// bucket.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/driver/admin.h"
#include "client/driver/consumer.h"
#include "client/driver/producer.h"
#include "common/metadata/image.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/records.pb.h"
#include "proto/admin/restore.pb.h"
#include "proto/log/log.pb.h"
#include "tests/cluster/cluster.h"
#include "tests/cluster/security_admin.h"
#include "tests/planted/bug_from_environment.h"
#include "tests/sim/sim_bucket.h"

namespace weir::cluster {

using admin::v1::RestoreClusterResponse;
using std::chrono::seconds;
using testing::HasSubstr;
using Values = std::vector<std::string>;

inline constexpr Duration kLossWindow = seconds(4);

inline Values Numbers(int from, int to) {
  Values values;
  for (int i = from; i < to; ++i) values.push_back(std::to_string(i));
  return values;
}

template <class Request>
Request Named(const std::string& name) {
  Request request;
  request.set_name(name);
  return request;
}

// Clients of Kafka's protocol log in with the administrator's certificate.
inline security::Settings CertificateSettings() {
  security::Settings settings = SecuredSettings();
  settings.protocols["kafka"] = security::Protocol::kSsl;
  return settings;
}

// One cluster, with what its operator and its clients do. Topics have one partition.
class Site {
 public:
  Site(uint64_t seed, std::shared_ptr<sim::SimBucket> bucket, int nodes = 3,
       decltype(ClusterShape::place_node) place_node = nullptr)
      : cluster(seed, {.controllers = 1,
                       .nodes = nodes,
                       .threads = 2,
                       .security = CertificateSettings(),
                       .place_node = std::move(place_node),
                       .bucket = std::move(bucket)}) {
    EXPECT_TRUE(cluster.Boot()) << cluster.Ailments();
  }
  ~Site() { EXPECT_THAT(cluster.failures(), testing::IsEmpty()); }

  void Configure(const std::map<std::string, std::string>& settings,
                 const std::string& name = "configs/cluster") {
    auto request = Named<admin::v1::UpdateConfigsRequest>(name);
    for (const auto& [key, value] : settings) {
      admin::v1::Config* config = request.add_set();
      config->set_key(key);
      config->set_value(value);
    }
    EXPECT_TRUE(changes.Change("Configs/UpdateConfigs", request));
  }

  template <class Response>
  client::Outcome<Response> Try(const std::string& method,
                                const google::protobuf::MessageLite& request) {
    client::Admin patient(cluster.client_process().host(), cluster.routing(),
                          {seconds(20), seconds(20)});
    std::optional<client::Outcome<Response>> outcome;
    patient.Call<Response>(method, request, [&](auto answer) { outcome = std::move(answer); });
    cluster.world().RunUntil([&] { return outcome.has_value(); }, seconds(60));
    return outcome.value();
  }
  template <class Response>
  Response Call(const std::string& method, const google::protobuf::MessageLite& request) {
    const auto outcome = Try<Response>(method, request);
    EXPECT_TRUE(outcome) << method << ": " << outcome.error().message;
    return outcome.value_or(Response());
  }

  RestoreClusterResponse Restore(bool validate_only = false,
                                 admin::v1::RestoreClusterRequest request = {}) {
    request.set_validate_only(validate_only);
    const auto response = Call<RestoreClusterResponse>("Restores/RestoreCluster", request);
    EXPECT_TRUE(changes.AwaitNodes());
    return response;
  }
  std::string WhyNotRestored(const admin::v1::RestoreClusterRequest& request = {}) {
    const auto outcome = Try<RestoreClusterResponse>("Restores/RestoreCluster", request);
    return outcome ? "it was restored" : outcome.error().message;
  }

  void Produce(const std::string& topic, const Values& values) {
    const host::Host host = cluster.client_process().host();
    client::Producer producer(host, cluster.routing(), {}, [](const auto& settled) {
      EXPECT_TRUE(settled.answer) << settled.answer.error().message;
    });
    for (const std::string& value : values) {
      producer.Send(topic, {.value = Bytes::FromString(value), .timestamp = host.clock.WallNow()});
    }
    EXPECT_TRUE(cluster.world().RunUntil([&] { return producer.idle(); }, seconds(60)));
  }
  Values Read(const std::string& topic) {
    Values values;
    bool has_ended = false;
    const auto collect = [&](PartitionIndex, const std::vector<client::ReadRecord>& records) {
      for (const auto& each : records) values.push_back(each.value.value_or(Bytes()).ToString());
    };
    const auto end = [&](const Answer<void>& how) {
      EXPECT_TRUE(how) << how.error().message;
      has_ended = true;
    };
    client::Consumer consumer(cluster.client_process().host(), cluster.routing(),
                              {.topic = topic, .until_end = true},
                              {.records = collect, .end = end});
    consumer.Start();
    EXPECT_TRUE(cluster.world().RunUntil([&] { return has_ended; }, seconds(60)));
    return values;
  }

  std::string LeaderOf(const std::string& topic) {
    const metadata::Image& image = cluster.metadata();
    const PartitionId id{image.TopicNamed(topic)->id, PartitionIndex(0)};
    return cluster.NodeName(image.partitions.Find(id)->leader.value());
  }
  WallTime Now() { return cluster.client_process().host().clock.WallNow(); }
  void DeleteTopic(const std::string& topic) {
    EXPECT_TRUE(changes.Change("Topics/DeleteTopic",
                               Named<admin::v1::DeleteTopicRequest>("topics/" + topic)));
  }
  void Trim(const std::string& topic, int64_t before) {
    auto request = Named<admin::v1::TrimRecordsRequest>("topics/" + topic);
    request.set_offset(before);
    Call<admin::v1::TrimRecordsResponse>("Records/TrimRecords", request);
  }

  ProducerId NextProducerId() {
    std::optional<client::Outcome<Bytes>> outcome;
    cluster.routing().Call("/weir.log.v1.Log/InitProducer", {}, {},
                           [&](client::Outcome<Bytes> answer) { outcome = std::move(answer); });
    cluster.world().RunUntil([&] { return outcome.has_value(); }, seconds(60));
    log::v1::InitProducerResponse response;
    EXPECT_TRUE(response.ParseFromString(outcome.value().value().ToString()));
    return ProducerId(response.producer_id());
  }

  void Seek(const std::string& group, const std::string& topic, int64_t offset) {
    auto request = Named<admin::v1::SeekGroupRequest>("groups/" + group);
    request.add_topics(topic);
    request.set_offset(offset);
    Call<admin::v1::SeekGroupResponse>("Groups/SeekGroup", request);
  }
  // As in "classic 7".
  std::string PositionOf(const std::string& group) {
    const auto found = Call<admin::v1::Group>("Groups/GetGroup",
                                              Named<admin::v1::GetGroupRequest>("groups/" + group));
    if (found.positions().empty()) return "none";
    return found.protocol() + " " + std::to_string(found.positions(0).committed());
  }

  // A restore lacks nothing that is older.
  void PassLossWindow() { cluster.world().RunFor(kLossWindow); }

  Cluster cluster;
  SecurityAdmin changes{cluster};
};

class Restore : public testing::Test {
 protected:
  void SetUp() override {
    PlantBugFromEnvironment();
    old_ = std::make_unique<Site>(1, bucket_);
    old_->Configure(
        {{"weir.remote.loss.window.ms", "4000"}, {"offsets.topic.num.partitions", "2"}});
    ASSERT_TRUE(old_->cluster.CreateTopic("orders", 1, 3, {{"remote.storage.enable", "true"}}));
    old_->Produce("orders", Numbers(0, 10));
    old_->Seek("billing", "orders", 4);
    old_->PassLossWindow();
  }

  void DenyPuts(const std::string& part) {
    bucket_->Intercept([part](const sim::BucketRequest& request) {
      const bool is_denied =
          request.operation == sim::BucketOperation::kPut && request.key.contains(part);
      return is_denied ? std::optional(sim::BucketOutcome::kDenied) : std::nullopt;
    });
  }
  // The old cluster goes on, so one run gives many moments of loss.
  std::shared_ptr<sim::SimBucket> CopyOfBucket() const {
    auto copy = std::make_shared<sim::SimBucket>(1);
    copy->objects() = bucket_->objects();
    return copy;
  }

  void LoseOldCluster() {
    old_.reset();
    bucket_->Intercept({});
  }

  std::shared_ptr<sim::SimBucket> bucket_ = std::make_shared<sim::SimBucket>(1);
  std::unique_ptr<Site> old_;
};

}  // namespace weir::cluster
