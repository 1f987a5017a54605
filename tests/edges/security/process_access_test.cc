// SPDX-License-Identifier: Apache-2.0
// What processes may say to each other: their own ids, and their clients' calls in envelopes.
#include <gtest/gtest.h>

#include <string>

#include "common/access/grpc/change_audit.h"
#include "common/access/grpc/envelope.h"
#include "controller/controller.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/security.pb.h"
#include "proto/node/forwarding.pb.h"
#include "proto/raft/raft.pb.h"
#include "proto/raft/stops.pb.h"
#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

using security::Operation;
using security::ProcessRole;
using security::Resource;

constexpr char kCreateTopic[] = "/weir.admin.v1.Topics/CreateTopic";
constexpr char kGetTopic[] = "/weir.admin.v1.Topics/GetTopic";
constexpr char kTestify[] = "/weir.node.v1.Witness/Testify";

std::string EnvelopeOf(security::Identity identity, const std::string& method,
                       const std::string& request) {
  const host::Caller client{.address = "10.0.0.1:40000",
                            .identity = std::make_shared<security::Identity>(std::move(identity))};
  return Join(access::EncodeEnvelope({client, method, Bytes::FromString(request)})).ToString();
}

class ProcessAccess : public SecuredPortsTest {
 protected:
  using SecuredPortsTest::SecuredPortsTest;

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(SecuredPortsTest::SetUp());
    AddCaller("as-node-9", cluster::ProcessCertificate(ProcessRole::kNode, 9));
    AddCaller("as-controller-3", cluster::ProcessCertificate(ProcessRole::kController, 3));
  }

  Received Forward(const std::string& envelope) {
    return Call("as-node-9", ControllerPort(), node::v1::Forwarding::kForward.name, envelope);
  }
};

TEST_F(ProcessAccess, ANodeSpeaksOnlyUnderItsOwnId) {
  struct Case {
    host::Endpoint port;
    std::string method;
    std::string before_id;
    std::string after_id;
  };
  for (const auto& [port, method, before_id, after_id] :
       {Case{ControllerPort(), "/weir.node.v1.Sessions/Open", "register { node_id: ", "}"},
        Case{ControllerPort(), "/weir.node.v1.HealthReports/Report", "node_id: ", ""},
        Case{kInternalPort, "/weir.node.v1.Replication/Follow", "node_id: ", ""}}) {
    EXPECT_TRUE(
        Call("as-node-9", port, method, Request(method, before_id + "9" + after_id)).is_admitted())
        << method;
    EXPECT_TRUE(
        Call("as-node-9", port, method, Request(method, before_id + "2" + after_id)).is_denied())
        << method;
  }
  Wait(std::chrono::seconds(2));
  EXPECT_FALSE(audit_.LinesWith({"weir://simulated/node/9", "Sessions/Open", "denied"}).empty());
}

TEST_F(ProcessAccess, AControllerAsksOnlyForItsOwnStop) {
  for (const metadata::Voter& voter : std::vector(cluster_.metadata().voters)) {
    raft::v1::AskToStopRequest request;
    request.set_directory_id(voter.directory.ToBytes());
    const Received asked = Call("as-controller-3", ControllerPort(),
                                "/weir.raft.v1.Stops/AskToStop", request.SerializeAsString());
    EXPECT_EQ(asked.is_admitted(), voter.id == ControllerId(3)) << voter.id;
  }
}

TEST_F(ProcessAccess, EveryRaftMessageNamesItsSender) {
  AddCaller("as-controller-9", cluster::ProcessCertificate(ProcessRole::kController, 9));
  const metadata::Voter receiver = cluster_.metadata().voters.front();
  raft::v1::Message message;
  message.set_cluster_id(cluster_.metadata().cluster_id.ToBytes());
  message.set_from(9);
  message.set_from_directory("0123456789abcdef");
  message.set_to(receiver.id.value());
  message.set_to_directory(receiver.directory.ToBytes());
  message.mutable_vote_request()->set_pre_vote(true);
  const auto exchange = Open("as-controller-9", receiver.endpoint, "/weir.raft.v1.Peers/Exchange",
                             message.SerializeAsString());
  Wait(std::chrono::milliseconds(100));
  ASSERT_FALSE(exchange->has_ended) << exchange->status;
  message.set_from(2);
  exchange->stream->Send({Bytes::FromString(message.SerializeAsString())});
  Wait(std::chrono::milliseconds(100));
  EXPECT_TRUE(exchange->is_denied()) << exchange->status;
}

TEST_F(ProcessAccess, ANodeCreatesOnlyInternalTopicsAsItself) {
  auto create = [&](const std::string& topic) {
    return Call("as-node-9", ControllerPort(), kCreateTopic,
                Request(kCreateTopic, "validate_only: true topic: '" + topic + "'"));
  };
  EXPECT_TRUE(create("__consumer_offsets").is_admitted());
  EXPECT_TRUE(create("returns").is_denied());
}

TEST_F(ProcessAccess, APasswordBesideTheCertificateOfAProcessIsThatUser) {
  ASSERT_TRUE(security_.CreateUser("alice"));
  ASSERT_TRUE(security_.AddAcls(
      {cluster::Allow("User:alice", Operation::kDescribe, Resource::Topic("orders"))}));
  sim::Credentials both = cluster::PasswordCredentials("alice", cluster::PasswordOf("alice"));
  both.certificate = cluster::ProcessCertificate(ProcessRole::kNode, 9).certificate;
  AddCaller("alice", both);
  EXPECT_TRUE(CallAdmin("alice", "Topics/GetTopic", "name: 'topics/orders'").status.ok());
  EXPECT_TRUE(CallAdmin("alice", "Topics/GetTopic", "name: 'topics/payroll'").is_denied());
}

TEST_F(ProcessAccess, TheControllerAuthorizesTheClientInAnEnvelope) {
  security::Acl acl =
      cluster::Allow("Group:sales", Operation::kDescribe, Resource::Topic("orders"));
  acl.host = "10.0.0.1";
  ASSERT_TRUE(security_.AddAcls({acl}));
  const std::string get = Request(kGetTopic, "name: 'topics/orders'");
  EXPECT_TRUE(Forward(EnvelopeOf({"User:alice", {"Group:sales"}}, kGetTopic, get)).status.ok());
  EXPECT_TRUE(Forward(EnvelopeOf({"User:alice"}, kGetTopic, get)).is_denied());
  EXPECT_TRUE(Forward(EnvelopeOf({}, kGetTopic, get)).is_denied());
  // A process would be exempt from ACLs.
  const security::Identity process{.principal = "User:alice",
                                   .process = security::ProcessIdentity{"simulated"}};
  EXPECT_TRUE(Forward(EnvelopeOf(process, kGetTopic, get)).is_denied());
  const security::Identity deleted{.principal = "User:admin",
                                   .method = security::LoginMethod::kPassword};
  EXPECT_TRUE(Forward(EnvelopeOf(deleted, kGetTopic, get)).is_unauthenticated());
}

TEST_F(ProcessAccess, AnEnvelopeHoldsOnlyAnAdminCallAndComesOnlyFromANode) {
  const security::Identity admin{"User:admin"};
  EXPECT_TRUE(
      Forward(EnvelopeOf(admin, "/weir.node.v1.DelegationTokens/CreateToken", "")).is_denied());
  for (const char* method :
       {node::v1::Forwarding::kForward.name, "/weir.raft.v1.Birth/Found", "/nothing"}) {
    EXPECT_EQ(Forward(EnvelopeOf(admin, method, "")).reason(), "UNSUPPORTED_VERSION") << method;
  }
  EXPECT_EQ(Forward("\xff").reason(), "INVALID_REQUEST");
  EXPECT_EQ(Forward("").reason(), "INVALID_REQUEST");

  const std::string envelope = EnvelopeOf(admin, "/weir.admin.v1.Cluster/GetCluster", "");
  EXPECT_TRUE(Forward(envelope).status.ok());
  for (const char* caller : {kAdmin, "as-controller-3", "anonymous"}) {
    EXPECT_FALSE(Call(caller, ControllerPort(), node::v1::Forwarding::kForward.name, envelope)
                     .is_admitted());
  }
  EXPECT_FALSE(served_.at(kClientPort).contains(node::v1::Forwarding::kForward.name));
}

TEST_F(ProcessAccess, AChangeIsAuditedOnceUnderItsClientAndWithoutSecrets) {
  AddUser("alice", {May(Operation::kAlter, Resource::Cluster())});
  const std::string create = "name: 'users/bob' password: 'opensesame'";
  ASSERT_TRUE(CallAdmin("alice", "Users/CreateUser", create + " validate_only: true").status.ok());
  ASSERT_TRUE(CallAdmin("alice", "Users/CreateUser", create).status.ok());
  ASSERT_FALSE(CallAdmin("alice", "Users/DeleteUser", "name: 'users/carol'").status.ok());
  CallAdmin(kAdmin, "Groups/DeleteGroup", "name: 'groups/g'");
  CallAdmin(kAdmin, "Groups/DeleteGroupOffsets", "name: 'groups/h' topic: 'orders'");
  // An orderly stop writes what is still buffered.
  ASSERT_TRUE(cluster_.Stop({"node-1", *cluster_.Resolve("active controller")}));
  EXPECT_EQ(audit_.LinesWith({"change", "Users/CreateUser"}).size(), 1);
  EXPECT_EQ(
      audit_.LinesWith({"Users/CreateUser", "User:alice", "\"alice", "\"client\"", "users/bob"})
          .size(),
      1);
  EXPECT_EQ(audit_.LinesWith({"Users/DeleteUser", "RESOURCE_NOT_FOUND"}).size(), 1);
  EXPECT_EQ(audit_.LinesWith({"Groups/DeleteGroup", "User:admin", "groups/g"}).size(), 1);
  EXPECT_EQ(audit_.LinesWith({"Groups/DeleteGroupOffsets", "User:admin", "groups/h"}).size(), 1);
  EXPECT_TRUE(audit_.LinesWith({"opensesame"}).empty());
}

TEST(AuditText, HasNoSecretsAndIsOneBoundedLine) {
  admin::v1::UpdateCredentialsRequest credentials;
  credentials.set_name("users/a\nb");
  credentials.add_set()->set_salt("some salt");
  credentials.mutable_set(0)->set_salted_password("some secret");
  EXPECT_EQ(access::AuditTextOf(credentials),
            R"(name: "users/a\nb" set { salt: [redacted] salted_password: [redacted] })");

  admin::v1::DeleteUserRequest deletion;
  deletion.set_request_id(std::string(16, '\xa7'));
  EXPECT_EQ(access::AuditTextOf(deletion), "request_id: a7a7a7a7a7a7a7a7a7a7a7a7a7a7a7a7");
  deletion.Clear();
  deletion.set_name("users/Zoë Müller");
  EXPECT_EQ(access::AuditTextOf(deletion), R"(name: "users/Zoë Müller")");

  admin::v1::UpdateConfigsRequest configs;
  for (const char* key : {"ssl.key.password", "retention.ms"}) {
    admin::v1::Config* config = configs.add_set();
    config->set_key(key);
    config->set_value("1234");
  }
  EXPECT_EQ(access::AuditTextOf(configs), R"(set { key: "ssl.key.password" value: [redacted] } )"
                                          R"(set { key: "retention.ms" value: "1234" })");
  for (int i = 0; i < 1000; ++i) configs.add_reset(std::string(1000, 'x'));
  EXPECT_LT(access::AuditTextOf(configs).size(), 64 << 10);
  EXPECT_TRUE(access::AuditTextOf(configs).ends_with("..."));
}

TEST_F(ProcessAccess, AStandbyRedirectsBeforeItChecksAnything) {
  AddUser("bob");
  const host::Endpoint standby =
      ControllerPort() == "controller-1:9190" ? "controller-2:9190" : "controller-1:9190";
  EXPECT_EQ(Call("bob", standby, kGetTopic, ProbeOf(kGetTopic)).reason(), "NOT_ACTIVE_CONTROLLER");
}

TEST_F(ProcessAccess, WithoutMetadataOnlySuperUsersAndRecoveryAreServed) {
  AddUser("alice",
          {May(Operation::kAll, Resource::Cluster()), May(Operation::kAll, Resource::Topic("*"))});
  const std::string fetch = "/weir.log.v1.Log/Fetch";
  const std::string request = ProbeOf(fetch);
  for (const std::string& name : cluster_.controller_names()) cluster_.Kill(name);
  cluster_.Kill("node-1");
  cluster_.Restart("node-1");
  Wait(std::chrono::seconds(2));
  EXPECT_EQ(Call("alice", kClientPort, kTestify, "").reason(), "BROKER_NOT_AVAILABLE");
  EXPECT_EQ(Call("alice", kClientPort, fetch, request).reason(), "BROKER_NOT_AVAILABLE");
  EXPECT_TRUE(Call(kAdmin, kClientPort, kTestify, "").status.ok());
  EXPECT_TRUE(Call("as-controller-3", kClientPort, kTestify, "").status.ok());
}

security::Settings MigrationSettings(security::AuthorizationMode mode) {
  security::Settings settings = cluster::SecuredSettings();
  settings.tls.internal_mode = security::InternalTls::kAccept;
  settings.migrating = {std::string(security::kClientListener)};
  settings.authorization.mode = mode;
  return settings;
}

class EnforcingMigration : public ProcessAccess {
 protected:
  EnforcingMigration() : ProcessAccess(MigrationSettings(security::AuthorizationMode::kEnforce)) {}
};

TEST_F(EnforcingMigration, TrustsAPlaintextPeerOnlyForInternalMethodsAtInternalPorts) {
  const std::string follow = "/weir.node.v1.Replication/Follow";
  const std::string as_node_2 = Request(follow, "node_id: 2");
  EXPECT_TRUE(Call("anonymous", kInternalPort, follow, as_node_2).is_admitted());
  EXPECT_TRUE(Call("as-node-9", kInternalPort, follow, as_node_2).is_denied());
  EXPECT_TRUE(Call(kAdmin, kInternalPort, follow, as_node_2).is_denied());

  const std::string internal =
      Request(kCreateTopic, "validate_only: true topic: '__consumer_offsets'");
  EXPECT_TRUE(Call("anonymous", ControllerPort(), kCreateTopic, internal).is_admitted());
  EXPECT_TRUE(Call("anonymous", ControllerPort(), kCreateTopic, ProbeOf(kCreateTopic)).is_denied());
  EXPECT_TRUE(Call("anonymous", kClientPort, kCreateTopic, internal).is_denied());
  EXPECT_TRUE(Call("anonymous", kClientPort, kTestify, "").is_denied());
}

class LoggingMigration : public ProcessAccess {
 protected:
  LoggingMigration() : ProcessAccess(MigrationSettings(security::AuthorizationMode::kLog)) {}
};

TEST_F(LoggingMigration, ServesAnonymousClientsAndRecordsWhatWouldBeDenied) {
  EXPECT_TRUE(CallAdmin("anonymous", "Topics/CreateTopic", "topic: 'returns'").status.ok());
  EXPECT_EQ(CallAdmin("anonymous", "Topics/ListTopics", "")
                .As<admin::v1::ListTopicsResponse>()
                .topics_size(),
            3);
  AddCaller("guesser", cluster::PasswordCredentials("admin", "a guess"));
  EXPECT_TRUE(CallAdmin("guesser", "Topics/ListTopics", "").is_unauthenticated());
  Wait(std::chrono::seconds(2));
  EXPECT_FALSE(
      audit_.LinesWith({"would_deny", "User:ANONYMOUS", "CreateTopic", "returns"}).empty());
}

}  // namespace
}  // namespace weir::edges
