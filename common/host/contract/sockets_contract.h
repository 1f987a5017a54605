// SPDX-License-Identifier: Apache-2.0
// What every Sockets keeps: process 0 connects, process 1 listens.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "common/host/contract/contract_world.h"

namespace weir::host {

// One end of a connection, and all that it has read.
struct HeardSocket : SocketEvents {
  std::shared_ptr<Socket> socket;
  std::string read;
  int drained = 0;
  std::vector<Result<void>> ends;
  // So much is taken at a time; 0: nothing.
  size_t appetite = 7000;

  void OnReadable() override {
    EXPECT_TRUE(ends.empty()) << "readable after the end";
    std::string room(appetite, ' ');
    while (size_t got = socket->Read(room)) {
      EXPECT_LE(got, room.size());
      read.append(room, 0, got);
    }
  }
  void OnDrained() override {
    EXPECT_TRUE(ends.empty()) << "drained after the end";
    EXPECT_EQ(socket->queued_bytes(), 0u);
    ++drained;
  }
  void OnEnd(const Result<void>& how) override { ends.push_back(how); }

  bool ended() const { return !ends.empty(); }
  bool ended_well() const { return ended() && ends.front().has_value(); }
};

class SocketsContract : public HostContract {
 protected:
  using Heard = std::shared_ptr<HeardSocket>;

  Sockets& sockets(int process) { return *host(process).sockets; }
  static Pieces Text(std::string text) { return {Bytes::FromString(std::move(text))}; }

  // Process 1 listens, and hears all who come.
  Endpoint Listen() {
    Endpoint at = FreeEndpoint(1);
    OnStrand(1, [&] {
      auto listening = sockets(1).Listen(at, [this](std::unique_ptr<Arrival> arrival) {
        peers_.push_back(arrival->peer());
        auto heard = std::make_shared<HeardSocket>();
        heard->socket = sockets(1).Take(std::move(arrival), heard);
        if (begins_paused_) heard->socket->PauseReading();
        served_.push_back(std::move(heard));
      });
      ASSERT_TRUE(listening) << listening.error();
      at = *listening;
    });
    return at;
  }
  Heard Connect(const Endpoint& to) {
    auto heard = std::make_shared<HeardSocket>();
    OnStrand([&] { heard->socket = sockets(0).Connect(to, heard); });
    return heard;
  }
  // Both ends of a connection that stands.
  std::pair<Heard, Heard> Pair() {
    Heard client = Connect(Listen());
    EXPECT_TRUE(RunUntil([&] { return !served_.empty(); }));
    return {client, served_.front()};
  }
  static std::string Much(size_t bytes) {
    std::string text(bytes, ' ');
    for (size_t i = 0; i < bytes; ++i) text[i] = static_cast<char>('a' + i * 31 % 26);
    return text;
  }

  bool begins_paused_ = false;
  std::vector<Heard> served_;
  std::vector<Endpoint> peers_;
};

TEST_P(SocketsContract, CarriesBytesBothWaysInOrder) {
  auto [client, server] = Pair();
  const std::string much = Much(300'000);
  OnStrand([&] {
    client->socket->Send(Text("one "));
    client->socket->Send({Bytes::FromString("two "), Bytes(), Bytes::FromString("three ")});
    client->socket->Send(Text(much));
    EXPECT_GT(client->socket->queued_bytes(), 0u);
  });
  OnStrand(1, [&] { server->socket->Send(Text("back")); });
  const std::string all = "one two three " + much;
  ASSERT_TRUE(RunUntil([&] { return server->read.size() >= all.size() && client->drained > 0; }));
  EXPECT_EQ(server->read, all);
  ASSERT_TRUE(RunUntil([&] { return client->read.size() >= 4; }));
  EXPECT_EQ(client->read, "back");
  EXPECT_FALSE(peers_.front().empty());
}

TEST_P(SocketsContract, DeliversFewerBytesThanWereExpected) {
  auto [client, server] = Pair();
  OnStrand([&] { client->socket->Send(Text("one ")); });
  ASSERT_TRUE(RunUntil([&] { return server->read == "one "; }));
  OnStrand(1, [&] { server->socket->ExpectBytes(1'000'000); });
  OnStrand([&] { client->socket->Send(Text("two")); });
  EXPECT_TRUE(RunUntil([&] { return server->read == "one two"; }));
}

TEST_P(SocketsContract, ReadsNothingWhilePausedAndHoldsTheSenderBack) {
  begins_paused_ = true;
  auto [client, server] = Pair();
  const std::string much = Much(30'000'000);
  OnStrand([&] { client->socket->Send(Text(much)); });
  Pass(std::chrono::milliseconds(50));
  EXPECT_EQ(server->read, "");
  EXPECT_EQ(client->drained, 0);
  OnStrand([&] { EXPECT_GT(client->socket->queued_bytes(), 0u); });
  OnStrand(1, [&] { server->socket->ResumeReading(); });
  ASSERT_TRUE(RunUntil([&] { return server->read.size() == much.size(); }));
  EXPECT_EQ(server->read, much);
  ASSERT_TRUE(RunUntil([&] { return client->drained == 1; }));
}

TEST_P(SocketsContract, DeliversWhatWasSentBeforeItWasClosed) {
  auto [client, server] = Pair();
  const std::string much = Much(2'000'000);
  OnStrand([&] {
    client->socket->Send(Text(much));
    client->socket->Close();
    client->socket->Send(Text("too late"));
  });
  ASSERT_TRUE(RunUntil([&] { return server->ended() && client->ended(); }));
  EXPECT_EQ(server->read, much);
  EXPECT_TRUE(server->ended_well());
  EXPECT_TRUE(client->ended_well());
}

TEST_P(SocketsContract, ClosesFromTheSideThatListensToo) {
  auto [client, server] = Pair();
  OnStrand([&] { client->socket->Send(Text("never read ")); });
  OnStrand(1, [&] {
    server->socket->Send(Text("goodbye"));
    server->socket->Close();
  });
  ASSERT_TRUE(RunUntil([&] { return server->ended() && client->ended(); }));
  EXPECT_EQ(client->read, "goodbye");
  EXPECT_TRUE(client->ended_well());
}

TEST_P(SocketsContract, EndsBothSidesOnceWhenOneAborts) {
  auto [client, server] = Pair();
  OnStrand([&] {
    client->socket->Abort();
    EXPECT_FALSE(client->ended()) << "told within the call";
  });
  ASSERT_TRUE(RunUntil([&] { return client->ended() && server->ended(); }));
  OnStrand([&] {
    client->socket->Abort();
    client->socket->Close();
    client->socket->Send(Text("to nobody"));
  });
  Pass(std::chrono::milliseconds(20));
  EXPECT_EQ(client->ends.size(), 1u);
  EXPECT_EQ(server->ends.size(), 1u);
  EXPECT_EQ(server->read, "");
}

TEST_P(SocketsContract, EndsAConnectionThatNobodyHoldsAnyMore) {
  auto [client, server] = Pair();
  OnStrand([&] { client->socket.reset(); });
  EXPECT_TRUE(RunUntil([&] { return client->ended() && server->ended(); }));
}

TEST_P(SocketsContract, TellsWhereNobodyListens) {
  Heard client = Connect(FreeEndpoint(1));
  ASSERT_TRUE(RunUntil([&] { return client->ended(); }));
  ASSERT_FALSE(client->ends.front());
  EXPECT_EQ(client->ends.front().error().kind, Error::Kind::kUnavailable);
}

TEST_P(SocketsContract, ClosesWhatNobodyTakes) {
  Endpoint at = FreeEndpoint(1);
  OnStrand(1, [&] {
    auto listening = sockets(1).Listen(at, [](std::unique_ptr<Arrival>) {});
    ASSERT_TRUE(listening) << listening.error();
    at = *listening;
  });
  Heard client = Connect(at);
  EXPECT_TRUE(RunUntil([&] { return client->ended(); }));
}

}  // namespace weir::host
