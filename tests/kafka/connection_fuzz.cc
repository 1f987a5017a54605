// SPDX-License-Identifier: Apache-2.0
// Any bytes on a node's port for Kafka's clients: requests of every API and version, whole and
// broken, in pieces of any size. No process ends, and whoever comes next is served.
#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <string>

#include "common/codec/big_endian.h"
#include "storage/kafka/schema/api_versions.h"
#include "storage/kafka/schema/sasl_authenticate.h"
#include "storage/kafka/schema/sasl_handshake.h"
#include "storage/kafka/testing/sample.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster.h"
#include "tests/cluster/security_admin.h"
#include "tests/fuzz/target.h"
#include "tests/kafka/client.h"

namespace weir::fuzz {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr char kPort[] = "node-1:9092";
constexpr char kSaslPort[] = "node-2:9092";

host::Host WithSaslOnOneNode(const std::string& name, host::Host host,
                             storage::StorageNodeConfig& config) {
  if (name != "node-2") return host;
  config.security.settings.protocols["kafka"] = security::Protocol::kSaslPlaintext;
  config.security.settings.authentication.session_max = seconds(1);
  return host;
}

// Booted once: what one input leaves behind the next one finds.
cluster::Cluster& TheCluster() {
  static const auto cluster = [] {
    auto made = std::make_unique<cluster::Cluster>(
        /*seed=*/7, cluster::ClusterShape{.place_node = WithSaslOnOneNode});
    CHECK(made->Boot());
    CHECK(made->CreateTopic("orders", 1, 3, {}));
    CHECK(made->RunUntilHealthy(seconds(10))) << made->Ailments();
    CHECK(cluster::SecurityAdmin(*made).CreateUser("alice"));
    return made;
  }();
  return *cluster;
}

// Reads whatever comes, and thinks nothing of it.
struct Stranger : host::SocketEvents {
  void OnReadable() override {
    std::array<char, 4096> room;
    while (socket->Read(room) > 0) {
    }
  }
  void OnEnd(const Result<void>&) override {}
  std::shared_ptr<host::Socket> socket;
};

void CheckIsServed(cluster::Cluster& cluster) {
  CHECK(cluster.failures().empty()) << cluster.failures().front();
  kafka::Client next(cluster.client_process().host(), kPort);
  bool is_answered = false;
  next.Send<kafka::ApiVersionsApi>({}, 0, [&](auto) { is_answered = true; });
  CHECK(cluster.world().RunUntil([&] { return is_answered; }, seconds(10)));
}

// The first byte says how large the pieces are; 0: all at once. If it is odd, the listener has
// SASL.
void Feed(std::string_view input) {
  if (input.empty()) return;
  cluster::Cluster& cluster = TheCluster();
  const auto chosen = static_cast<size_t>(static_cast<unsigned char>(input[0]));
  input.remove_prefix(1);
  const size_t piece = chosen == 0 ? std::max<size_t>(input.size(), 1) : chosen;
  auto stranger = std::make_shared<Stranger>();
  stranger->socket = cluster.client_process().host().sockets->Connect(
      chosen % 2 == 0 ? kPort : kSaslPort, stranger);
  while (!input.empty()) {
    stranger->socket->Send({Bytes::FromString(std::string(input.substr(0, piece)))});
    input.remove_prefix(std::min(piece, input.size()));
    cluster.world().RunFor(std::chrono::microseconds(100));
  }
  cluster.world().RunFor(milliseconds(5));
  stranger->socket->Abort();
  CheckIsServed(cluster);
}

template <class Request>
std::string FrameOf(const Request& request, int version) {
  return Join(*kafka::EncodeRequest(1, "client", kafka::PartOf(request, version))).ToString();
}

// A login, and the same again as a re-authentication.
std::string LoginSeed(std::string_view mechanism, const std::string& message, int version) {
  std::string bare(sizeof(int32_t), '\0');
  codec::StoreBigEndian(static_cast<int32_t>(message.size()), bare.data());
  const std::string login =
      FrameOf(kafka::SaslHandshakeRequest{mechanism}, version) +
      (version == 0 ? bare + message : FrameOf(kafka::SaslAuthenticateRequest{message}, 2));
  return "\x0f" + FrameOf(kafka::ApiVersionsRequest{}, 0) + login + login;
}

}  // namespace

Target MakeTarget() {
  Target target{.feed = Feed,
                // As much as the node gives to requests, and what it makes of them.
                .bytes_max = size_t{192} << 20,
                .inputs = 4'000};
  for (const kafka::Message* message : kafka::AllMessages()) {
    const kafka::Api* api = kafka::ApiWithKey(message->api_key);
    if (api == nullptr || api->request != message) continue;
    for (int version = message->versions.first; version <= message->versions.last; ++version) {
      auto sample = kafka::MakeSample(*message, version, {});
      auto frame = kafka::EncodeRequest(1, "client", {message, version, sample.get()});
      target.seeds.push_back(std::string(1, static_cast<char>(version * 16)) +
                             Join(*frame).ToString());
    }
  }
  const std::string plain = std::string("\0alice\0", 7) + cluster::PasswordOf("alice");
  for (const int version : {0, 1}) {
    target.seeds.push_back(LoginSeed("PLAIN", plain, version));
    target.seeds.push_back(LoginSeed("SCRAM-SHA-256", "n,,n=alice,r=nonce", version));
    target.seeds.push_back(LoginSeed("SCRAM-SHA-512", "n,,n=id,r=nonce,tokenauth=true", version));
  }
  return target;
}

}  // namespace weir::fuzz
