// SPDX-License-Identifier: Apache-2.0
// Every route of the console's HTTP API. A method that is added later is called by these tests
// without being named.
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

#include "common/host/sockets.h"
#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

// All that the server sends until it closes the connection.
struct HttpExchange : host::SocketEvents {
  void OnReadable() override {
    std::array<char, 4096> buffer{};
    while (const size_t count = socket->Read(buffer)) text.append(buffer.data(), count);
  }
  void OnEnd(const Result<void>& /*how*/) override { has_ended = true; }

  host::Socket* socket = nullptr;
  std::string text;
  bool has_ended = false;
};

security::Settings WithConsole() {
  security::Settings settings = cluster::SecuredSettings();
  settings.protocols["console"] = security::Protocol::kSaslPlaintext;
  return settings;
}

// Of an object whose values need no encoding.
std::string QueryOf(const std::string& json) {
  const auto fields = nlohmann::json::parse(json);
  std::string query;
  for (const auto& [name, value] : fields.items()) {
    query += (query.empty() ? "?" : "&") + name + "=";
    query += value.is_string() ? value.get<std::string>() : value.dump();
  }
  return query;
}

class EveryConsoleRoute : public SecuredPortsTest {
 protected:
  using Paths = std::set<std::string>;

  EveryConsoleRoute() : SecuredPortsTest(WithConsole()) {}

  // `credentials` is a header line, or empty.
  std::string Send(const std::string& method, const std::string& path,
                   const std::string& credentials, const std::string& body = "") {
    const auto exchange = std::make_shared<HttpExchange>();
    const auto socket = cluster_.client_process().host().sockets->Connect("node-1:9295", exchange);
    exchange->socket = socket.get();
    socket->Send({Bytes::FromString(
        method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" +
        credentials + "Content-Type: application/json\r\nContent-Length: " +
        std::to_string(body.size()) + "\r\n\r\n" + body)});
    EXPECT_TRUE(
        cluster_.world().RunUntil([&] { return exchange->has_ended; }, std::chrono::minutes(1)));
    return exchange->text;
  }

  // Creates the user, and returns the header line of its session.
  std::string LogIn(const std::string& user) {
    EXPECT_TRUE(security_.CreateUser(user));
    const nlohmann::json login = {{"user", user}, {"password", cluster::PasswordOf(user)}};
    const std::string response = Send("POST", "/auth/login", "", login.dump());
    EXPECT_TRUE(response.starts_with("HTTP/1.1 200")) << response;
    const size_t from = response.find("weir-session");
    return "Cookie: " + response.substr(from, response.find(';', from) - from) + "\r\n";
  }

  // As "Service/Method". All other routes must respond with `refusal`.
  Paths Admitted(const std::string& credentials, const std::string& refusal) {
    Paths admitted;
    for (const std::string& method : Routes()) {
      const std::string path = "/api" + method;
      const std::string posted = Send("POST", path, credentials, JsonProbeOf(method));
      if (!posted.starts_with("HTTP/1.1 " + refusal)) {
        EXPECT_FALSE(posted.starts_with("HTTP/1.1 401") || posted.starts_with("HTTP/1.1 403"));
        admitted.insert(method.substr(method.rfind('.') + 1));
        continue;
      }
      const std::string got = Send("GET", path + QueryOf(JsonProbeOf(method)), credentials);
      EXPECT_TRUE(got.starts_with("HTTP/1.1 " + refusal) || got.starts_with("HTTP/1.1 405"))
          << method << ": " << got;
    }
    return admitted;
  }

  // The unary admin methods of the client port.
  Paths Routes() const {
    Paths routes;
    for (const auto& [method, is_stream] : served_.at(kClientPort)) {
      if (!is_stream && method.starts_with("/weir.admin.v1.")) routes.insert(method);
    }
    return routes;
  }
};

TEST_F(EveryConsoleRoute, RefusesACallerWithoutValidCredentials) {
  const std::string wrong = cluster::PasswordCredentials("admin", "a guess").authorization;
  const std::string ended = LogIn("admin");
  Send("POST", "/auth/logout", ended, "{}");
  EXPECT_EQ(Admitted("", "401"), Paths());
  EXPECT_EQ(Admitted(ended, "401"), Paths());
  for (const std::string& credentials : {std::string(), "Authorization: " + wrong + "\r\n"}) {
    EXPECT_TRUE(Send("GET", "/api", credentials).starts_with("HTTP/1.1 401"));
  }
}

TEST_F(EveryConsoleRoute, AdmitsAUserWithoutAclsOnlyWhereTheClientPortDoes) {
  AddUser("carol");
  Paths expected;
  for (const std::string& method : Routes()) {
    if (!Call("carol", kClientPort, method, ProbeOf(method)).is_admitted()) continue;
    expected.insert(method.substr(method.rfind('.') + 1));
  }
  EXPECT_TRUE(expected.contains("Topics/ListTopics"));
  EXPECT_FALSE(expected.contains("Topics/GetTopic"));
  EXPECT_EQ(Admitted(LogIn("bob"), "403"), expected);
}

TEST_F(EveryConsoleRoute, AdmitsASuperUserToAdminMethodsAndNoOthers) {
  const std::string admin = LogIn("admin");
  EXPECT_EQ(Admitted(admin, "403").size(), Routes().size());
  for (const auto& [method, is_stream] : served_.at(kClientPort)) {
    if (method.starts_with("/weir.admin.v1.")) continue;
    EXPECT_TRUE(Send("POST", "/api" + method, admin, "{}").starts_with("HTTP/1.1 404")) << method;
  }
}

TEST_F(EveryConsoleRoute, IsAuthorizedAndAuditedAsThePersonAtTheController) {
  ASSERT_TRUE(security_.AddAcls({cluster::Allow("User:bob", security::Operation::kCreate,
                                                security::Resource::Topic("mine"))}));
  const std::string bob = LogIn("bob");
  const std::string path = "/api/weir.admin.v1.Topics/CreateTopic";
  const std::string created = Send("POST", path, bob, R"({"topic":"mine","partition_count":1})");
  EXPECT_TRUE(created.starts_with("HTTP/1.1 200")) << created;
  EXPECT_TRUE(Send("POST", path, bob, R"({"topic":"theirs"})").starts_with("HTTP/1.1 403"));
  Wait(std::chrono::seconds(2));
  const std::string listener = R"("listener":"console")";
  EXPECT_EQ(audit_.LinesWith({R"("change")", "User:bob", listener, "mine"}).size(), 1U);
  EXPECT_EQ(audit_.LinesWith({R"("denied")", "User:bob", listener, "theirs"}).size(), 1U);
}

}  // namespace
}  // namespace weir::edges
