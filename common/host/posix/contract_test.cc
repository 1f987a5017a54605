// SPDX-License-Identifier: Apache-2.0
// The real host passes what every host passes.
#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <filesystem>

#include "common/host/contract/clock_contract.h"
#include "common/host/contract/disk_contract.h"
#include "common/host/contract/network_contract.h"
#include "common/host/contract/sockets_contract.h"
#include "common/host/contract/strand_contract.h"
#include "common/host/contract/work_contract.h"
#include "common/host/posix/process.h"
#include "common/host/posix/tls/test_authority.h"

namespace weir::host {
namespace {

using std::chrono::microseconds;
using std::chrono::seconds;

std::string FreshFolder() {
  static int made = 0;
  std::string folder =
      testing::TempDir() + "/contract." + std::to_string(getpid()) + "." + std::to_string(++made);
  std::filesystem::remove_all(folder);
  std::filesystem::create_directories(folder);
  return folder;
}

// The same network, whose streams go right over TCP.
class DirectNetwork final : public Network {
 public:
  explicit DirectNetwork(Network& network) : network_(network) {}

  void Call(const Endpoint& to, const std::string& method, Pieces request, Duration timeout,
            Callback<void(CallStatus, Bytes)> done) override {
    network_.Call(to, method, std::move(request), timeout, std::move(done));
  }
  std::shared_ptr<Stream> Open(const Endpoint& to, const std::string& method,
                               std::shared_ptr<StreamEvents> events) override {
    return network_.OpenDirect(to, method, std::move(events));
  }
  Result<Endpoint> Listen(const Endpoint& at, Methods methods) override {
    return network_.Listen(at, std::move(methods));
  }
  Result<void> ListenBeside(const Endpoint& at, Methods methods) override {
    return network_.ListenBeside(at, std::move(methods));
  }
  void SetServing(bool serving) override { network_.SetServing(serving); }

 private:
  Network& network_;
};

// Sockets whose connections all use TLS.
class SecuredSockets final : public Sockets {
 public:
  SecuredSockets(Sockets& sockets, Tls& tls) : sockets_(sockets), tls_(tls) {}

  Result<Endpoint> Listen(const Endpoint& at,
                          std::function<void(std::unique_ptr<Arrival>)> arrived) override {
    return sockets_.Listen(at, std::move(arrived));
  }
  std::shared_ptr<Socket> Take(std::unique_ptr<Arrival> arrival,
                               std::shared_ptr<SocketEvents> events) override {
    return tls_.Accept(std::move(arrival), security::ClientAuth::kRequired, std::move(events));
  }
  std::shared_ptr<Socket> Connect(const Endpoint& to,
                                  std::shared_ptr<SocketEvents> events) override {
    return tls_.Connect(to, std::move(events));
  }

 private:
  Sockets& sockets_;
  Tls& tls_;
};

TransportSecurity SecurityOfNode(bool uses_tls, int32_t id) {
  static TestAuthority authority;
  return {.credentials = uses_tls ? authority.NodeCredentials(id) : nullptr};
}

// Two processes that share a strand, each with its disk and its network.
class RealWorld : public ContractWorld {
 public:
  explicit RealWorld(bool is_direct = false, bool uses_tls = false)
      : is_direct_(is_direct), uses_tls_(uses_tls) {}

  Host host(int process) override {
    Process& one = process == 0 ? first_ : second_;
    Network& network = is_direct_ ? static_cast<Network&>(one.direct) : one.network;
    Sockets* sockets = uses_tls_ ? static_cast<Sockets*>(&*one.secured) : &one.sockets;
    return Host{clock_, loop_, one.disk, network, random_, work_, sockets};
  }

  void OnStrand(int, std::function<void()> work) override { work(); }

  bool RunUntil(std::function<bool()> holds) override {
    Instant deadline = clock_.Now() + seconds(20);
    while (!holds()) {
      if (clock_.Now() > deadline) return false;
      loop_.RunAt(clock_.Now() + microseconds(200), [this] { loop_.Stop(); });
      loop_.Run();
    }
    return true;
  }

  Endpoint FreeEndpoint(int) override {
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_in at{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof(at);
    EXPECT_EQ(bind(fd, reinterpret_cast<sockaddr*>(&at), size), 0);
    EXPECT_EQ(getsockname(fd, reinterpret_cast<sockaddr*>(&at), &size), 0);
    close(fd);
    return "127.0.0.1:" + std::to_string(ntohs(at.sin_port));
  }

 private:
  struct Process {
    Process(EventLoop& loop, const TransportSecurity& security)
        : disk(loop, FreshFolder()),
          network(loop, "", {}, Ports::kOwn, kKeepaliveOfClients, security),
          sockets(loop) {
      if (security.credentials)
        secured.emplace(sockets, tls.emplace(loop, sockets, security.credentials));
    }
    PosixDisk disk;
    GrpcNetwork network;
    DirectNetwork direct{network};
    std::optional<PosixTls> tls;
    PosixSockets sockets;
    std::optional<SecuredSockets> secured;
  };

  const bool is_direct_;
  const bool uses_tls_;
  SystemClock clock_;
  KernelRandom random_;
  EventLoop loop_;
  WorkThreads work_{loop_};
  Process first_{loop_, SecurityOfNode(uses_tls_, 0)};
  Process second_{loop_, SecurityOfNode(uses_tls_, 1)};
};

// Else a client that reads nothing would keep its connection, and what was to be sent, for ever.
TEST_P(SocketsContract, EndsWhatIsClosedWhileItsPeerReadsNothing) {
  begins_paused_ = true;
  auto [client, server] = Pair();
  OnStrand([&] {
    client->socket->Send(Text(Much(30'000'000)));
    client->socket->Close();
  });
  EXPECT_TRUE(RunUntil([&] { return client->ended(); }));
  EXPECT_EQ(server->read, "");
}

TEST_P(SocketsContract, HangsUpOnAMessageOfAStreamThatWasNotOpened) {
  Endpoint at = FreeEndpoint(1);
  OnStrand(1, [&] {
    auto listening = host(1).network.Listen(at, {});
    ASSERT_TRUE(listening) << listening.error();
    at = *listening;
  });
  Heard client = Connect(at);
  const std::string message(
      "\0\0\0\5"
      "\0\0\0\1"
      "x",
      9);
  OnStrand([&] { client->socket->Send(Text("WEIR/1\r\n" + message)); });
  EXPECT_TRUE(RunUntil([&] { return client->ended(); }));
}

std::string NameOf(const testing::TestParamInfo<WorldMaker>& maker) { return maker.param.name; }

const auto kReal =
    testing::Values(WorldMaker{"Posix", [] { return std::make_unique<RealWorld>(); }});

const auto kDirect =
    testing::Values(WorldMaker{"PosixDirect", [] { return std::make_unique<RealWorld>(true); }});

const auto kTls = testing::Values(
    WorldMaker{"PosixTls", [] { return std::make_unique<RealWorld>(false, true); }});

const auto kDirectTls = testing::Values(
    WorldMaker{"PosixDirectTls", [] { return std::make_unique<RealWorld>(true, true); }});

INSTANTIATE_TEST_SUITE_P(Real, ClockContract, kReal, NameOf);
INSTANTIATE_TEST_SUITE_P(Real, StrandContract, kReal, NameOf);
INSTANTIATE_TEST_SUITE_P(Real, DiskContract, kReal, NameOf);
INSTANTIATE_TEST_SUITE_P(Real, NetworkContract, kReal, NameOf);
INSTANTIATE_TEST_SUITE_P(RealDirect, NetworkContract, kDirect, NameOf);
INSTANTIATE_TEST_SUITE_P(Real, SocketsContract, kReal, NameOf);
INSTANTIATE_TEST_SUITE_P(RealTls, NetworkContract, kTls, NameOf);
INSTANTIATE_TEST_SUITE_P(RealDirectTls, NetworkContract, kDirectTls, NameOf);
INSTANTIATE_TEST_SUITE_P(RealTls, SocketsContract, kTls, NameOf);
INSTANTIATE_TEST_SUITE_P(Real, WorkContract, kReal, NameOf);

}  // namespace
}  // namespace weir::host
