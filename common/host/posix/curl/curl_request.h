// SPDX-License-Identifier: Apache-2.0
// A libcurl handle with the settings that all of Weir's outgoing HTTP requests share: HTTP/1.1,
// TLS 1.2 or later, no redirects and no signals. Any thread may create one, and one thread at a
// time may use it.
#pragma once

#include <curl/curl.h>
#include <glog/logging.h>

#include <array>
#include <string>
#include <string_view>

namespace weir::host {

// Returns a handle that drives requests. The caller releases it with curl_multi_cleanup.
CURLM* NewCurlMulti();

class CurlRequest {
 public:
  explicit CurlRequest(const std::string& url);
  CurlRequest(const CurlRequest&) = delete;
  CurlRequest& operator=(const CurlRequest&) = delete;
  ~CurlRequest();

  template <class Value>
  void Set(CURLoption option, Value value) {
    const CURLcode code = curl_easy_setopt(handle_, option, value);
    CHECK_EQ(code, CURLE_OK) << "option " << option;
  }
  // An empty value removes a header that libcurl would send.
  void SetHeader(const std::string& name, const std::string& value);
  // As "Name: value".
  void AddHeaderLine(const std::string& line);

  CURL* handle() const { return handle_; }
  // It is 0 until a status line has arrived.
  int status() const;
  // libcurl's description of the failure, which may be empty.
  std::string_view error() const { return error_.data(); }

 private:
  CURL* handle_ = nullptr;
  curl_slist* headers_ = nullptr;
  std::array<char, CURL_ERROR_SIZE> error_{};
};

}  // namespace weir::host
