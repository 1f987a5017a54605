// SPDX-License-Identifier: Apache-2.0
// A client logs in, reads the metadata and lists offsets at a server that sends any bytes. An input
// is a list of messages: the mechanism, the token endpoint's body, and a response for each request.
#include <glog/logging.h>

#include <deque>

#include "common/metadata/topic_name.h"
#include "common/security/sasl/scram_client.h"
#include "storage/kafka/client/client.h"
#include "storage/kafka/client/testing/scripted_broker.h"
#include "storage/kafka/schema/list_offsets.h"
#include "storage/kafka/schema/sasl_authenticate.h"
#include "storage/kafka/schema/sasl_handshake.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

using kafka::client::Client;

host::Task<void> LookUp(Client client) {
  const auto cluster = co_await client.Metadata(std::nullopt);
  if (!cluster) co_return;
  std::vector<kafka::client::TopicPartition> names;
  for (const auto& [name, topic] : (*cluster)->topics) {
    for (int32_t i = 0; i < std::ssize(topic.partitions); ++i) {
      CHECK(metadata::ValidateTopicName(name));
      names.push_back({name, i});
    }
  }
  const auto offsets =
      co_await client.ListOffsets(*cluster, names, kafka::client::Boundary::kHighWatermark);
  CHECK_EQ(offsets.size(), names.size());
  for (const auto& [name, offset] : offsets) CHECK_GE(offset.value_or(Offset(0)), Offset(0));
}

void Feed(std::string_view input) {
  const std::vector<std::string> messages = Unframed(input);
  if (messages.size() < 2) return;
  // No input can guess the nonce of a real exchange.
  const security::ScramClient scram(security::ScramMechanism::kSha256, "user", "n");
  if (const auto challenge = scram.ReadChallenge(messages[1])) {
    CHECK_LE(challenge->iterations, security::kScramChallengeIterationsMax);
  }

  std::deque<std::string> responses(messages.begin() + 2, messages.end());
  const auto respond = [&](const kafka::RequestFrame&, const auto& socket) {
    if (responses.empty()) return socket->Close();
    socket->Send({Bytes::FromString(responses.front())});
    responses.pop_front();
  };
  sim::World world(1);
  world.http().Serve(
      "", [&](const auto&, auto done) { done(host::OutboundResponse{200, messages[1]}); });
  kafka::client::ScriptedBroker broker(world, "a");
  broker.OnFrame<kafka::ApiVersionsApi>(respond);
  broker.OnFrame<kafka::SaslHandshakeApi>(respond);
  broker.OnFrame<kafka::SaslAuthenticateApi>(respond);
  broker.OnFrame<kafka::MetadataApi>(respond);
  broker.OnFrame<kafka::ListOffsetsApi>(respond);
  kafka::client::Config config{.bootstrap_servers = {broker.address()}, .client_id = "fuzz"};
  if (!messages[0].empty()) config.login = {messages[0], "user", "password", "https://idp"};
  bool is_done = false;
  host::Spawn(LookUp(Client(world.AddProcess("node").host(), config)), [&] { is_done = true; });
  CHECK(world.RunUntil([&] { return is_done; }, std::chrono::hours(1))) << "a task never ends";
}

std::string Seed(const std::string& mechanism, const std::string& text) {
  std::vector<std::string> messages = {mechanism, text};
  const auto add = [&](const auto& response, int version) {
    const auto id = static_cast<int32_t>(messages.size() - 1);
    messages.push_back(
        Join(*kafka::EncodeResponse(id, kafka::PartOf(response, version))).ToString());
  };
  add(kafka::ApiVersionsResponse{.api_keys = {{2, 0, 6}, {3, 0, 11}, {17, 0, 1}, {36, 0, 2}}}, 3);
  if (!mechanism.empty()) {
    add(kafka::SaslHandshakeResponse{.mechanisms = {mechanism}}, 1);
    add(kafka::SaslAuthenticateResponse{.session_lifetime_ms = 60'000}, 2);
  }
  kafka::MetadataResponse cluster{.brokers = {{1, "a", 9092}}, .cluster_id = "source"};
  add(cluster, 11);
  cluster.topics = {{.name = "t", .partitions = {{0, 0, 1}, {0, 1, 1}}}};
  add(cluster, 11);
  add(kafka::ListOffsetsResponse{.topics = {{"t", {{0, 0, -1, 5}, {1, 0, -1, 7}}}}}, 6);
  return Framed(messages);
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {Seed("", ""), Seed("PLAIN", ""), Seed("SCRAM-SHA-256", "r=ns,s=AAAA,i=4096"),
                    Seed("OAUTHBEARER", R"({"access_token":"t","expires_in":60})")},
          .feed = Feed,
          // A response gets its memory when its length is known.
          .bytes_max = 40 << 20,
          .inputs = 2'000};
}

}  // namespace weir::fuzz
