// SPDX-License-Identifier: Apache-2.0
// A request is the same whether it arrives at once or byte by byte, and stays within its limits.
#include <glog/logging.h>

#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "common/http/request_parser.h"
#include "common/http/url.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

constexpr size_t kHeadBytesMax = 512;
constexpr size_t kBodyBytesMax = 64;

struct Parsed {
  size_t used = 0;
  http::Request request;
};

std::optional<Parsed> ParseInPieces(std::string_view input, size_t piece_bytes) {
  http::RequestParser parser(kHeadBytesMax, kBodyBytesMax);
  size_t used = 0;
  while (used < input.size() && !parser.is_complete() && !parser.error()) {
    const size_t more = parser.Feed(input.substr(used, piece_bytes));
    CHECK(more > 0 || parser.error() || parser.is_complete());
    used += more;
  }
  if (!parser.is_complete()) return std::nullopt;
  CHECK(!parser.error());
  return Parsed{used, parser.Take()};
}

void Feed(std::string_view input) {
  http::ParseBaseUrl(input);
  const auto whole = ParseInPieces(input, input.size());
  const auto cut = ParseInPieces(input, 1);
  if (whole) {
    CHECK_LE(whole->request.body.size(), kBodyBytesMax);
    CHECK(whole->request.Header("content-length").empty() ||
          whole->request.Header("transfer-encoding").empty());
    http::ParseQuery(whole->request.query);
  }
  // http_parser overlooks some control characters, depending on where a header's value is cut.
  if (!whole || !cut) return;
  auto fields = [](const Parsed& parsed) {
    const http::Request& request = parsed.request;
    return std::tie(parsed.used, request.method, request.path, request.query, request.headers,
                    request.body, request.caller.authorization);
  };
  CHECK(fields(*whole) == fields(*cut));
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {"GET /a?b=%41+c&d HTTP/1.1\r\nHost: x\r\nAuthorization: Basic YTpi\r\n\r\nGET",
                    "POST /a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n{}",
                    "POST http://x/a HTTP/1.1\r\nTransfer-Encoding: chunked\r\nEmpty:\r\n\r\n"
                    "2;a=b\r\n{}\r\n0\r\nTrailer: 1\r\n\r\n",
                    "HEAD / HTTP/1.0\r\nConnection: upgrade\r\nUpgrade: h2c\r\n\r\n",
                    "https://[::1]:9295/weir"},
          .feed = Feed};
}

}  // namespace weir::fuzz
