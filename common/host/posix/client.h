// SPDX-License-Identifier: Apache-2.0
// The calling half of the network: one channel to each endpoint. Asynchronous calls rather than
// gRPC's callbacks: only they tell of a call's end while its reader is paused.
//
// One strand only.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "common/host/network.h"
#include "common/host/posix/keepalive.h"
#include "common/host/posix/mailbox.h"
#include "common/host/posix/sockets.h"
#include "common/host/posix/tls/posix_tls.h"

namespace grpc {
class ChannelInterface;
class ClientContext;
class CompletionQueue;
}  // namespace grpc

namespace weir::host {

class CallQueue;
class ClientStream;
class UnaryCall;

struct CallSecurity {
  // Null: calls are in plaintext. Both outlive the client.
  PosixTls* tls = nullptr;
  PosixSockets* sockets = nullptr;
  // The header of every call, unless it is empty.
  std::string authorization;
};

class Client {
 public:
  // `client_id` goes with every call, unless it is empty.
  Client(std::shared_ptr<CallQueue> events, std::shared_ptr<Mailbox> mailbox, std::string client_id,
         Keepalive keepalive, CallSecurity security);
  // After End.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  void Call(const Endpoint& to, const std::string& method, Pieces request, Duration timeout,
            Callback<void(CallStatus, Bytes)> done);
  std::shared_ptr<Stream> Open(const Endpoint& to, const std::string& method,
                               std::shared_ptr<StreamEvents> events);

  // Cancels every call; nobody hears of it. Once `events` is closed.
  void End();

 private:
  friend class ClientStream;
  friend class UnaryCall;

  struct CachedChannel;

  const CachedChannel& ChannelTo(const Endpoint& to, const std::string& method);
  void ConnectWithTls(const Endpoint& to, const std::string& method, CachedChannel& cached);
  void AddHeaders(grpc::ClientContext& call) const;
  void ForgetIdleChannels(Instant now);
  grpc::CompletionQueue* queue();

  const std::shared_ptr<CallQueue> events_;
  const std::shared_ptr<Mailbox> mailbox_;
  const std::string client_id_;
  const Keepalive keepalive_;
  const CallSecurity security_;
  // By the endpoint, and what is demanded of its certificate.
  std::map<std::pair<Endpoint, std::string_view>, CachedChannel> channels_;
  std::unordered_set<std::shared_ptr<ClientStream>> streams_;
  std::unordered_set<UnaryCall*> calls_;
};

}  // namespace weir::host
