// SPDX-License-Identifier: Apache-2.0
#include "common/http/request_parser.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/strings.h"
#include "common/http/url.h"

namespace weir::http {
namespace {

constexpr char kAmbiguousLength[] =
    "a request may have one Content-Length or one Transfer-Encoding, but not both";

std::string MessageOf(const Tokenizer::Failure& failure) {
  switch (failure.kind) {
    case Tokenizer::Failure::Kind::kOtherProtocol:
      return "this port speaks plain HTTP/1; Kafka's clients and gRPC have others";
    case Tokenizer::Failure::Kind::kAmbiguousLength:
      return kAmbiguousLength;
    case Tokenizer::Failure::Kind::kMalformed:
      break;
  }
  return "the request is not valid HTTP/1: " + std::string(failure.reason);
}

// A request to a proxy names the scheme and the host too.
std::string PathAndQueryOf(std::string_view target) {
  if (target.starts_with('/') || target == "*") {
    return std::string(target.substr(0, target.find('#')));
  }
  return ParseUrl(target).value_or(Url()).path;
}

std::string KibText(size_t bytes) { return std::to_string(bytes >> 10) + " KiB"; }

}  // namespace

RequestParser::RequestParser(size_t head_bytes_max, size_t body_bytes_max)
    : head_bytes_max_(head_bytes_max), body_bytes_max_(body_bytes_max) {}

size_t RequestParser::Feed(std::string_view bytes) {
  size_t used = 0;
  if (!has_head_) {
    used = FeedHead(bytes.substr(0, head_bytes_max_ - head_bytes_));
    head_bytes_ += used;
    if (!has_head_ && head_bytes_ == head_bytes_max_) {
      Reject(431, "the URL and headers of a request may have " + KibText(head_bytes_max_));
    }
  }
  return used + Execute(bytes.substr(used));
}

// Requests that people type end their lines with a bare LF. RFC 9112 allows that in the head, and
// llhttp does not.
size_t RequestParser::FeedHead(std::string_view bytes) {
  size_t used = 0;
  while (used < bytes.size() && !has_head_ && !error_) {
    const std::string_view rest = bytes.substr(used);
    const std::string_view piece = rest.substr(0, std::max<size_t>(rest.find('\n'), 1));
    if (piece == "\n" && !follows_cr_) Execute("\r");
    follows_cr_ = piece.ends_with('\r');
    used += Execute(piece);
  }
  return used;
}

size_t RequestParser::Execute(std::string_view bytes) {
  if (bytes.empty() || is_complete() || error_) return 0;
  const size_t used = tokenizer_.Feed(bytes);
  if (const auto failure = tokenizer_.failure()) Reject(400, MessageOf(*failure));
  return used;
}

bool RequestParser::OnTarget(std::string_view piece) {
  target_ += piece;
  return true;
}

// Trailers are dropped, so that none can pass for a header.
bool RequestParser::OnHeaderName(std::string_view piece) {
  if (has_head_) return true;
  if (!std::exchange(is_in_header_name_, true)) request_.headers.emplace_back();
  request_.headers.back().first += LowerCase(piece);
  if (request_.headers.size() > kHeadersMax) {
    Reject(431, "a request may have " + std::to_string(kHeadersMax) + " headers");
  }
  return !error_;
}

bool RequestParser::OnHeaderValue(std::string_view piece) {
  if (has_head_) return true;
  CHECK(!request_.headers.empty());
  is_in_header_name_ = false;
  request_.headers.back().second += piece;
  return true;
}

bool RequestParser::OnHeadComplete() {
  for (auto& [name, value] : request_.headers) value.erase(value.find_last_not_of(" \t") + 1);
  CheckHeaders();
  CheckFraming();
  has_head_ = true;
  const bool is_version_1_1 = tokenizer_.is_version_1_1();
  expects_continue_ = is_version_1_1 && LowerCase(request_.Header("expect")) == "100-continue";
  wants_keep_alive_ = is_version_1_1 && tokenizer_.should_keep_alive();
  is_head_method_ = tokenizer_.method() == "HEAD";
  return !error_;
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
  if (lengths > 0 && tokenizer_.content_length() > body_bytes_max_) RejectBodySize();
}

size_t RequestParser::CountOf(std::string_view header) const {
  return static_cast<size_t>(
      std::ranges::count(request_.headers, header, &Headers::value_type::first));
}

bool RequestParser::OnBody(std::string_view piece) {
  if (piece.size() > body_bytes_max_ - body_.size()) RejectBodySize();
  if (!error_) body_ += piece;
  return !error_;
}

void RequestParser::RejectBodySize() {
  Reject(413, "the body of a request may have " + KibText(body_bytes_max_));
}

void RequestParser::Reject(int status, std::string message) {
  if (!error_) error_ = ProtocolError{status, std::move(message)};
}

Request RequestParser::Take() {
  CHECK(is_complete());
  request_.method = is_head_method_ ? "GET" : tokenizer_.method();
  const std::string target = PathAndQueryOf(target_);
  const size_t mark = target.find('?');
  request_.path = target.substr(0, mark);
  if (mark != std::string_view::npos) request_.query = target.substr(mark + 1);
  request_.caller.authorization = request_.Header("authorization");
  std::erase_if(request_.headers,
                [](const auto& header) { return header.first == "authorization"; });
  request_.body = Bytes::FromString(std::move(body_));
  return std::move(request_);
}

}  // namespace weir::http
