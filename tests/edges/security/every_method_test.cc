// SPDX-License-Identifier: Apache-2.0
// Every gRPC method that a port serves and every HTTP route, with the few that admit more callers
// named here. What is added later is called by these tests without being named.
#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>

#include "common/access/grpc/guard.h"
#include "common/access/grpc/rules/method_rules.h"
#include "common/host/login_check.h"
#include "storage/storage_node.h"
#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

using Names = std::set<std::string>;
using security::Operation;
using security::ProcessRole;
using security::Resource;

Names operator+(Names names, const Names& more) {
  names.insert(more.begin(), more.end());
  return names;
}

const Names kOpenToAll = {"Health/Check", "Health/Watch"};
const Names kBuiltInForUsers = kOpenToAll + Names{"ServerReflection/ServerReflectionInfo"};
// ListTopics, like the other listings, Locate and AppendStream, checks each item instead.
const Names kAtControllerForUsers =
    kBuiltInForUsers + Names{"Configs/ListConfigs", "Features/ListFeatures", "Topics/ListTopics"};
// These check the source topic or the owner of the route that they find.
const Names kOfRoutes = {"Routes/GetRoute",     "Routes/ListRoutes",  "Routes/PauseRoute",
                         "Routes/ResumeRoute",  "Routes/DeleteRoute", "Routes/SkipRouteRecords",
                         "Routes/SetRouteOwner"};
// GetSchema checks the subjects of the schema that it finds.
const Names kOfSchemas = {"Schemas/GetSchema", "Schemas/ListSubjects",
                          "Schemas/ListSchemaContexts"};
const Names kAtClientPortForUsers = kAtControllerForUsers + kOfRoutes + kOfSchemas +
                                    Names{"Log/Locate", "Log/AppendStream", "Groups/ListGroups",
                                          "Queues/ListQueues", "Transactions/ListTransactions"};

class EveryMethod : public SecuredPortsTest {
 protected:
  // As "Service/Method". All other methods of the port must refuse with `refusal`.
  Names Admitted(const std::string& caller, const host::Endpoint& port,
                 host::StatusCode refusal = host::StatusCode::kPermissionDenied) {
    Names admitted;
    for (const auto& [method, is_stream] : served_.at(port)) {
      const Received received = Call(caller, port, method, ProbeOf(method));
      if (received.is_admitted()) {
        admitted.insert(method.substr(method.rfind('.') + 1));
        continue;
      }
      EXPECT_EQ(received.status.code, refusal) << method;
      EXPECT_TRUE(received.reason().ends_with("_FAILED")) << method << ": " << received.reason();
      EXPECT_TRUE(received.messages.empty()) << method;
    }
    return admitted;
  }
};

TEST_F(EveryMethod, HasARuleAndEveryRuleHasAMethod) {
  Names served;
  for (const auto& [port, methods] : served_) {
    for (const auto& [method, is_stream] : methods) served.insert(method);
  }
  Names ruled;
  // A node has the rules of its features too.
  const access::Guard& guard = cluster_.node("node-1")->shards().front()->guard();
  for (const auto& [method, rule] : guard.rules()) ruled.emplace(method);
  for (const std::string& method : served) EXPECT_TRUE(ruled.contains(method)) << method;
  for (const std::string& method : ruled) EXPECT_TRUE(served.contains(method)) << method;
}

TEST_F(EveryMethod, WithoutARuleIsRefusedEvenWithSecurityOff) {
  const host::Host host = cluster_.client_process().host();
  access::SecurityServices services(host, {});
  const metadata::Image image;
  access::Guard guard(host, services, [&]() -> auto& { return image; });
  const host::UnaryMethod serve = [](const host::Caller&, const Bytes&, host::Reply reply) {
    reply(host::CallStatus::Ok(), {});
  };
  const std::string known = "/weir.admin.v1.Cluster/GetCluster";
  const std::string unknown = "/weir.admin.v1.Cluster/Unknown";
  auto methods = guard.Protect({{known, serve}, {unknown, serve}}, access::Port::kController);
  for (const auto& [name, method] : methods) {
    std::optional<host::StatusCode> code;
    std::get<host::UnaryMethod>(method)({}, {}, [&](auto status, auto) { code = status.code; });
    EXPECT_EQ(code, name == known ? host::StatusCode::kOk : host::StatusCode::kPermissionDenied);
  }
}

TEST_F(EveryMethod, OfAClientPortThatRequiresALoginHasALoginCheck) {
  const host::Host host = cluster_.client_process().host();
  const metadata::Image image;
  // Empty: the port has no check.
  auto check = [&](const security::Settings& settings, bool is_client_port,
                   const sim::Credentials& credentials = {}) {
    access::SecurityServices services(host, {.settings = settings});
    access::Guard guard(host, services, [&]() -> auto& { return image; });
    const host::Methods methods = guard.BuiltInMethods()({}, is_client_port);
    std::optional<host::StatusCode> code;
    if (!methods.contains(host::kLoginCheck)) return code;
    std::get<host::UnaryMethod>(methods.at(host::kLoginCheck))(
        {.certificate = credentials.certificate, .authorization = credentials.authorization}, {},
        [&](auto status, auto) { code = status.code; });
    return code;
  };
  using enum host::StatusCode;
  security::Settings settings = cluster::SecuredSettings();
  EXPECT_EQ(check(settings, true), kUnauthenticated);
  EXPECT_EQ(check(settings, true, {.authorization = "Garbage"}), kUnauthenticated);
  EXPECT_EQ(check(settings, true, cluster::UserCertificate("bob")), kOk);
  EXPECT_EQ(check(settings, true, cluster::ProcessCertificate(ProcessRole::kController, 1)), kOk);
  EXPECT_EQ(check(settings, false), std::nullopt);
  const std::string listener(security::kClientListener);
  settings.protocols[listener] = security::Protocol::kSsl;
  EXPECT_EQ(check(settings, true), std::nullopt);
  settings.protocols[listener] = security::Protocol::kSaslPlaintext;
  EXPECT_EQ(check(settings, true), kUnauthenticated);
  settings.migrating.insert(listener);
  EXPECT_EQ(check(settings, true), std::nullopt);
}

TEST_F(EveryMethod, RefusesAnAnonymousCallerAndAWrongPassword) {
  ASSERT_TRUE(security_.CreateUser("admin"));
  AddCaller("guesser", cluster::PasswordCredentials("admin", "a guess"));
  for (const host::Endpoint& port : Names{kClientPort, kInternalPort, ControllerPort()}) {
    EXPECT_EQ(Admitted("anonymous", port, host::StatusCode::kUnauthenticated), kOpenToAll) << port;
  }
  EXPECT_EQ(Admitted("guesser", kClientPort, host::StatusCode::kUnauthenticated), kOpenToAll);
}

TEST_F(EveryMethod, RefusesAUserWithoutAcls) {
  AddUser("bob");
  EXPECT_EQ(Admitted("bob", kClientPort), kAtClientPortForUsers);
  EXPECT_EQ(Admitted("bob", kInternalPort), kBuiltInForUsers);
  EXPECT_EQ(Admitted("bob", ControllerPort()), kAtControllerForUsers);
}

TEST_F(EveryMethod, OfTheClientPortAdmitsASuperUser) {
  EXPECT_EQ(Admitted(kAdmin, kClientPort).size(), served_.at(kClientPort).size());
}

TEST_F(EveryMethod, BetweenProcessesRefusesASuperUser) {
  for (const std::string& method : Admitted(kAdmin, kInternalPort)) {
    EXPECT_TRUE(kBuiltInForUsers.contains(method) || method.starts_with("Channelz/")) << method;
  }
  const Names admitted = Admitted(kAdmin, ControllerPort());
  for (const auto& [method, is_stream] : served_.at(ControllerPort())) {
    const bool is_for_bootstrap = method.contains(".Birth/") || method.contains(".Whereabouts/");
    const bool is_internal = method.starts_with("/weir.node.") ||
                             (method.starts_with("/weir.raft.") && !is_for_bootstrap);
    EXPECT_NE(admitted.contains(method.substr(method.rfind('.') + 1)), is_internal) << method;
  }
}

TEST_F(EveryMethod, ThatChangesSomethingRefusesAUserWhoMayOnlyLook) {
  std::vector<security::Acl> acls;
  for (const Resource resource : {Resource::Cluster(), Resource::Topic("*"), Resource::Group("*"),
                                  Resource::TransactionalId("*")}) {
    acls.push_back(May(Operation::kDescribe, resource));
    acls.push_back(May(Operation::kDescribeConfigs, resource));
  }
  AddUser("alice", acls);
  const Names reading = {"Log/Offsets", "Log/OffsetForTime", "Acls/ExplainAccess",
                         "Cluster/DescribeQuorum"};
  Names expected = kAtClientPortForUsers + reading;
  for (const auto& [method, is_stream] : served_.at(kClientPort)) {
    const bool reads = method.contains("/Get") || method.contains("/List");
    // A schema's text needs READ.
    if (reads && !method.ends_with("/GetLog") && !method.ends_with("/GetSchemaVersion"))
      expected.insert(method.substr(method.rfind('.') + 1));
  }
  EXPECT_EQ(Admitted("alice", kClientPort), expected);
}

TEST_F(EveryMethod, AdmitsANodeOnlyIfNodesCallIt) {
  AddCaller("a-node", cluster::ProcessCertificate(ProcessRole::kNode, std::nullopt));
  const Names at_controller = {"Sessions/Open",
                               "Whereabouts/Watch",
                               "Forwarding/Forward",
                               "HealthReports/Report",
                               "HealthReports/ReportSecurity",
                               "MirrorChanges/ChangeMirror",
                               "RemoteLogs/Claim",
                               "RemoteLogs/Commit",
                               "RemoteLogs/RegisterBackup",
                               "RemoteLogs/RestoreMetadata",
                               "ReplicaMoves/SwitchDirectory",
                               "RouteChanges/ChangeRoute",
                               "RouteChanges/GetMetadataIndex",
                               "DelegationTokens/CreateToken",
                               "DelegationTokens/RenewToken",
                               "DelegationTokens/ExpireToken"};
  EXPECT_EQ(Admitted("a-node", ControllerPort()), kOpenToAll + at_controller);
  const Names at_node = Admitted("a-node", kInternalPort);
  for (const auto& [method, is_stream] : served_.at(kInternalPort)) {
    if (method.starts_with("/grpc.")) continue;
    const bool is_for_controllers = method.contains(".CorruptRanges/");
    EXPECT_NE(at_node.contains(method.substr(method.rfind('.') + 1)), is_for_controllers) << method;
  }
  for (const std::string& method : Admitted("a-node", kClientPort)) {
    EXPECT_TRUE(at_node.contains(method)) << method;
  }
}

TEST_F(EveryMethod, AdmitsAControllerOnlyIfControllersCallIt) {
  AddCaller("a-controller", cluster::ProcessCertificate(ProcessRole::kController, std::nullopt));
  const Names at_controller = {"Peers/Exchange",
                               "Peers/ReadSnapshot",
                               "Birth/Describe",
                               "Birth/Found",
                               "Stops/AskToStop",
                               "Whereabouts/Watch",
                               "HealthReports/GetControllerDisk",
                               "HealthReports/ReportSecurity"};
  const Names at_internal_port = {"Load/GetLoad", "Audit/Append", "CorruptRanges/DescribeReplicas",
                                  "CorruptRanges/GiveUp"};
  const Names at_client_port = {"Load/GetLoad", "Witness/Testify"};
  EXPECT_EQ(Admitted("a-controller", ControllerPort()), kOpenToAll + at_controller);
  EXPECT_EQ(Admitted("a-controller", kInternalPort), kOpenToAll + at_internal_port);
  EXPECT_EQ(Admitted("a-controller", kClientPort), kOpenToAll + at_client_port);
}

security::Settings WithHttp(security::Protocol protocol) {
  security::Settings settings = cluster::SecuredSettings();
  settings.protocols[std::string(security::kHttpListener)] = protocol;
  return settings;
}

class EveryRoute : public SecuredPortsTest {
 protected:
  explicit EveryRoute(security::Settings settings = WithHttp(security::Protocol::kSaslSsl))
      : SecuredPortsTest(std::move(settings)) {}

  http::Response Get(const http::Page& page, const sim::Credentials& credentials) {
    std::optional<http::Response> response;
    page({.address = "10.0.0.1:40000",
          .certificate = credentials.certificate,
          .authorization = credentials.authorization},
         "", [&](http::Response got) { response = std::move(got); });
    EXPECT_TRUE(
        cluster_.world().RunUntil([&] { return response.has_value(); }, std::chrono::seconds(10)));
    return response.value_or(http::Response{.status = 0});
  }

  // On a node and on a controller. The probes are open to all.
  void ExpectStatus(const sim::Credentials& credentials, int status) {
    for (const char* process : {"node-1", "controller-1"}) {
      const http::Pages pages = introspections_.at(process)->Pages();
      EXPECT_TRUE(pages.contains("/metrics"));
      for (const auto& [path, page] : pages) {
        const bool is_probe = path == "/livez" || path == "/readyz";
        const http::Response response = Get(page, credentials);
        EXPECT_EQ(response.status, is_probe ? 200 : status) << process << path;
        const bool challenges =
            !response.headers.empty() && response.headers.front().first == "WWW-Authenticate";
        EXPECT_EQ(challenges, response.status == 401) << process << path;
      }
    }
  }

  void AllowToDescribeCluster(const std::string& principal) {
    ASSERT_TRUE(
        security_.AddAcls({cluster::Allow(principal, Operation::kDescribe, Resource::Cluster())}));
    Wait(std::chrono::seconds(1));
  }
};

TEST_F(EveryRoute, NeedsALoginAndDescribeOnTheCluster) {
  ASSERT_TRUE(security_.CreateUser("alice"));
  AllowToDescribeCluster("User:bob");
  const auto alice = cluster::PasswordCredentials("alice", cluster::PasswordOf("alice"));
  ExpectStatus({}, 401);
  ExpectStatus(cluster::PasswordCredentials("alice", "a guess"), 401);
  ExpectStatus({.authorization = "Bearer nothing"}, 401);
  ExpectStatus(alice, 403);
  ExpectStatus(cluster::UserCertificate("carol"), 403);
  ExpectStatus(cluster::UserCertificate("bob"), 200);
  AllowToDescribeCluster("User:alice");
  ExpectStatus(alice, 200);
}

class EveryPlaintextRoute : public EveryRoute {
 protected:
  EveryPlaintextRoute() : EveryRoute(WithHttp(security::Protocol::kPlaintext)) {}
};

TEST_F(EveryPlaintextRoute, ServesAnAnonymousScraperThatHasTheAcl) {
  ExpectStatus({}, 403);
  AllowToDescribeCluster("User:ANONYMOUS");
  ExpectStatus({}, 200);
}

class EveryUnsecuredRoute : public EveryRoute {
 protected:
  EveryUnsecuredRoute() : EveryRoute(security::Settings()) {}
};

TEST_F(EveryUnsecuredRoute, IgnoresCredentials) {
  ExpectStatus({}, 200);
  ExpectStatus({.authorization = "Bearer for a proxy"}, 200);
}

}  // namespace
}  // namespace weir::edges
