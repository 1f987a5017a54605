// SPDX-License-Identifier: Apache-2.0
#include "common/http/server.h"

#include <glog/logging.h>
#include <http_parser.h>

#include <array>

#include "common/host/deadline_timer.h"

namespace weir::http {
namespace {

constexpr size_t kRequestBytesMax = 16 << 10;

std::string HeadOf(const Response& response) {
  return "HTTP/1.1 " + std::to_string(response.status) + " " +
         http_status_str(static_cast<http_status>(response.status)) +
         "\r\nContent-Type: " + response.type +
         "\r\nContent-Length: " + std::to_string(response.body.size()) +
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
    peer_ = arrival->peer();
    socket_ = server_.host_.sockets->Take(std::move(arrival), shared_from_this());
    deadline_.Set(server_.host_.clock.Now() + kPatience);
  }

  void Drop(std::string_view why) {
    LOG_EVERY_T(WARNING, 10) << "the HTTP connection of " << peer_ << " is dropped, for " << why
                             << ": it has not "
                             << (is_answered_ ? "taken its answer"
                                 : is_whole_  ? "been answered"
                                              : "sent a whole request");
    End();
  }

  void End() {
    deadline_.Set(Instant::Never());
    socket_ = nullptr;
  }
  bool is_over() const { return socket_ == nullptr; }

 private:
  void OnEnd(const Result<void>&) override { End(); }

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
    hear.on_message_complete = [](http_parser* parser) {
      static_cast<Exchange*>(parser->data)->is_whole_ = true;
      http_parser_pause(parser, 1);
      return 0;
    };
    http_parser_execute(&parser_, &hear, bytes.data(), bytes.size());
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
    page->second(PartOfTarget(UF_QUERY), [weak = weak_from_this()](const Response& response) {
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
  host::Endpoint peer_;
  std::shared_ptr<host::Socket> socket_;
  http_parser parser_{};
  std::string target_;
  size_t read_ = 0;
  bool is_whole_ = false;
  bool is_answered_ = false;
};

Server::~Server() {
  for (const auto& exchange : open_) exchange->End();
}

Result<host::Endpoint> Server::Listen(const host::Endpoint& at) {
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
