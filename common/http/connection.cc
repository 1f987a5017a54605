// SPDX-License-Identifier: Apache-2.0
#include "common/http/connection.h"

#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <chrono>
#include <utility>

#include "common/base/excerpt.h"
#include "common/host/recent_causes.h"
#include "common/host/tls.h"
#include "common/http/host_check.h"

namespace weir::http {
namespace {

constexpr size_t kReadBytes = 16 << 10;
constexpr Duration kDiscardTimeout = std::chrono::seconds(5);

bool ServesHostOf(const ServerState& server, const Request& request) {
  return HasTrustedHost(request, server.transport.host_names) ||
         (server.options.serves_programs_at_any_host && !MayComeFromBrowser(request));
}

std::string UnknownHostMessage(const Request& request) {
  constexpr size_t kQuotedBytesMax = 200;
  return "this process does not know the name " + Excerpt(request.Header("host"), kQuotedBytesMax) +
         ", which another web site could own; use its IP address, or add the name to "
         "--http_host_names";
}

// A line end in a value would begin a header of somebody else's choice.
std::string HeaderLine(const std::string& name, std::string value) {
  std::ranges::replace_if(value, [](unsigned char c) { return std::iscntrl(c) != 0; }, ' ');
  return name + ": " + value + "\r\n";
}

bool HasBody(const Response& response) { return response.status != 204 && response.status != 304; }

// Clients go by the number, so another status can do without a phrase.
std::string ReasonPhraseOf(int status) {
  static constexpr std::pair<int, const char*> kPhrases[] = {
      {200, "OK"},
      {204, "No Content"},
      {303, "See Other"},
      {304, "Not Modified"},
      {307, "Temporary Redirect"},
      {400, "Bad Request"},
      {401, "Unauthorized"},
      {403, "Forbidden"},
      {404, "Not Found"},
      {405, "Method Not Allowed"},
      {409, "Conflict"},
      {413, "Payload Too Large"},
      {415, "Unsupported Media Type"},
      {422, "Unprocessable Entity"},
      {429, "Too Many Requests"},
      {431, "Request Header Fields Too Large"},
      {500, "Internal Server Error"},
      {501, "Not Implemented"},
      {503, "Service Unavailable"},
      {504, "Gateway Timeout"},
  };
  for (const auto& [known, phrase] : kPhrases) {
    if (known == status) return phrase;
  }
  return "";
}

std::string HeadOf(const Response& response, bool stays_open) {
  std::string head = "HTTP/1.1 " + std::to_string(response.status) + " " +
                     ReasonPhraseOf(response.status) + "\r\n";
  if (HasBody(response)) {
    head += HeaderLine("Content-Type", response.type);
    head += HeaderLine("Content-Length", std::to_string(response.body.size()));
  }
  for (const auto& [name, value] : response.headers) head += HeaderLine(name, value);
  return head + (stays_open ? "\r\n" : "Connection: close\r\n\r\n");
}

std::unique_ptr<Reservation> ReservationOf(const std::shared_ptr<ServerState>& server,
                                           size_t& total) {
  return std::make_unique<Reservation>(std::shared_ptr<size_t>(server, &total));
}

}  // namespace

Connection::Connection(std::shared_ptr<ServerState> server)
    : server_(std::move(server)), deadline_(server_->host.strand, [this] { OnDeadline(); }) {}

void Connection::Start(std::unique_ptr<host::Arrival> arrival) {
  const Transport& transport = server_->transport;
  caller_.address = arrival->peer();
  caller_.listener = transport.listener;
  if (const auto timeout = options().connection_timeout) {
    ends_at_ = server_->host.clock.Now() + *timeout;
  }
  Enter(State::kIdle, options().head_timeout);
  if (!transport.accepts_tls || !transport.accepts_plaintext) {
    return Accept(std::move(arrival), transport.accepts_tls);
  }
  tls_detection_ = server_->host.tls->Detect(
      std::move(arrival), [this](std::unique_ptr<host::Arrival> detected, bool is_tls) {
        if (!detected) return End();
        Accept(std::move(detected), is_tls);
      });
}

void Connection::Accept(std::unique_ptr<host::Arrival> arrival, bool is_tls) {
  const host::Host& host = server_->host;
  caller_.is_encrypted = is_tls;
  socket_ = is_tls ? host.tls->Accept(std::move(arrival), server_->transport.client_auth,
                                      shared_from_this())
                   : host.sockets->Take(std::move(arrival), shared_from_this());
}

Connection::Priority Connection::priority() const {
  if (!status_->is_authenticated) {
    return state_ == State::kServing ? Priority::kAuthenticating : Priority::kUnauthenticated;
  }
  return state_ == State::kIdle ? Priority::kIdle : Priority::kWorking;
}

void Connection::Enter(State state, Duration timeout) {
  state_ = state;
  active_at_ = server_->host.clock.Now();
  deadline_.Set(std::min(active_at_ + timeout, ends_at_));
}

void Connection::OnDeadline() {
  if (server_->host.clock.Now() < ends_at_) {
    if (state_ == State::kServing) {
      return Reject(504, "the request took too long; a change may still have been made");
    }
    if (state_ == State::kWriting &&
        socket_->queued_bytes() + kWriteProgressBytes <= unwritten_bytes_) {
      unwritten_bytes_ = socket_->queued_bytes();
      return Enter(State::kWriting, options().write_timeout);
    }
  }
  Drop("it has timed out");
}

void Connection::Drop(std::string_view why) {
  // Browsers open connections in advance, and leave them open afterwards.
  const bool is_expected = state_ == State::kIdle && options().keeps_alive;
  if (!is_expected && state_ != State::kDiscarding) {
    LOG_EVERY_T(WARNING, 10) << "closed the HTTP connection of " << caller_.address << " because "
                             << why << "; it had not "
                             << (state_ == State::kWriting   ? "read its response"
                                 : state_ == State::kServing ? "received a response"
                                                             : "sent a whole request");
  }
  End();
}

void Connection::End() {
  state_ = State::kEnded;
  deadline_.Set(Instant::Never());
  parser_.reset();
  request_memory_ = nullptr;
  response_memory_ = nullptr;
  status_->is_open = false;
  socket_ = nullptr;
  tls_detection_ = nullptr;
}

void Connection::OnEnd(const Result<void>& how) {
  static thread_local host::RecentCauses causes;
  // The host may be gone once the connection has ended.
  if (has_ended()) return;
  if (!how && caller_.is_encrypted && how.error().kind != Error::Kind::kIo &&
      causes.Add(how.error().message, server_->host.clock.Now())) {
    LOG(WARNING) << "refused the HTTP connection of " << caller_.address << ": " << how.error();
  }
  End();
}

void Connection::OnReadable() {
  if (has_ended()) return;
  std::array<char, kReadBytes> buffer;
  const std::string_view bytes(buffer.data(), socket_->Read(buffer));
  if (bytes.empty() || state_ == State::kDiscarding) return;
  if (state_ != State::kServing && state_ != State::kWriting) return Parse(bytes);
  unparsed_ += bytes;
  socket_->PauseReading();
}

void Connection::Parse(std::string_view bytes) {
  if (state_ == State::kIdle) {
    parser_.emplace(options().head_bytes_max, options().body_bytes_max);
    request_memory_ = ReservationOf(server_, server_->request_bytes);
    Enter(State::kReadingHead, options().head_timeout);
  }
  active_at_ = server_->host.clock.Now();
  bytes.remove_prefix(parser_->Feed(bytes));
  omits_body_ = parser_->is_head_method();
  if (const std::optional<ProtocolError> error = parser_->error()) {
    return error->status == 413 ? RejectBody(error->status, error->message)
                                : Reject(error->status, error->message);
  }
  if (parser_->body_bytes() > options().small_request_bytes &&
      !request_memory_->GrowTo(parser_->body_bytes(), options().total_request_bytes_max)) {
    return RejectBody(503, "too many large requests are in progress; try again");
  }
  if (parser_->is_complete()) {
    unparsed_ = bytes;
    return Serve();
  }
  if (state_ == State::kReadingHead && parser_->has_head()) {
    Enter(State::kReadingBody, options().body_timeout);
    if (parser_->expects_continue()) {
      socket_->Send({Bytes::FromString("HTTP/1.1 100 Continue\r\n\r\n")});
    }
  }
}

void Connection::Serve() {
  stays_open_ = options().keeps_alive && parser_->wants_keep_alive();
  // Reading on is how a disconnect is noticed. But a client that has sent its last request may
  // close its half of the connection, and still expects the response.
  if (!stays_open_ || !unparsed_.empty()) socket_->PauseReading();
  Enter(State::kServing, options().responder_timeout);

  Request request = parser_->Take();
  parser_.reset();
  std::string authorization = std::move(request.caller.authorization);
  request.caller = caller_;
  request.caller.authorization = std::move(authorization);
  request.caller.certificate = socket_->peer_certificate();
  request.connection = status_;
  if (!ServesHostOf(*server_, request)) return Reject(403, UnknownHostMessage(request));
  // The body counts for as long as the responder works on it, even if the client disconnects.
  server_->responder(
      std::move(request),
      [weak = weak_from_this(), memory = std::move(request_memory_)](Response response) mutable {
        memory = nullptr;
        if (const auto self = weak.lock()) self->OnResponse(std::move(response));
      });
}

void Connection::OnResponse(Response response) {
  if (state_ != State::kServing) return;
  response_memory_ = ReservationOf(server_, server_->response_bytes);
  if (response.body.size() > options().small_response_bytes &&
      !response_memory_->GrowTo(response.body.size(), options().total_response_bytes_max)) {
    response = options().error_response(503, "too many large responses are in progress; try again");
  }
  Write(response);
}

void Connection::Reject(int status, const std::string& message) {
  parser_.reset();
  request_memory_ = nullptr;
  stays_open_ = false;
  Write(options().error_response(status, message));
}

void Connection::RejectBody(int status, const std::string& message) {
  parser_.reset();
  request_memory_ = nullptr;
  stays_open_ = false;
  Send(options().error_response(status, message));
  Enter(State::kDiscarding, kDiscardTimeout);
}

void Connection::Send(const Response& response) {
  Pieces pieces = {Bytes::FromString(HeadOf(response, stays_open_))};
  if (HasBody(response) && !omits_body_) pieces.push_back(response.body);
  socket_->Send(std::move(pieces));
}

void Connection::Write(const Response& response) {
  Send(response);
  unwritten_bytes_ = socket_->queued_bytes();
  Enter(State::kWriting, options().write_timeout);
  if (!stays_open_) return socket_->Close();
  // In a turn of its own, so that pipelined requests neither recurse nor hold up the strand.
  server_->host.strand.Post([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->OnDrained();
  });
}

void Connection::OnDrained() {
  if (state_ == State::kWriting && stays_open_ && socket_->queued_bytes() == 0) AwaitNextRequest();
}

void Connection::AwaitNextRequest() {
  response_memory_ = nullptr;
  Enter(State::kIdle, options().idle_timeout);
  socket_->ResumeReading();
  if (!unparsed_.empty()) Parse(std::exchange(unparsed_, {}));
}

}  // namespace weir::http
