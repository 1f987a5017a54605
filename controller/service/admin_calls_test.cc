// SPDX-License-Identifier: Apache-2.0
// A controller that finds out whether it still leads when the test says so.
#include "controller/service/admin_calls.h"

#include <gtest/gtest.h>

#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "common/machine/testing/fake_machine_log.h"
#include "proto/admin/admin.pb.h"
#include "tests/sim/world.h"

namespace weir::service {
namespace {

using admin::v1::DeleteTopicRequest;
using admin::v1::DeleteTopicResponse;
using admin::v1::GetClusterRequest;
using admin::v1::GetClusterResponse;

struct Deaf final : MetadataDriver::Observer {
  void OnPublished(const metadata::Image&, const metadata::Image&, machine::Position,
                   const Bytes&) override {}
  void OnRestored(const metadata::Image&, const metadata::Image&, machine::Position) override {}
  void OnActive(int64_t) override {}
  void OnInactive() override {}
};

class AdminCall : public testing::Test {
 protected:
  AdminCall() { log_.Serve(&machine_); }

  void Lead() {
    log_.Lead(1);
    log_.CommitAll();
  }

  void Call(const host::UnaryMethod& method, const google::protobuf::Message& request) {
    method({}, edge::Encode(request).front(),
           [this](const host::CallStatus& status, const Pieces&) {
             reason_ = status.ok() ? "OK" : edge::ReasonOf(status).reason;
           });
    world_.RunFor(std::chrono::milliseconds(1));
  }
  void FindOut(bool leads) {
    ASSERT_EQ(asked_.size(), 1u);
    std::exchange(asked_, {}).front()(leads);
    world_.RunFor(std::chrono::milliseconds(1));
  }

  // There is no topic.
  void Delete(const std::string& request_id) {
    DeleteTopicRequest request;
    request.set_request_id(request_id);
    Call(calls_.Change<DeleteTopicResponse>([](const DeleteTopicRequest&) {
      return Answer<decide::Command>(decide::DeleteTopic{"orders", std::nullopt});
    }),
         request);
  }
  void Read() {
    Call(calls_.Read([](const metadata::Image&, const GetClusterRequest&) {
      return Answer<GetClusterResponse>(GetClusterResponse());
    }),
         GetClusterRequest());
  }

  sim::World world_{1};
  host::Host host_ = world_.AddProcess("controller-1").host();
  machine::FakeMachineLog log_;
  Deaf deaf_;
  MetadataDriver machine_{decide::MetadataMachine(ControllerId(1)), log_, deaf_,
                          [this](Task0 task) { host_.strand.Post(std::move(task)); }};
  ActiveController active_{[] { return std::nullopt; }};
  std::deque<Callback<void(bool)>> asked_;
  AdminCalls calls_{host_, &machine_, &active_,
                    [this](auto done) { asked_.push_back(std::move(done)); }};
  // Of the last answer; empty: there is none yet.
  std::string reason_;
};

TEST_F(AdminCall, IsSentOnByAControllerThatIsNotActive) {
  Read();
  EXPECT_EQ(reason_, "NOT_ACTIVE_CONTROLLER");
  EXPECT_TRUE(asked_.empty());
}

TEST_F(AdminCall, IsAnsweredFromTheImageOnceTheQuorumHasConfirmedTheLead) {
  Lead();
  Read();
  EXPECT_EQ(reason_, "");
  FindOut(true);
  EXPECT_EQ(reason_, "OK");
  Read();
  FindOut(false);
  EXPECT_EQ(reason_, "NOT_ACTIVE_CONTROLLER");
}

TEST_F(AdminCall, WithoutARequestIdIsRefusedOnlyByWhoStillLeads) {
  Lead();
  Delete("");
  EXPECT_EQ(reason_, "");
  FindOut(false);
  EXPECT_EQ(reason_, "NOT_ACTIVE_CONTROLLER");
  Delete("");
  FindOut(true);
  EXPECT_EQ(reason_, "UNKNOWN_TOPIC_OR_PARTITION");
}

TEST_F(AdminCall, WithARequestIdIsDecidedAtOnce) {
  Lead();
  Delete(std::string(16, 'r'));
  EXPECT_EQ(reason_, "UNKNOWN_TOPIC_OR_PARTITION");
  EXPECT_TRUE(asked_.empty());
}

// Fingerprints are in the metadata log: with another one, a retry after an upgrade is refused.
TEST(Fingerprint, IsTheSameInEveryVersion) {
  DeleteTopicRequest request;
  request.set_name("topics/orders");
  EXPECT_EQ(FingerprintOf(request), 0xf5098ecdu);
}

TEST_F(AdminCall, IsRepeatedFromAnAnswerThatHasNoFingerprint) {
  Lead();
  const std::string id(16, 'r');
  const decide::DeleteTopic command{"orders", RequestId::FromBytes(id)};
  machine_.Submit(command, {}, [](const auto&) {});
  log_.CommitAll();
  DeleteTopicRequest request;
  request.set_request_id(id);
  Call(calls_.Change<DeleteTopicResponse>(
           [&](const DeleteTopicRequest&) { return Answer<decide::Command>(command); }),
       request);
  EXPECT_EQ(reason_, "UNKNOWN_TOPIC_OR_PARTITION");
}

}  // namespace
}  // namespace weir::service
