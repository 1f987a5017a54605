// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/tenants/tenant.h"

#include <glog/logging.h>

#include <array>
#include <chrono>
#include <utility>

#include "client/driver/record_bytes.h"
#include "common/edge/methods.h"
#include "common/records/batch_builder.h"
#include "proto/log/log.pb.h"
#include "storage/kafka/schema/produce.h"
#include "tests/cluster/security_admin.h"
#include "tests/kafka/fetch_session.h"
#include "tests/kafka/routing.h"

namespace weir::workload {
namespace {

constexpr Duration kTenantPauseMax = std::chrono::milliseconds(400);
// Checking a password costs milliseconds of real time.
constexpr Duration kPauseAfterRefusedLogin = std::chrono::seconds(1);
constexpr Duration kTenantTimeout = std::chrono::seconds(3);
constexpr int32_t kTenantWaitMs = 1000;

// What does not depend on the protocol.
class TenantLoop : public Tenant {
 public:
  TenantLoop(TenantScene& scene, host::Host host, TenantShape shape)
      : scene_(scene), host_(host), shape_(std::move(shape)) {}

  void Begin() override { Pause(); }

 protected:
  // Each ends with one call of Pause.
  virtual void Write(const checker::Attempt& attempt, size_t record, Bytes batch) = 0;
  virtual void Read(const checker::Attempt& attempt) = 0;

  void Pause() { Pause(Duration(host_.random.Next() % kTenantPauseMax.count())); }
  void Pause(Duration time) {
    host_.strand.RunAt(host_.clock.Now() + time, lifetime_.Bind([this] { Step(); }));
  }

  // A reader that has got records asks again at once, so that it is mostly waiting.
  void Delivered(const checker::Attempt& fetch, const Bytes& batches) {
    if (batches.empty()) return Pause();
    const auto records = client::DecodeBatches(batches);
    CHECK(records) << records.error();
    for (const client::ReadRecord& record : *records) {
      scene_.history.Delivered(fetch, std::stoul(record.value.value_or(Bytes()).ToString()));
      next_offset_ = record.offset.value() + 1;
    }
    Pause({});
  }

  checker::Attempt EndedNow(checker::Attempt attempt) const {
    attempt.ended = now();
    return attempt;
  }
  static std::string HostOf(NodeId node) { return "node-" + std::to_string(node.value()); }

  Instant now() const { return scene_.cluster.world().now(); }
  TopicId topic_id() const { return scene_.image.TopicNamed(scene_.topic)->id; }
  TenantScene& scene() const { return scene_; }
  const host::Host& host() const { return host_; }
  const TenantShape& shape() const { return shape_; }
  int64_t next_offset() const { return next_offset_; }
  const Lifetime& lifetime() const { return lifetime_; }

 private:
  void Step() {
    if (scene_.has_ended) return;
    const NodeId leader =
        scene_.image.partitions.Find({topic_id(), PartitionIndex(shape_.partition)})->leader;
    // A node that has just started leads nothing, and is asked all the same.
    const auto nodes = static_cast<uint64_t>(scene_.cluster.node_names().size());
    const bool strays = leader == kNoNode || host_.random.Next() % 16 == 0;
    const NodeId node =
        strays ? NodeId(static_cast<int32_t>(1 + (host_.random.Next() % nodes))) : leader;
    const checker::Attempt attempt{.user = shape_.user, .node = node, .began = now()};
    if (!shape_.writes) return Read(attempt);
    const size_t record = scene_.history.WriteSent(attempt);
    records::BatchBuilder batch;
    batch.Add(host_.clock.WallNow(), shape_.user, std::to_string(record));
    Write(attempt, record, batch.Build());
  }

  TenantScene& scene_;
  const host::Host host_;
  const TenantShape shape_;
  int64_t next_offset_ = 0;
  Lifetime lifetime_;
};

class OverKafka final : public TenantLoop {
 public:
  using TenantLoop::TenantLoop;

 private:
  static constexpr auto kDenied = static_cast<int16_t>(ErrorCode::kTopicAuthorizationFailed);

  void Write(const checker::Attempt& attempt, size_t record, Bytes batch) override {
    kafka::ProduceRequest request{.acks = -1, .timeout_ms = kTenantWaitMs};
    request.topic_data.push_back(
        {.name = scene().topic,
         .topic_id = topic_id(),
         .partition_data = {{.index = shape().partition, .records = Pieces{std::move(batch)}}}});
    const int version = kafka::DrawVersion<kafka::ProduceApi>(host().random);
    Send<kafka::ProduceApi>(attempt, request, version, [this, record](const auto& response) {
      if (response.responses.at(0).partition_responses.at(0).error_code == kDenied) {
        scene().history.WriteDenied(record, now());
      } else {
        scene().history.WriteAnswered(record, now());
      }
      Pause();
    });
  }

  void Read(const checker::Attempt& attempt) override {
    ConnectTo(attempt);
    kafka::FetchRequest request =
        session_.Ask({{shape().partition, {.offset = next_offset()}}}, scene().topic, topic_id());
    request.max_wait_ms = kTenantWaitMs;
    request.min_bytes = 1;
    Send<kafka::FetchApi>(attempt, request, fetch_version_, [this, attempt](const auto& response) {
      if (!session_.Heard(&response) || response.responses.empty()) return Pause({});
      const auto& partition = response.responses.at(0).partitions.at(0);
      if (partition.error_code == kDenied) scene().history.ReadDenied(EndedNow(attempt));
      Delivered(EndedNow(attempt), Join(partition.records.value_or(Pieces())));
    });
  }

  void ConnectTo(const checker::Attempt& attempt) {
    if (client_ && !client_->ended() && login_.node == attempt.node) return;
    constexpr std::array kMechanisms = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"};
    const kafka::Login login{.mechanism = kMechanisms.at(host().random.Next() % kMechanisms.size()),
                             .user = attempt.user,
                             .password = cluster::PasswordOf(attempt.user)};
    login_ = attempt;
    session_ = kafka::FetchSession(host().random.Next() % 2 == 0);
    fetch_version_ = kafka::DrawVersion<kafka::FetchApi>(host().random);
    client_ = std::make_unique<kafka::Client>(
        host(), HostOf(attempt.node) + ":9092", [this] { GiveUp(); },
        kafka::ClientOptions{.login = login});
  }

  template <class Api, class Heard>
  void Send(const checker::Attempt& attempt, const typename Api::Request& request, int version,
            Heard heard) {
    ConnectTo(attempt);
    timeout_ = host().strand.RunAt(host().clock.Now() + kTenantTimeout,
                                   lifetime().Bind([this] { GiveUp(); }));
    client_->Send<Api>(request, version, [this, heard](const kafka::Received<Api>& received) {
      host().strand.Cancel(std::exchange(timeout_, 0));
      if (login_.ended == Instant::Never()) {
        login_.ended = now();
        scene().history.LoggedIn(login_);
      }
      heard(received.response);
    });
  }

  void GiveUp() {
    if (timeout_ == 0) return;
    host().strand.Cancel(std::exchange(timeout_, 0));
    const bool is_refused = std::exchange(client_, nullptr)->login_error() != 0;
    if (!is_refused) return Pause();
    scene().history.LoginRefused(EndedNow(login_));
    Pause(kPauseAfterRefusedLogin);
  }

  std::unique_ptr<kafka::Client> client_;
  checker::Attempt login_;
  kafka::FetchSession session_{false};
  int fetch_version_ = 0;
  // 0 unless a request is in flight.
  host::Strand::TimerId timeout_ = 0;
};

class OverGrpc final : public TenantLoop {
 public:
  using TenantLoop::TenantLoop;

 private:
  void Write(const checker::Attempt& attempt, size_t record, Bytes batch) override {
    log::v1::AppendRequest request;
    request.set_acks(-1);
    request.set_timeout_ms(kTenantWaitMs);
    request.set_records(batch.ToString());
    Call(attempt, "Append", request, [this, record](const host::CallStatus& status, const Bytes&) {
      if (status.ok()) scene().history.WriteAnswered(record, now());
      if (IsDenial(status)) scene().history.WriteDenied(record, now());
      Pause();
    });
  }

  void Read(const checker::Attempt& attempt) override {
    log::v1::FetchRequest request;
    request.set_offset(next_offset());
    request.set_max_wait_ms(kTenantWaitMs);
    Call(attempt, "Fetch", request,
         [this, attempt](const host::CallStatus& status, const Bytes& message) {
           if (IsDenial(status)) scene().history.ReadDenied(EndedNow(attempt));
           log::v1::FetchResponse response;
           CHECK(edge::Decode(message, &response));
           Delivered(EndedNow(attempt), Bytes::FromString(response.records()));
         });
  }

  static bool IsDenial(const host::CallStatus& status) {
    return status.code == host::StatusCode::kPermissionDenied;
  }

  // Each call is a login.
  template <class Request, class Heard>
  void Call(const checker::Attempt& attempt, const std::string& method, Request request,
            Heard heard) {
    request.set_topic_id(topic_id().ToBytes());
    request.set_partition(shape().partition);
    auto done = [this, attempt, heard](const host::CallStatus& status, const Bytes& message) {
      if (status.code != host::StatusCode::kUnauthenticated) return heard(status, message);
      scene().history.LoginRefused(EndedNow(attempt));
      Pause(kPauseAfterRefusedLogin);
    };
    host().network.Call(HostOf(attempt.node) + ":9292", "/weir.log.v1.Log/" + method,
                        edge::Encode(request), kTenantTimeout, lifetime().Bind(std::move(done)));
  }
};

}  // namespace

std::unique_ptr<Tenant> KafkaTenant(TenantScene& scene, host::Host host, TenantShape shape) {
  return std::make_unique<OverKafka>(scene, host, std::move(shape));
}

std::unique_ptr<Tenant> GrpcTenant(TenantScene& scene, host::Host host, TenantShape shape) {
  return std::make_unique<OverGrpc>(scene, host, std::move(shape));
}

}  // namespace weir::workload
