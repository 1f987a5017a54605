// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/curl/curl_request.h"

namespace weir::host {
namespace {

void InitializeCurlOnce() {
  static const CURLcode kInitialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  CHECK_EQ(kInitialized, CURLE_OK);
}

}  // namespace

CURLM* NewCurlMulti() {
  InitializeCurlOnce();
  CURLM* multi = curl_multi_init();
  CHECK(multi != nullptr);
  return multi;
}

CurlRequest::CurlRequest(const std::string& url) {
  InitializeCurlOnce();
  handle_ = curl_easy_init();
  CHECK(handle_ != nullptr);
  Set(CURLOPT_URL, url.c_str());
  Set(CURLOPT_PATH_AS_IS, 1L);
  Set(CURLOPT_PROTOCOLS_STR, "http,https");
  Set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  Set(CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});
  // With a directory of authorities, libcurl would parse the whole bundle for each connection.
  Set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  Set(CURLOPT_NOSIGNAL, 1L);
  // Otherwise a timeout blocks this thread until a pending DNS lookup returns.
  Set(CURLOPT_QUICK_EXIT, 1L);
  Set(CURLOPT_USERAGENT, "weir");
  Set(CURLOPT_ERRORBUFFER, error_.data());
  // This header's handshake would cost each upload a round trip.
  SetHeader("Expect", "");
}

CurlRequest::~CurlRequest() {
  curl_easy_cleanup(handle_);
  curl_slist_free_all(headers_);
}

void CurlRequest::SetHeader(const std::string& name, const std::string& value) {
  AddHeaderLine(name + ": " + value);
}

void CurlRequest::AddHeaderLine(const std::string& line) {
  headers_ = curl_slist_append(headers_, line.c_str());
  Set(CURLOPT_HTTPHEADER, headers_);
}

int CurlRequest::status() const {
  long status = 0;
  curl_easy_getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
  return static_cast<int>(status);
}

}  // namespace weir::host
