// SPDX-License-Identifier: Apache-2.0
#include "common/http/request_parser.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/http/url.h"

namespace weir::http {
namespace {

constexpr char kAmbiguousLength[] =
    "a request may have one Content-Length or one Transfer-Encoding, but not both";

RequestParser& OwnerOf(http_parser* parser) { return *static_cast<RequestParser*>(parser->data); }

std::string KibText(size_t bytes) { return std::to_string(bytes >> 10) + " KiB"; }

}  // namespace

RequestParser::RequestParser(size_t head_bytes_max, size_t body_bytes_max)
    : head_bytes_max_(head_bytes_max), body_bytes_max_(body_bytes_max) {
  // http_parser_parse_url has offsets of 16 bits.
  CHECK_LE(head_bytes_max, UINT16_MAX);
  http_parser_init(&parser_, HTTP_REQUEST);
  parser_.data = this;
}

const http_parser_settings& RequestParser::Callbacks() {
  // A callback stops the parser by returning -1.
  static constexpr http_parser_settings kCallbacks = {
      .on_url =
          [](http_parser* parser, const char* at, size_t size) {
            OwnerOf(parser).target_.append(at, size);
            return 0;
          },
      .on_header_field =
          [](http_parser* parser, const char* at, size_t size) {
            OwnerOf(parser).OnHeaderName({at, size});
            return OwnerOf(parser).error_ ? -1 : 0;
          },
      .on_header_value =
          [](http_parser* parser, const char* at, size_t size) {
            OwnerOf(parser).OnHeaderValue({at, size});
            return 0;
          },
      .on_headers_complete =
          [](http_parser* parser) {
            OwnerOf(parser).OnHeadComplete();
            return OwnerOf(parser).error_ ? -1 : 0;
          },
      .on_body =
          [](http_parser* parser, const char* at, size_t size) {
            OwnerOf(parser).OnBody({at, size});
            return OwnerOf(parser).error_ ? -1 : 0;
          },
      .on_message_complete =
          [](http_parser* parser) {
            OwnerOf(parser).is_complete_ = true;
            http_parser_pause(parser, 1);
            return 0;
          }};
  return kCallbacks;
}

size_t RequestParser::Feed(std::string_view bytes) {
  size_t used = 0;
  if (!has_head_) {
    used = Execute(bytes.substr(0, head_bytes_max_ - head_bytes_));
    head_bytes_ += used;
    if (!has_head_ && head_bytes_ == head_bytes_max_) {
      Reject(431, "the URL and headers of a request may have " + KibText(head_bytes_max_));
    }
  }
  return used + Execute(bytes.substr(used));
}

size_t RequestParser::Execute(std::string_view bytes) {
  // To http_parser, no bytes mean the end of the connection.
  if (bytes.empty() || is_complete_ || error_) return 0;
  const size_t used = http_parser_execute(&parser_, &Callbacks(), bytes.data(), bytes.size());
  if (parser_.http_errno == HPE_UNEXPECTED_CONTENT_LENGTH) Reject(400, kAmbiguousLength);
  if (parser_.http_errno == HPE_INVALID_METHOD) {
    Reject(400, "this port speaks plain HTTP/1; Kafka's clients and gRPC have others");
  }
  if (!is_complete_ && parser_.http_errno != HPE_OK) {
    Reject(400, std::string("the request is not valid HTTP/1: ") +
                    http_errno_description(HTTP_PARSER_ERRNO(&parser_)));
  }
  return used;
}

// Names and values arrive in pieces. Trailers are dropped, so that none can pass for a header.
void RequestParser::OnHeaderName(std::string_view piece) {
  if (has_head_) return;
  if (!std::exchange(is_in_header_name_, true)) request_.headers.emplace_back();
  request_.headers.back().first += LowerCase(piece);
  if (request_.headers.size() > kHeadersMax) {
    Reject(431, "a request may have " + std::to_string(kHeadersMax) + " headers");
  }
}

void RequestParser::OnHeaderValue(std::string_view piece) {
  if (has_head_) return;
  CHECK(!request_.headers.empty());
  is_in_header_name_ = false;
  request_.headers.back().second += piece;
}

void RequestParser::OnHeadComplete() {
  for (auto& [name, value] : request_.headers) value.erase(value.find_last_not_of(" \t") + 1);
  CheckHeaders();
  CheckFraming();
  has_head_ = true;
  const bool is_version_1_1 = parser_.http_major == 1 && parser_.http_minor >= 1;
  expects_continue_ = is_version_1_1 && LowerCase(request_.Header("expect")) == "100-continue";
  wants_keep_alive_ = is_version_1_1 && http_should_keep_alive(&parser_) != 0;
  is_head_method_ = parser_.method == HTTP_HEAD;
}

void RequestParser::CheckHeaders() {
  for (const auto& [name, value] : request_.headers) {
    if (name.contains(' ')) Reject(400, "the name of a header must not contain a blank");
  }
  for (const std::string name : {"host", "authorization", "origin"}) {
    if (CountOf(name) > 1) Reject(400, "a request may have only one " + name + " header");
  }
}

void RequestParser::CheckFraming() {
  const size_t encodings = CountOf("transfer-encoding");
  const size_t lengths = CountOf("content-length");
  if (encodings + lengths > 1) Reject(400, kAmbiguousLength);
  if (encodings > 0 && LowerCase(request_.Header("transfer-encoding")) != "chunked") {
    Reject(501, "the only supported Transfer-Encoding is chunked");
  }
  if (lengths > 0 && parser_.content_length > body_bytes_max_) RejectBodySize();
}

size_t RequestParser::CountOf(std::string_view header) const {
  return static_cast<size_t>(
      std::ranges::count(request_.headers, header, &Headers::value_type::first));
}

void RequestParser::OnBody(std::string_view piece) {
  if (piece.size() > body_bytes_max_ - body_.size()) return RejectBodySize();
  body_ += piece;
}

void RequestParser::RejectBodySize() {
  Reject(413, "the body of a request may have " + KibText(body_bytes_max_));
}

void RequestParser::Reject(int status, std::string message) {
  if (!error_) error_ = ProtocolError{status, std::move(message)};
}

Request RequestParser::Take() {
  CHECK(is_complete_);
  request_.method =
      is_head_method_ ? "GET" : http_method_str(static_cast<http_method>(parser_.method));
  if (http_parser_url url{}; http_parser_parse_url(target_.data(), target_.size(), 0, &url) == 0) {
    request_.path = target_.substr(url.field_data[UF_PATH].off, url.field_data[UF_PATH].len);
    request_.query = target_.substr(url.field_data[UF_QUERY].off, url.field_data[UF_QUERY].len);
  }
  request_.caller.authorization = request_.Header("authorization");
  std::erase_if(request_.headers,
                [](const auto& header) { return header.first == "authorization"; });
  request_.body = Bytes::FromString(std::move(body_));
  return std::move(request_);
}

}  // namespace weir::http
