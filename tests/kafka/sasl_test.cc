// SPDX-License-Identifier: Apache-2.0
// Logins on a Kafka listener: their order, their limits, the session's lifetime, and revocation.
#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/codec/big_endian.h"
#include "storage/kafka/schema/api_versions.h"
#include "storage/kafka/schema/create_topics.h"
#include "storage/kafka/schema/metadata.h"
#include "storage/kafka/schema/sasl_authenticate.h"
#include "storage/kafka/schema/sasl_handshake.h"
#include "storage/storage_node.h"
#include "tests/kafka/secured_fixture.h"

namespace weir::kafka {
namespace {

using security::Protocol;
using std::chrono::milliseconds;
using std::chrono::seconds;
using std::string_literals::operator""s;

constexpr int16_t kUnsupportedMechanism = 33;
constexpr int16_t kIllegalState = 34;
constexpr int16_t kLoginFailed = 58;
constexpr int16_t kClosed = -2;
constexpr size_t kPendingPerAddress = 16;

// Node 1 has sessions without a limit, and node 2 sessions of 10 s. Node 3 has no SASL.
cluster::ClusterShape Shape() {
  cluster::ClusterShape shape{.security = cluster::SecuredSettings()};
  shape.place_node = [](const std::string& name, host::Host host,
                        storage::StorageNodeConfig& config) {
    security::Settings& settings = config.security.settings;
    settings.protocols["kafka"] = name == "node-3" ? Protocol::kSsl : Protocol::kSaslPlaintext;
    if (name == "node-2") settings.authentication.session_max = seconds(10);
    // So low a limit leaves 64 for clients, of which one address may have a quarter pending.
    config.descriptors.limit = 128;
    return host;
  };
  return shape;
}

std::string PlainOf(const std::string& user) {
  return '\0' + user + '\0' + cluster::PasswordOf(user);
}

std::string Sized(const std::string& body, size_t claimed_size) {
  std::string length(4, '\0');
  codec::StoreBigEndian(static_cast<int32_t>(claimed_size), length.data());
  return length + body;
}

class SaslTest : public SecuredKafkaTest {
 protected:
  SaslTest() : SecuredKafkaTest(Shape()) {}

  std::unique_ptr<Client> Open(const std::string& node = "node-1", ClientOptions options = {}) {
    return std::make_unique<Client>(cluster_.client_process().host(), node + ":9092", nullptr,
                                    std::move(options));
  }
  std::unique_ptr<Client> LoggedIn(const std::string& user, const std::string& node = "node-1") {
    auto client = Open(node, {.login = LoginOf(user)});
    EXPECT_TRUE(IsServed(*client));
    return client;
  }

  // Nothing if the connection ends first.
  template <class Api>
  std::optional<Received<Api>> Exchange(Client& client, const typename Api::Request& request,
                                        int version) {
    std::optional<Received<Api>> answer;
    client.Send<Api>(request, version, [&](Received<Api> received) { answer = received; });
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return answer || client.ended(); }));
    return answer;
  }
  bool IsServed(Client& client) { return Exchange<MetadataApi>(client, {}, 12).has_value(); }
  int16_t Handshake(Client& client, std::string_view mechanism = "PLAIN", int version = 1) {
    const auto answer = Exchange<SaslHandshakeApi>(client, {.mechanism = mechanism}, version);
    return answer ? answer->response.error_code : kClosed;
  }
  int16_t Authenticate(Client& client, const std::string& message) {
    const auto answer = Exchange<SaslAuthenticateApi>(client, {.auth_bytes = message}, 2);
    lifetime_ms_ = answer ? answer->response.session_lifetime_ms : -1;
    return answer ? answer->response.error_code : kClosed;
  }

  int64_t lifetime_ms_ = 0;
};

TEST_F(SaslTest, ServesEachMechanismAndAnswersAWrongPasswordLikeAnUnknownUser) {
  for (const char* mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}) {
    const std::string password = cluster::PasswordOf("admin");
    EXPECT_TRUE(IsServed(*Open("node-1", {.login = Login{mechanism, "admin", password}})));
    const auto wrong = Open("node-1", {.login = Login{mechanism, "admin", "guess"}});
    const auto unknown = Open("node-1", {.login = Login{mechanism, "nobody", password}});
    EXPECT_FALSE(EndsWithin(*wrong, milliseconds(99)));
    EXPECT_EQ(wrong->login_error(), 0) << "the response is delayed too";
    EXPECT_FALSE(IsServed(*wrong));
    EXPECT_FALSE(IsServed(*unknown));
    EXPECT_EQ(wrong->login_error(), kLoginFailed);
    EXPECT_EQ(unknown->login_error(), kLoginFailed);
  }
}

TEST_F(SaslTest, SendsAnUnknownUserAsManyBytesAsAKnownOne) {
  const auto bytes_for = [&](const std::string& user, bool is_plain) {
    auto client = Open();
    EXPECT_EQ(Handshake(*client, is_plain ? "PLAIN" : "SCRAM-SHA-512"), 0);
    EXPECT_EQ(Authenticate(*client, is_plain ? '\0' + user + "\0guess"s : "n,,n=" + user + ",r=x"),
              is_plain ? kLoginFailed : 0);
    return client->received_bytes();
  };
  EXPECT_EQ(bytes_for("admin", true), bytes_for("nobody", true));
  EXPECT_EQ(bytes_for("admin", false), bytes_for("nobody", false));
}

TEST_F(SaslTest, ServesOnlyOneApiVersionsBeforeTheHandshake) {
  EXPECT_FALSE(IsServed(*Open()));
  EXPECT_EQ(Authenticate(*Open(), PlainOf("admin")), kClosed);
  auto client = Open();
  EXPECT_TRUE(Exchange<ApiVersionsApi>(*client, {}, 0));
  EXPECT_FALSE(Exchange<ApiVersionsApi>(*client, {}, 0));
}

TEST_F(SaslTest, ServesNothingElseDuringTheExchangeOrBehindAFailure) {
  auto client = Open();
  ASSERT_EQ(Handshake(*client), 0);
  EXPECT_FALSE(IsServed(*client));

  client = Open();
  ASSERT_EQ(Handshake(*client), 0);
  EXPECT_EQ(Handshake(*client), kIllegalState);
  EXPECT_TRUE(EndsWithin(*client, seconds(1)));

  client = Open();
  ASSERT_EQ(Handshake(*client), 0);
  client->Send<SaslAuthenticateApi>({.auth_bytes = "\0admin\0guess"s}, 2, [](auto) {});
  EXPECT_EQ(Authenticate(*client, PlainOf("admin")), kClosed);
}

TEST_F(SaslTest, ListsItsMechanismsForOneThatIsNotEnabled) {
  auto client = Open();
  const auto answer = Exchange<SaslHandshakeApi>(*client, {.mechanism = "GSSAPI"}, 1);
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->response.error_code, kUnsupportedMechanism);
  EXPECT_EQ(answer->response.mechanisms,
            (std::vector<std::string_view>{"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"}));
  EXPECT_TRUE(EndsWithin(*client, seconds(1)));
}

TEST_F(SaslTest, TakesBareTokensAfterVersionZeroOfTheHandshake) {
  for (const std::string& token : {PlainOf("admin"), "\0admin\0guess"s, "\1"s, ""s}) {
    auto client = Open();
    ASSERT_EQ(Handshake(*client, "PLAIN", 0), 0);
    const size_t before = client->received_bytes();
    client->SendBytes(Sized(token, token.size()));
    const bool is_valid = token == PlainOf("admin");
    EXPECT_EQ(EndsWithin(*client, seconds(1)), !is_valid);
    EXPECT_EQ(client->received_bytes() - before, is_valid ? 4U : 0U);
    EXPECT_EQ(IsServed(*client), is_valid);
  }
}

TEST_F(SaslTest, BoundsTheBytesAndTheTimeOfALogin) {
  auto large = Open();
  large->SendBytes(Sized("\0\x12\0\0"s, 5000));
  EXPECT_TRUE(EndsWithin(*large, seconds(1)));
  large = Open();
  ASSERT_EQ(Handshake(*large), 0);
  large->SendBytes(Sized("\0\x24\0\0"s, 512 << 10));
  EXPECT_TRUE(EndsWithin(*large, seconds(1)));

  const auto prompt = LoggedIn("admin");
  const auto silent = Open();
  const auto slow = Open();
  EXPECT_FALSE(EndsWithin(*silent, seconds(28)));
  ASSERT_EQ(Handshake(*slow), 0);
  EXPECT_TRUE(EndsWithin(*silent, seconds(3)));
  EXPECT_TRUE(EndsWithin(*slow, seconds(1)));
  EXPECT_FALSE(EndsWithin(*prompt, seconds(60)));
}

TEST_F(SaslTest, StrangersLockOutNeitherOtherAddressesNorTheirOwn) {
  const auto earlier = LoggedIn("admin");
  std::vector<std::unique_ptr<Client>> strangers;
  for (size_t i = 0; i < 8 * kPendingPerAddress; ++i) {
    strangers.push_back(Open());
    cluster_.world().RunFor(milliseconds(2));
  }
  cluster_.world().RunFor(milliseconds(100));
  EXPECT_EQ(std::ranges::count_if(strangers, [](const auto& each) { return !each->ended(); }),
            kPendingPerAddress);
  Client elsewhere(cluster_.AddClient("elsewhere").host(), "node-1:9092", nullptr,
                   {.login = LoginOf("admin")});
  EXPECT_TRUE(IsServed(elsewhere));
  cluster_.world().RunFor(seconds(1));
  // More than the limit, since a client that has logged in no longer counts.
  std::vector<std::unique_ptr<Client>> clients;
  for (size_t i = 0; i < 2 * kPendingPerAddress; ++i) clients.push_back(LoggedIn("admin"));
  EXPECT_TRUE(IsServed(*earlier));
}

TEST_F(SaslTest, ASessionEndsWithTheFirstRequestAfterItsLifetimeUnlessItIsRenewed) {
  const auto lapsed = LoggedIn("admin", "node-2");
  const auto renewed = LoggedIn("admin", "node-2");
  EXPECT_FALSE(EndsWithin(*lapsed, seconds(11)));
  EXPECT_FALSE(IsServed(*lapsed));
  ASSERT_EQ(Handshake(*renewed), 0);
  ASSERT_EQ(Authenticate(*renewed, PlainOf("admin")), 0);
  EXPECT_EQ(lifetime_ms_, 10'000);
  EXPECT_EQ(Handshake(*renewed), kIllegalState) << "twice within a second";
  EXPECT_TRUE(IsServed(*renewed));
}

TEST_F(SaslTest, ReauthenticationKeepsItsPlaceAmongOtherRequests) {
  const auto client = LoggedIn("admin", "node-2");
  std::vector<int> error_codes;
  const auto note = [&](auto received) { error_codes.push_back(received.response.error_code); };
  client->Send<CreateTopicsApi>(
      {.topics = {{.name = "slow", .num_partitions = 1, .replication_factor = 3}},
       .timeout_ms = 5000},
      7, [&](auto received) { error_codes.push_back(received.response.topics.at(0).error_code); });
  client->Send<SaslHandshakeApi>({.mechanism = "PLAIN"}, 1, note);
  client->Send<SaslAuthenticateApi>({.auth_bytes = PlainOf("admin")}, 2, note);
  EXPECT_TRUE(IsServed(*client));
  EXPECT_EQ(error_codes, (std::vector{0, 0, 0}));
}

TEST_F(SaslTest, ReauthenticationChangesNeitherTheUserNorTheMechanism) {
  AddUser("alice");
  auto client = LoggedIn("alice", "node-2");
  ASSERT_EQ(Handshake(*client), 0);
  EXPECT_EQ(Authenticate(*client, PlainOf("admin")), kLoginFailed);
  EXPECT_TRUE(EndsWithin(*client, seconds(1)));
  client = LoggedIn("alice", "node-2");
  ASSERT_EQ(Handshake(*client, "SCRAM-SHA-256"), 0);
  EXPECT_EQ(Authenticate(*client, "n,,n=alice,r=nonce"), kLoginFailed);
}

TEST_F(SaslTest, SaslRequestsAreIllegalWithoutALifetimeOrWithoutSasl) {
  for (const auto& client : {std::shared_ptr(LoggedIn("admin")), std::shared_ptr(Open("node-3"))}) {
    EXPECT_EQ(Handshake(*client), kIllegalState);
    EXPECT_EQ(Authenticate(*client, PlainOf("admin")), kIllegalState);
    EXPECT_TRUE(IsServed(*client));
  }
}

TEST_F(SaslTest, DeletingAUserClosesItsIdleConnectionsAndNoOthers) {
  AddUser("alice");
  const auto alice = LoggedIn("alice");
  const auto admin = LoggedIn("admin");
  ASSERT_TRUE(security_.DeleteUser("alice"));
  EXPECT_TRUE(EndsWithin(*alice, milliseconds(100)));
  EXPECT_TRUE(IsServed(*admin));
  EXPECT_FALSE(IsServed(*Open("node-1", {.login = LoginOf("alice")})));
}

TEST_F(SaslTest, OnAnSslListenerTheCertificateNamesTheUser) {
  const auto topics_seen_by = [&](const std::string& name, sim::Credentials credentials) {
    Client client(cluster_.AddClient(name, std::move(credentials)).host(), "node-3:9092");
    const auto answer = Exchange<MetadataApi>(client, {.topics = std::nullopt}, 12);
    return answer ? std::ssize(answer->response.topics) : kClosed;
  };
  EXPECT_GE(topics_seen_by("a", cluster::UserCertificate("admin")), 1);
  EXPECT_EQ(topics_seen_by("b", cluster::UserCertificate("bob")), 0);
  EXPECT_EQ(topics_seen_by("c", {}), 0);
  EXPECT_EQ(topics_seen_by("d", cluster::UserCertificate("ANONYMOUS")), kClosed);
}

}  // namespace
}  // namespace weir::kafka
