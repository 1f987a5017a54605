// SPDX-License-Identifier: Apache-2.0
#include "cli/locate/api_server.h"

#include <gflags/gflags.h>

#include <chrono>
#include <sstream>

#include "common/host/posix/download/http_exchange.h"
#include "common/input/bounded_read.h"

namespace weir::locate {
namespace {

// Kubernetes stores objects of up to 1.5 MiB.
constexpr size_t kApiResponseBytesMax = 16 << 20;

}  // namespace

Result<std::string> AskApiServer(const std::string& account, const std::string& path, Verb verb,
                                 const std::string& json) {
  std::string token;
  std::istringstream words(input::ReadFile(account + "/token", input::kSecret).value_or(""));
  if (!(words >> token)) {
    return Fail(Error::Kind::kIo, "no token in " + account + ": mount the service account's");
  }
  const std::string host = gflags::StringFromEnv("KUBERNETES_SERVICE_HOST", "");
  const int port = gflags::Int32FromEnv("KUBERNETES_SERVICE_PORT", 443);
  const auto answer =
      host::ExchangeHttp({.scheme = "https", .host = host, .port = port, .path = path},
                         {.authority = account + "/ca.crt",
                          .bytes_max = kApiResponseBytesMax,
                          .timeout = Duration::max(),
                          .form = json,
                          .authorization = "Bearer " + token,
                          .step_timeout = std::chrono::seconds(5),
                          .is_put = verb == Verb::kUpdate,
                          .headers = {"Content-Type: application/json"}});
  if (!answer) {
    return Fail(Error::Kind::kUnavailable,
                "the API server at " + host + " cannot be asked: " + answer.error().message);
  }
  if (answer->status == 200 || answer->status == 201) return answer->body;
  return Fail(answer->status == 404 ? Error::Kind::kNotFound : Error::Kind::kUnavailable,
              "the API server refuses " + path + ": " + answer->body);
}

}  // namespace weir::locate
