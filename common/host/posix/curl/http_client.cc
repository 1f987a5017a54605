// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/curl/http_client.h"

#include <curl/curl.h>
#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/strings.h"
#include "common/host/endpoint.h"
#include "common/host/posix/trust/system_authorities.h"
#include "common/http/url.h"

namespace weir::host {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr Duration kGiveUpCheckInterval = std::chrono::milliseconds(50);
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
  Transfer(CURLM* multi, HttpRequest request, HttpOptions options, Done done)
      : multi_(multi),
        request_(std::move(request)),
        options_(std::move(options)),
        done_(std::move(done)) {
    CHECK(handle_ != nullptr);
    SetConnectionOptions();
    SetTlsOptions();
    SetRequest();
    SetResponseOptions();
    const CURLMcode added = curl_multi_add_handle(multi_, handle_);
    CHECK_EQ(added, CURLM_OK);
  }
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;
  ~Transfer() {
    curl_multi_remove_handle(multi_, handle_);
    curl_easy_cleanup(handle_);
    curl_slist_free_all(headers_);
  }

  CURL* handle() const { return handle_; }
  Duration stall_timeout() const { return options_.stall_timeout; }
  Done TakeCallback() { return std::move(done_); }

  bool HasStalled(SteadyClock::time_point now) {
    if (std::exchange(has_progressed_, false)) progressed_at_ = now;
    return now - progressed_at_.value_or(now) > options_.stall_timeout;
  }

  Result<HttpResponse> TakeResult(CURLcode code) {
    long status = 0;
    curl_easy_getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
    response_.status = static_cast<int>(status);
    // A server may refuse an upload and close the connection before it has read the body.
    const bool is_refused_early = code == CURLE_SEND_ERROR && response_.status >= 300;
    if (code == CURLE_OK || response_.is_too_large || is_refused_early) return std::move(response_);
    return Fail(Error::Kind::kUnavailable,
                "the request to " + server_.Origin() + " failed: " + CauseOf(code));
  }

 private:
  template <class Value>
  void Set(CURLoption option, Value value) {
    const CURLcode code = curl_easy_setopt(handle_, option, value);
    CHECK_EQ(code, CURLE_OK) << "option " << option;
  }

  void SetHeader(const std::string& name, const std::string& value) {
    headers_ = curl_slist_append(headers_, (name + ": " + value).c_str());
    Set(CURLOPT_HTTPHEADER, headers_);
  }

  std::string CauseOf(CURLcode code) const {
    if (code == CURLE_SSL_CACERT_BADFILE && options_.require_certificate) {
      return "the authorities cannot be loaded";
    }
    const bool has_text = error_.front() != '\0';
    if (code == CURLE_OPERATION_TIMEDOUT && !has_text) return "it timed out without progress";
    std::string cause = has_text ? error_.data() : curl_easy_strerror(code);
    // libcurl quotes a malformed proxy URL, with its password.
    if (cause.contains('@')) return "https_proxy or http_proxy is not a valid URL";
    std::ranges::replace_if(cause, [](char c) { return c < ' ' || c > '~'; }, ' ');
    if (code == CURLE_SSL_CONNECT_ERROR) {
      return cause + "; if the server does not use TLS, its URL begins with http://";
    }
    if (code != CURLE_PEER_FAILED_VERIFICATION) return cause;
    return "the server's certificate is not trusted (" + cause +
           "); check the host name, or name the certificate's authority" +
           (options_.ca_flag.empty() ? "" : " in " + options_.ca_flag);
  }

  void SetConnectionOptions() {
    Set(CURLOPT_PROTOCOLS_STR, "http,https");
    Set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
    Set(CURLOPT_NOSIGNAL, 1L);
    // Otherwise a timeout blocks this thread until a pending DNS lookup returns.
    Set(CURLOPT_QUICK_EXIT, 1L);
    Set(CURLOPT_ERRORBUFFER, error_.data());
    if (!options_.uses_proxy || IsLoopback(server_.host)) Set(CURLOPT_PROXY, "");
    Set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    Set(CURLOPT_MAXAGE_CONN, kIdleSecondsMax);
    Set(CURLOPT_CONNECTTIMEOUT_MS, WholeMilliseconds(options_.connect_timeout));
    if (const auto timeout = options_.transfer_timeout) {
      const size_t bytes =
          SizeOf(request_.body) + std::min(request_.response_bytes_max, kAnnouncedBytesMax);
      Set(CURLOPT_TIMEOUT_MS,
          WholeMilliseconds(*timeout + std::chrono::seconds(bytes / kBytesPerSecondMin)));
    }
    Set(CURLOPT_BUFFERSIZE, kSocketChunkBytes);
    Set(CURLOPT_UPLOAD_BUFFERSIZE, kSocketChunkBytes);
    Set(CURLOPT_SOCKOPTFUNCTION, OnSocket);
    Set(CURLOPT_SOCKOPTDATA, this);
    Set(CURLOPT_PREREQFUNCTION, OnConnected);
    Set(CURLOPT_PREREQDATA, this);
  }

  void SetTlsOptions() {
    Set(CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});
    // With a directory of authorities, libcurl would parse the whole bundle for each connection.
    Set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    if (options_.require_certificate) {
      Set(CURLOPT_CAINFO, static_cast<const char*>(nullptr));
      Set(CURLOPT_SSL_OPTIONS, long{CURLSSLOPT_NO_PARTIALCHAIN});
      Set(CURLOPT_SSL_VERIFYHOST, 0L);
      Set(CURLOPT_SSL_CTX_FUNCTION, OnTls);
      Set(CURLOPT_SSL_CTX_DATA, this);
      return;
    }
    static const std::optional<std::string> kBundle = FindSystemBundle();
    if (kBundle) Set(CURLOPT_PROXY_CAINFO, kBundle->c_str());
    const std::string ca_file = options_.ca_file.empty() ? kBundle.value_or("") : options_.ca_file;
    if (!ca_file.empty()) Set(CURLOPT_CAINFO, ca_file.c_str());
  }

  void SetRequest() {
    Set(CURLOPT_URL, request_.url.c_str());
    Set(CURLOPT_PATH_AS_IS, 1L);
    Set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
    Set(CURLOPT_USERAGENT, "weir");
    // This header's handshake would cost each upload a round trip.
    SetHeader("Expect", "");
    for (const auto& [name, value] : request_.headers) SetHeader(name, value);
    // libcurl gives a POST the content type of a form, unless it has another.
    const bool is_post = request_.method == "POST";
    if (!is_post && request_.method != "PUT") return;
    Set(is_post ? CURLOPT_POST : CURLOPT_UPLOAD, 1L);
    Set(is_post ? CURLOPT_POSTFIELDSIZE_LARGE : CURLOPT_INFILESIZE_LARGE,
        static_cast<curl_off_t>(SizeOf(request_.body)));
    Set(CURLOPT_READFUNCTION, OnRead);
    Set(CURLOPT_READDATA, this);
    Set(CURLOPT_SEEKFUNCTION, OnSeek);
    Set(CURLOPT_SEEKDATA, this);
  }

  void SetResponseOptions() {
    if (options_.decompresses) {
      Set(CURLOPT_ACCEPT_ENCODING, "");
      SetHeader("Accept-Encoding", "");
    }
    Set(CURLOPT_HEADERFUNCTION, OnHeader);
    Set(CURLOPT_HEADERDATA, this);
    Set(CURLOPT_WRITEFUNCTION, OnBody);
    Set(CURLOPT_WRITEDATA, this);
  }

  static Transfer& Progressed(void* transfer) {
    auto& self = *static_cast<Transfer*>(transfer);
    self.has_progressed_ = true;
    return self;
  }

  static int OnSocket(void* transfer, curl_socket_t /*socket*/, curlsocktype /*purpose*/) {
    Progressed(transfer);
    return CURL_SOCKOPT_OK;
  }

  static CURLcode OnTls(CURL* /*handle*/, void* tls, void* transfer) {
    const Transfer& self = Progressed(transfer);
    const bool is_ready = self.options_.require_certificate(static_cast<ssl_ctx_st*>(tls));
    return is_ready ? CURLE_OK : CURLE_SSL_CACERT_BADFILE;
  }

  // It also runs for a connection that is reused.
  static int OnConnected(void* transfer, char* /*ip*/, char* /*own_ip*/, int /*port*/,
                         int /*own_port*/) {
    Progressed(transfer);
    return CURL_PREREQFUNC_OK;
  }

  static size_t OnRead(char* buffer, size_t /*one*/, size_t capacity, void* transfer) {
    auto& self = Progressed(transfer);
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
    auto& self = Progressed(transfer);
    const std::string_view line(bytes, size);
    const size_t colon = line.find(':');
    if (colon != std::string_view::npos && self.response_.headers.size() < kResponseHeadersMax) {
      self.response_.headers[LowerCase(line.substr(0, colon))] = Trimmed(line.substr(colon + 1));
    }
    return size;
  }

  static size_t OnBody(char* bytes, size_t /*one*/, size_t size, void* transfer) {
    auto& self = Progressed(transfer);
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

  CURLM* const multi_;
  const HttpRequest request_;
  const HttpOptions options_;
  const http::Url server_ = http::ParseUrl(request_.url).value_or(http::Url());
  Done done_;
  CURL* const handle_ = curl_easy_init();
  curl_slist* headers_ = nullptr;
  std::array<char, CURL_ERROR_SIZE> error_{};
  // The next byte of the request's body.
  size_t piece_ = 0;
  size_t piece_position_ = 0;
  HttpResponse response_;
  bool has_progressed_ = false;
  // It is empty during the DNS lookup.
  std::optional<SteadyClock::time_point> progressed_at_;
};

HttpClient::HttpClient(size_t idle_connections_max) {
  static const CURLcode kInitialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  CHECK_EQ(kInitialized, CURLE_OK);
  multi_ = curl_multi_init();
  CHECK(multi_ != nullptr);
  curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, static_cast<long>(idle_connections_max));
}

HttpClient::~HttpClient() {
  transfers_.clear();
  curl_multi_cleanup(multi_);
}

void HttpClient::Start(HttpRequest request, HttpOptions options, Done done) {
  auto transfer =
      std::make_unique<Transfer>(multi_, std::move(request), std::move(options), std::move(done));
  CURL* handle = transfer->handle();
  transfers_.emplace(handle, std::move(transfer));
}

void HttpClient::Poll(Duration timeout) {
  for (const auto& [handle, transfer] : transfers_) {
    timeout = std::min(timeout, transfer->stall_timeout() / 4);
  }
  const auto timeout_ms = static_cast<int>(WholeMilliseconds(std::max(timeout, Duration(0))));
  curl_multi_poll(multi_, nullptr, 0, timeout_ms, nullptr);
  int count = 0;
  curl_multi_perform(multi_, &count);
  while (const CURLMsg* message = curl_multi_info_read(multi_, &count)) {
    if (message->msg == CURLMSG_DONE) Finish(message->easy_handle, message->data.result);
  }
  const auto now = SteadyClock::now();
  std::vector<void*> stalled;
  for (const auto& [handle, transfer] : transfers_) {
    if (transfer->HasStalled(now)) stalled.push_back(handle);
  }
  for (void* handle : stalled) Finish(handle, CURLE_OPERATION_TIMEDOUT);
}

void HttpClient::Wake() { curl_multi_wakeup(multi_); }

std::optional<Result<HttpResponse>> HttpClient::Exchange(
    HttpRequest request, HttpOptions options, const std::function<bool()>& should_give_up) {
  CHECK(transfers_.empty());
  std::optional<Result<HttpResponse>> response;
  Start(std::move(request), std::move(options),
        [&](Result<HttpResponse> result) { response = std::move(result); });
  while (!response && !should_give_up()) Poll(kGiveUpCheckInterval);
  transfers_.clear();
  return response;
}

void HttpClient::Finish(void* handle, int code) {
  std::unique_ptr<Transfer> transfer = std::move(transfers_.extract(handle).mapped());
  Result<HttpResponse> result = transfer->TakeResult(static_cast<CURLcode>(code));
  Done done = transfer->TakeCallback();
  transfer.reset();
  done(std::move(result));
}

}  // namespace weir::host
