// SPDX-License-Identifier: Apache-2.0
#include "common/host/socket_reader.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <random>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/codec/big_endian.h"

namespace weir::host {
namespace {

class ScriptedSocket final : public Socket {
 public:
  size_t Read(std::span<char> into) override {
    const size_t count = arrived.copy(into.data(), into.size());
    arrived.erase(0, count);
    return count;
  }
  void ExpectBytes(size_t count) override { expected = count; }
  void Send(Pieces) override {}
  size_t queued_bytes() const override { return 0; }
  void PauseReading() override { is_paused = true; }
  void ResumeReading() override { is_paused = false; }
  void Close() override {}
  void Abort() override {}

  std::string arrived;
  size_t expected = 0;
  bool is_paused = false;
};

// Takes as many frames as it has credit for.
class CreditedReceiver final : public SocketReader::Receiver {
 public:
  bool IsReady() const override { return credit > 0 && !is_garbled; }
  bool Admit(const codec::FrameReader::Preface& preface) override {
    is_garbled = preface.bytes < 4 || preface.bytes > 1000;
    if (std::exchange(defers_next, false)) credit = 0;
    return IsReady();
  }
  void OnFrame(Bytes frame) override {
    frames.emplace_back(frame.view());
    --credit;
  }

  int credit = 0;
  bool defers_next = false;
  bool is_garbled = false;
  std::vector<std::string> frames;
};

std::string Framed(const std::string& body) {
  std::string length(4, '\0');
  codec::StoreBigEndian(static_cast<int32_t>(body.size()), length.data());
  return length + body;
}

class SocketReaderTest : public testing::Test {
 protected:
  void TearDown() override { planted_bug = ""; }
  void Read() { reader_.Read(socket_, scratch_); }

  ScriptedSocket socket_;
  CreditedReceiver receiver_;
  SocketReader reader_{receiver_};
  std::array<char, 64> scratch_{};
};

TEST_F(SocketReaderTest, DeliversBufferedBytesBeforeItReadsNewOnes) {
  socket_.arrived = Framed("first") + Framed("second");
  receiver_.credit = 1;
  Read();
  socket_.arrived = Framed("third");
  receiver_.credit = 2;
  Read();
  EXPECT_EQ(receiver_.frames, (std::vector<std::string>{"first", "second", "third"}));
}

TEST_F(SocketReaderTest, LeavesBytesInTheSocketUntilTheReceiverIsReady) {
  socket_.arrived = Framed("first");
  Read();
  EXPECT_TRUE(socket_.is_paused);
  EXPECT_EQ(socket_.arrived, Framed("first"));
  reader_.Resume(socket_);
  EXPECT_TRUE(socket_.is_paused);
  receiver_.credit = 1;
  reader_.Resume(socket_);
  EXPECT_FALSE(socket_.is_paused);
}

TEST_F(SocketReaderTest, ResumesADeferredFrameThatEndsWithItsPreface) {
  socket_.arrived = Framed("tiny");
  receiver_.credit = 1;
  receiver_.defers_next = true;
  Read();
  EXPECT_TRUE(receiver_.frames.empty());
  receiver_.credit = 1;
  reader_.Resume(socket_);
  EXPECT_EQ(receiver_.frames, std::vector<std::string>{"tiny"});
}

TEST_F(SocketReaderTest, ExpectsExactlyTheRestOfAFrame) {
  const std::string frame = Framed(std::string(500, 'x'));
  receiver_.credit = 1;
  receiver_.defers_next = true;
  socket_.arrived = frame.substr(0, 50);
  Read();
  EXPECT_EQ(socket_.expected, 0u);
  receiver_.credit = 2;
  reader_.Resume(socket_);
  EXPECT_EQ(socket_.expected, frame.size() - 50);
  socket_.arrived = frame.substr(50, 300);
  Read();
  EXPECT_EQ(socket_.expected, frame.size() - 350);
  socket_.arrived = frame.substr(350);
  Read();
  EXPECT_EQ(socket_.expected, 0u);
  EXPECT_EQ(receiver_.frames.size(), 1u);
}

// Arrivals, credit, reads and resumptions interleave as the seed draws them.
bool KeepsOrder(uint32_t seed) {
  std::mt19937 random(seed);
  std::vector<std::string> sent;
  std::string unsent;
  for (int i = 0; i < 200; ++i) {
    sent.push_back(std::to_string(1000 + i) + std::string(random() % 4 ? random() % 9 : 300, 'x'));
    unsent += Framed(sent.back());
  }
  ScriptedSocket socket;
  CreditedReceiver receiver;
  SocketReader reader(receiver);
  std::array<char, 64> scratch{};
  for (int step = 0; step < 100'000 && receiver.frames.size() < sent.size(); ++step) {
    const size_t count = random() % 50;
    socket.arrived += unsent.substr(0, count);
    unsent.erase(0, count);
    if (random() % 3 == 0) receiver.credit = static_cast<int>(random() % 5);
    if (random() % 9 == 0) receiver.defers_next = true;
    if (random() % 3 == 0) reader.Resume(socket);
    if (!socket.is_paused && !socket.arrived.empty()) reader.Read(socket, scratch);
  }
  return receiver.frames == sent;
}

TEST_F(SocketReaderTest, KeepsTheOrderOfFramesUnderAnyInterleaving) {
  const auto seeds = std::views::iota(1u, 50u);
  for (const uint32_t seed : seeds) EXPECT_TRUE(KeepsOrder(seed)) << "seed " << seed;
  if (!kHasPlantedBugs) return;
  planted_bug = "socket reader: new bytes overtake buffered ones";
  EXPECT_FALSE(std::ranges::all_of(seeds, KeepsOrder));
}

}  // namespace
}  // namespace weir::host
