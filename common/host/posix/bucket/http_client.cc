// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/http_client.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdio>
#include <utility>
#include <vector>

#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/host/endpoint.h"
#include "common/host/posix/bucket/protocol/credentials.h"
#include "common/host/posix/curl/curl_request.h"
#include "common/host/posix/system_clock.h"
#include "common/host/posix/trust/system_authorities.h"
#include "common/http/url.h"

namespace weir::cloud {
namespace {

constexpr Duration kConnectTimeout = std::chrono::seconds(5);
// A transfer may take this long, and longer by its size at the slowest tolerated rate.
constexpr Duration kTransferTimeout = std::chrono::seconds(60);
constexpr size_t kBytesPerSecondMin = 100'000;
// S3 closes a connection that has been idle for about 20 seconds.
constexpr long kIdleSecondsMax = 15;
constexpr long kSocketChunkBytes = 256 << 10;
// How far a Content-Length is believed before the bytes have arrived.
constexpr size_t kAnnouncedBytesMax = 32 << 20;
constexpr size_t kResponseHeadersMax = 100;

long WholeMilliseconds(Duration time) {
  return std::chrono::ceil<std::chrono::milliseconds>(time).count();
}

}  // namespace

class HttpClient::Transfer {
 public:
  Transfer(HttpRequest request, const Options& options, Done done)
      : request_(std::move(request)), done_(std::move(done)) {
    SetConnectionOptions(options);
    SetRequest();
    curl_.Set(CURLOPT_HEADERFUNCTION, OnHeader);
    curl_.Set(CURLOPT_HEADERDATA, this);
    curl_.Set(CURLOPT_WRITEFUNCTION, OnBody);
    curl_.Set(CURLOPT_WRITEDATA, this);
  }

  CURL* handle() const { return curl_.handle(); }
  Done TakeCallback() { return std::move(done_); }

  Duration IdleTime(Instant now) {
    if (std::exchange(has_progressed_, false)) progressed_at_ = now;
    return now - progressed_at_;
  }

  Result<HttpResponse> TakeResult(CURLcode code) {
    response_.status = curl_.status();
    // A store may refuse an upload and close the connection before it has read the body.
    const bool is_refused_early = code == CURLE_SEND_ERROR && response_.status >= 300;
    if (code == CURLE_OK || response_.is_too_large || is_refused_early) return std::move(response_);
    std::string cause(curl_.error().empty() ? curl_easy_strerror(code) : curl_.error());
    if (cause.contains('@')) {
      // libcurl quotes a malformed proxy URL, with its password.
      cause = "https_proxy or http_proxy is not a valid URL";
    } else if (code == CURLE_PEER_FAILED_VERIFICATION) {
      cause += "; check the host name, or name the certificate's authority in --bucket_ca";
    } else if (code == CURLE_OPERATION_TIMEDOUT && curl_.error().empty()) {
      cause = "it timed out without progress";
    } else if (code == CURLE_SSL_CONNECT_ERROR) {
      cause += "; if the server does not use TLS, its URL begins with http://";
    }
    return Fail(Error::Kind::kUnavailable,
                "the request to " + server_.Origin() + " failed: " + Sanitized(cause, {}));
  }

 private:
  void SetAuthorities(const std::string& ca_file) {
    static const std::optional<std::string> kBundle = host::FindSystemBundle();
    if (kBundle) curl_.Set(CURLOPT_PROXY_CAINFO, kBundle->c_str());
    if (!ca_file.empty()) {
      curl_.Set(CURLOPT_CAINFO, ca_file.c_str());
    } else if (kBundle) {
      curl_.Set(CURLOPT_CAINFO, kBundle->c_str());
    }
  }

  void SetConnectionOptions(const Options& options) {
    SetAuthorities(options.ca_file);
    if (!options.uses_proxy || host::IsLoopback(server_.host)) curl_.Set(CURLOPT_PROXY, "");
    curl_.Set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    curl_.Set(CURLOPT_MAXAGE_CONN, kIdleSecondsMax);
    curl_.Set(CURLOPT_CONNECTTIMEOUT_MS, WholeMilliseconds(kConnectTimeout));
    const size_t bytes =
        SizeOf(request_.body) + std::min(request_.response_bytes_max, kAnnouncedBytesMax);
    curl_.Set(
        CURLOPT_TIMEOUT_MS,
        WholeMilliseconds(kTransferTimeout + std::chrono::seconds(bytes / kBytesPerSecondMin)));
    curl_.Set(CURLOPT_BUFFERSIZE, kSocketChunkBytes);
    curl_.Set(CURLOPT_UPLOAD_BUFFERSIZE, kSocketChunkBytes);
  }

  void SetRequest() {
    curl_.Set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
    for (const auto& [name, value] : request_.headers) curl_.SetHeader(name, value);
    if (request_.method != "PUT" && request_.method != "POST") return;
    curl_.Set(CURLOPT_UPLOAD, 1L);
    curl_.Set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(SizeOf(request_.body)));
    curl_.Set(CURLOPT_READFUNCTION, OnRead);
    curl_.Set(CURLOPT_READDATA, this);
    curl_.Set(CURLOPT_SEEKFUNCTION, OnSeek);
    curl_.Set(CURLOPT_SEEKDATA, this);
  }

  static size_t OnRead(char* buffer, size_t /*one*/, size_t capacity, void* transfer) {
    auto& self = *static_cast<Transfer*>(transfer);
    self.has_progressed_ = true;
    size_t filled = 0;
    while (filled < capacity && self.piece_ < self.request_.body.size()) {
      const std::string_view piece = self.request_.body[self.piece_].view();
      const size_t copied = piece.copy(buffer + filled, capacity - filled, self.piece_position_);
      filled += copied;
      self.piece_position_ += copied;
      if (self.piece_position_ < piece.size()) break;
      ++self.piece_;
      self.piece_position_ = 0;
    }
    return filled;
  }

  // libcurl starts again if the server had closed the connection that it reused.
  static int OnSeek(void* transfer, curl_off_t position, int origin) {
    if (position != 0 || origin != SEEK_SET) return CURL_SEEKFUNC_CANTSEEK;
    auto& self = *static_cast<Transfer*>(transfer);
    self.piece_ = 0;
    self.piece_position_ = 0;
    return CURL_SEEKFUNC_OK;
  }

  static size_t OnHeader(char* bytes, size_t /*one*/, size_t size, void* transfer) {
    auto& self = *static_cast<Transfer*>(transfer);
    self.has_progressed_ = true;
    const std::string_view line(bytes, size);
    const size_t colon = line.find(':');
    if (colon != std::string_view::npos && self.response_.headers.size() < kResponseHeadersMax) {
      self.response_.headers[LowerCase(line.substr(0, colon))] =
          flags::Unquoted(line.substr(colon + 1));
    }
    return size;
  }

  static size_t OnBody(char* bytes, size_t /*one*/, size_t size, void* transfer) {
    auto& self = *static_cast<Transfer*>(transfer);
    self.has_progressed_ = true;
    std::string& body = self.response_.body;
    const size_t bytes_max = self.request_.response_bytes_max;
    self.response_.is_too_large = body.size() + size > bytes_max;
    if (self.response_.is_too_large) return CURL_WRITEFUNC_ERROR;
    if (body.empty()) {
      curl_off_t announced = 0;
      curl_easy_getinfo(self.handle(), CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &announced);
      body.reserve(std::min({static_cast<size_t>(std::max<curl_off_t>(announced, 0)), bytes_max,
                             kAnnouncedBytesMax}));
    }
    body.append(bytes, size);
    return size;
  }

  const HttpRequest request_;
  const http::Url server_ = http::ParseUrl(request_.url).value_or(http::Url());
  Done done_;
  host::CurlRequest curl_{request_.url};
  // The next byte of the request's body.
  size_t piece_ = 0;
  size_t piece_position_ = 0;
  HttpResponse response_;
  bool has_progressed_ = true;
  Instant progressed_at_;
};

HttpClient::HttpClient(Options options)
    : options_(std::move(options)), multi_(host::NewCurlMulti()) {
  curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, static_cast<long>(options_.idle_connections_max));
}

HttpClient::~HttpClient() {
  for (const auto& [handle, transfer] : transfers_) curl_multi_remove_handle(multi_, handle);
  transfers_.clear();
  curl_multi_cleanup(multi_);
}

void HttpClient::Start(HttpRequest request, Done done) {
  auto transfer = std::make_unique<Transfer>(std::move(request), options_, std::move(done));
  CURL* handle = transfer->handle();
  transfers_.emplace(handle, std::move(transfer));
  const CURLMcode added = curl_multi_add_handle(multi_, handle);
  CHECK_EQ(added, CURLM_OK);
}

void HttpClient::Poll(Duration timeout) {
  if (!transfers_.empty()) timeout = std::min(timeout, options_.stall_timeout / 4);
  const auto timeout_ms = static_cast<int>(WholeMilliseconds(std::max(timeout, Duration(0))));
  curl_multi_poll(multi_, nullptr, 0, timeout_ms, nullptr);
  int count = 0;
  curl_multi_perform(multi_, &count);
  while (const CURLMsg* message = curl_multi_info_read(multi_, &count)) {
    if (message->msg == CURLMSG_DONE) Finish(message->easy_handle, message->data.result);
  }
  const Instant now = host::SystemClock().Now();
  std::vector<void*> stalled;
  for (const auto& [handle, transfer] : transfers_) {
    if (transfer->IdleTime(now) > options_.stall_timeout) stalled.push_back(handle);
  }
  for (void* handle : stalled) Finish(handle, CURLE_OPERATION_TIMEDOUT);
}

void HttpClient::Wake() { curl_multi_wakeup(multi_); }

void HttpClient::Finish(void* handle, int code) {
  std::unique_ptr<Transfer> transfer = std::move(transfers_.extract(handle).mapped());
  Result<HttpResponse> result = transfer->TakeResult(static_cast<CURLcode>(code));
  Done done = transfer->TakeCallback();
  curl_multi_remove_handle(multi_, handle);
  transfer.reset();
  done(std::move(result));
}

}  // namespace weir::cloud
