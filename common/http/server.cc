// SPDX-License-Identifier: Apache-2.0
#include "common/http/server.h"

#include <glog/logging.h>
#include <http_parser.h>

#include <strings.h>

#include <array>

#include "common/host/deadline_timer.h"
#include "common/host/recent_causes.h"
#include "common/host/tls.h"

namespace weir::http {
namespace {

constexpr size_t kRequestBytesMax = 16 << 10;

std::string HeadOf(const Response& response) {
  std::string headers;
  for (const auto& [name, value] : response.headers) headers += "\r\n" + name + ": " + value;
  return "HTTP/1.1 " + std::to_string(response.status) + " " +
         http_status_str(static_cast<http_status>(response.status)) +
         "\r\nContent-Type: " + response.type +
         "\r\nContent-Length: " + std::to_string(response.body.size()) + headers +
         "\r\nAllow: GET, HEAD\r\nConnection: close\r\n\r\n";
}

}  // namespace

class Server::Exchange final : public host::SocketEvents,
                               public std::enable_shared_from_this<Exchange> {
 public:
  explicit Exchange(const Server& server)
      : server_(server), deadline_(server.host_.strand, [this] { Drop("its time is over"); }) {
    http_parser_init(&parser_, HTTP_REQUEST);
    parser_.data = this;
  }

  void Begin(std::unique_ptr<host::Arrival> arrival) {
    caller_.address = arrival->peer();
    caller_.listener = security::kHttpListener;
    deadline_.Set(server_.host_.clock.Now() + kPatience);
    const Transport& transport = server_.transport_;
    if (!transport.accepts_tls || !transport.accepts_plaintext) {
      return Take(std::move(arrival), transport.accepts_tls);
    }
    detection_ = server_.host_.tls->Detect(
        std::move(arrival), [this](std::unique_ptr<host::Arrival> detected, bool is_tls) {
          if (!detected) return End();
          Take(std::move(detected), is_tls);
        });
  }

  void Drop(std::string_view why) {
    LOG_EVERY_T(WARNING, 10) << "the HTTP connection of " << caller_.address << " is dropped, for "
                             << why << ": it has not "
                             << (is_answered_ ? "taken its answer"
                                 : is_whole_  ? "been answered"
                                              : "sent a whole request");
    End();
  }

  void End() {
    deadline_.Set(Instant::Never());
    socket_ = nullptr;
    detection_ = nullptr;
  }
  bool is_over() const { return socket_ == nullptr && detection_ == nullptr; }

 private:
  void Take(std::unique_ptr<host::Arrival> arrival, bool is_tls) {
    const host::Host& host = server_.host_;
    caller_.is_encrypted = is_tls;
    socket_ = is_tls ? host.tls->Accept(std::move(arrival), server_.transport_.client_auth,
                                        shared_from_this())
                     : host.sockets->Take(std::move(arrival), shared_from_this());
  }

  void OnEnd(const Result<void>& how) override {
    static thread_local host::RecentCauses causes;
    // The server may be gone once the exchange is over.
    if (!is_over() && !how && caller_.is_encrypted && how.error().kind != Error::Kind::kIo &&
        causes.Add(how.error().message, server_.host_.clock.Now())) {
      LOG(WARNING) << "refused the HTTP connection of " << caller_.address << ": " << how.error();
    }
    End();
  }

  void OnReadable() override {
    if (is_over()) return;
    std::array<char, 4096> bytes;
    const size_t got = socket_->Read(bytes);
    if (got == 0) return;
    read_ += got;
    Parse({bytes.data(), got});
    if (is_whole_) return Serve();
    if (parser_.http_errno != HPE_OK) {
      return Answer(
          Words(400, "this port speaks plain HTTP/1; Kafka's clients and gRPC have others"));
    }
    if (read_ > kRequestBytesMax) Answer(Words(431, "a request has 16 KiB at most"));
  }

  void Parse(std::string_view bytes) {
    http_parser_settings hear{};
    hear.on_url = [](http_parser* parser, const char* at, size_t size) {
      static_cast<Exchange*>(parser->data)->target_.append(at, size);
      return 0;
    };
    hear.on_header_field = [](http_parser* parser, const char* at, size_t size) {
      static_cast<Exchange*>(parser->data)->OnHeaderName({at, size});
      return 0;
    };
    hear.on_header_value = [](http_parser* parser, const char* at, size_t size) {
      static_cast<Exchange*>(parser->data)->OnHeaderValue({at, size});
      return 0;
    };
    hear.on_message_complete = [](http_parser* parser) {
      static_cast<Exchange*>(parser->data)->is_whole_ = true;
      http_parser_pause(parser, 1);
      return 0;
    };
    http_parser_execute(&parser_, &hear, bytes.data(), bytes.size());
  }

  // Names and values arrive in pieces.
  void OnHeaderName(std::string_view piece) {
    if (std::exchange(is_in_header_value_, false)) header_name_.clear();
    header_name_ += piece;
  }
  void OnHeaderValue(std::string_view piece) {
    const bool is_first = !std::exchange(is_in_header_value_, true);
    if (strcasecmp(header_name_.c_str(), "authorization") != 0) return;
    if (is_first) caller_.authorization.clear();
    caller_.authorization += piece;
  }

  std::string_view PartOfTarget(http_parser_url_fields part) const {
    http_parser_url url{};
    if (http_parser_parse_url(target_.data(), target_.size(), 0, &url) != 0) return {};
    return std::string_view(target_).substr(url.field_data[part].off, url.field_data[part].len);
  }

  void Serve() {
    socket_->PauseReading();
    if (parser_.method != HTTP_GET && parser_.method != HTTP_HEAD) {
      return Answer(Words(405, "pages are read here, with GET"));
    }
    const auto page = server_.pages_.find(PartOfTarget(UF_PATH));
    if (page == server_.pages_.end()) {
      std::string words = "no such page; there are";
      for (const auto& [path, known] : server_.pages_) words += " " + path;
      return Answer(Words(404, words));
    }
    caller_.certificate = socket_->peer_certificate();
    caller_.authorization.erase(caller_.authorization.find_last_not_of(" \t") + 1);
    page->second(caller_, PartOfTarget(UF_QUERY),
                 [weak = weak_from_this()](const Response& response) {
                   if (auto self = weak.lock()) self->Answer(response);
                 });
  }

  void Answer(const Response& response) {
    if (is_over()) return;
    is_answered_ = true;
    Pieces pieces = {Bytes::FromString(HeadOf(response))};
    if (parser_.method != HTTP_HEAD) pieces.push_back(response.body);
    socket_->Send(std::move(pieces));
    socket_->Close();
  }

  // Not looked at once it is over.
  const Server& server_;
  host::DeadlineTimer deadline_;
  host::Caller caller_;
  std::shared_ptr<void> detection_;
  std::shared_ptr<host::Socket> socket_;
  http_parser parser_{};
  std::string target_;
  std::string header_name_;
  bool is_in_header_value_ = false;
  size_t read_ = 0;
  bool is_whole_ = false;
  bool is_answered_ = false;
};

Transport Transport::Of(const security::Settings& settings) {
  const bool uses_tls = security::UsesTls(settings.ProtocolOf(security::kHttpListener));
  // Probes have no certificate, so with SASL_SSL each page decides whom it refuses.
  const bool is_required = settings.tls.client_auth == security::ClientAuth::kRequired;
  const bool uses_sasl = security::UsesSasl(settings.ProtocolOf(security::kHttpListener));
  return {.accepts_plaintext = !uses_tls || settings.migrating.contains(security::kHttpListener),
          .accepts_tls = uses_tls,
          .client_auth = is_required && uses_sasl ? security::ClientAuth::kRequested
                                                  : settings.tls.client_auth};
}

Server::~Server() {
  for (const auto& exchange : open_) exchange->End();
}

Result<host::Endpoint> Server::Listen(const host::Endpoint& at, Transport transport) {
  if (transport.accepts_tls && host_.tls == nullptr) {
    return Fail(Error::Kind::kInvalid, "TLS needs a certificate: set --tls_cert and --tls_key");
  }
  transport_ = transport;
  return host_.sockets->Listen(at, lifetime_.Bind([this](std::unique_ptr<host::Arrival> arrival) {
    Welcome(std::move(arrival));
  }));
}

void Server::Welcome(std::unique_ptr<host::Arrival> arrival) {
  std::erase_if(open_, [](const auto& exchange) { return exchange->is_over(); });
  if (open_.size() == kConnectionsMax) {
    open_.front()->Drop("others need its place");
    open_.pop_front();
  }
  open_.emplace_back(std::make_shared<Exchange>(*this))->Begin(std::move(arrival));
}

}  // namespace weir::http
