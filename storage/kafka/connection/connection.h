// SPDX-License-Identifier: Apache-2.0
// One connection of a Kafka client. Requests take effect, and are answered, in the order in which
// they came: each begins when the earlier ones are answered, unless its API can be pipelined.
//
// One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/socket_reader.h"
#include "common/host/sockets.h"
#include "common/security/settings.h"
#include "storage/broker/memory/waiting_room.h"
#include "storage/kafka/requests/call.h"

namespace weir::kafka {

class Clients;
class SaslSession;

class Connection final : public host::SocketEvents,
                         private host::SocketReader::Receiver,
                         public Peer,
                         public std::enable_shared_from_this<Connection> {
 public:
  // `number` tells it from the others of its shard.
  Connection(std::shared_ptr<Clients> clients, uint32_t number, host::Caller caller,
             std::shared_ptr<const void> place);
  ~Connection() override;
  void Begin(std::shared_ptr<host::Socket> socket, security::Protocol protocol);
  // As Drop, and nothing more is served even before the socket reports its end.
  void Terminate(const Refusal& why);

  // Peer.
  const host::Caller& caller() const override { return caller_; }
  ClientSoftware& software() override { return software_; }
  std::shared_ptr<const void> HoldNext() override;
  std::shared_ptr<const void> WhenGone(Callback<void()> gone) override;
  void Drop(const Refusal& why) override;

 private:
  // SocketEvents.
  void OnReadable() override;
  void OnDrained() override { GoOn(); }
  void OnEnd(const Result<void>& how) override;

  // SocketReader::Receiver.
  bool IsReady() const override;
  bool Admit(const codec::FrameReader::Preface& preface) override;
  void OnFrame(Bytes frame) override;

  host::Host& host() const;
  uint32_t id() const { return static_cast<uint32_t>(share_.index.value()); }
  // Serves what was held back, if it may.
  void GoOn();
  // Whether the next request, whose preface has come, must wait for earlier ones to be answered.
  bool WaitsForEarlierRequests() const;
  void BeginFrame(int64_t bytes);
  std::optional<Refusal> Judge(const codec::FrameReader::Preface& preface) const;
  // True if the frame belongs to a SASL login; false if it is an ordinary request of a caller who
  // has authenticated as far as the listener requires.
  Answer<bool> Authenticate(const codec::FrameReader::Preface& preface);
  Answer<void> IdentifyByCertificate();
  void OnLoginStep();
  // Hears nothing more, and hangs up when all that came before is answered.
  void Refuse(Refusal why);
  // Holds the next request back while too many bytes of Produce requests are unanswered.
  void AddProduceInFlight(int64_t bytes);
  void Done(uint64_t number, Outcome outcome);
  void SendAnswers();
  void HangUp(const Refusal& why);
  // Nothing of it is under way any more.
  void LetGo();
  void WatchUntil(Instant at);
  void WatchFrame();
  void JudgeSilence();

  const std::shared_ptr<Clients> clients_;
  // Rooms are shared out by partitions: this stands for the connection there.
  const PartitionId share_;
  host::Caller caller_;
  ClientSoftware software_;
  // Kept for as long as this is one of the connections that are counted.
  std::shared_ptr<const void> place_;
  std::shared_ptr<host::Socket> socket_;
  // Null unless the listener uses SASL.
  std::unique_ptr<SaslSession> sasl_;
  // Never, once the first SASL login has succeeded or if none is needed.
  Instant login_due_ = Instant::Never();

  host::SocketReader reader_{*this};
  // Of the frame that is being read. It has its part of the room for requests until nobody works on
  // it any more, also where the connection has ended.
  std::shared_ptr<RequestMemory> frame_room_;
  // Where that is taken, or waited for.
  broker::WaitingRoom* room_ = nullptr;
  // From then on it is dropped if others wait for its memory. Each byte that comes puts it off.
  Instant frame_due_;
  Duration waited_for_room_{};
  std::optional<broker::WaitingRoom::Ticket> waits_for_room_;
  // Expired when nobody holds back what comes next.
  std::weak_ptr<const void> held_;
  int64_t produce_in_flight_ = 0;
  std::shared_ptr<const void> produce_window_hold_;
  // Who works for it, and need not once it has ended. Expired when done.
  std::vector<std::weak_ptr<Callback<void()>>> workers_;

  // Requests that are under way, or answered behind one that is.
  std::deque<std::optional<Outcome>> line_;
  // Of the first in line.
  uint64_t first_ = 0;
  // The API of the requests in line.
  int16_t api_key_in_line_ = 0;
  bool has_spoken_ = false;
  bool has_addressed_leader_ = false;
  bool is_deaf_ = false;
  bool is_over_ = false;

  Instant heard_at_;
  // When silence is judged next.
  Instant watched_until_ = Instant::Never();
  host::DeadlineTimer silence_;
};

}  // namespace weir::kafka
