// SPDX-License-Identifier: Apache-2.0
// Reads one HTTP/1 request from bytes that arrive in any pieces. It refuses a request whose end a
// proxy might see elsewhere, such as one with both a length and a transfer encoding. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "common/http/message.h"
#include "common/http/tokenizer.h"

namespace weir::http {

struct ProtocolError {
  int status = 400;
  std::string message;
};

class RequestParser final : private Tokenizer::Listener {
 public:
  static constexpr size_t kHeadersMax = 100;

  // The head is the request line and the headers.
  RequestParser(size_t head_bytes_max, size_t body_bytes_max);
  RequestParser(const RequestParser&) = delete;
  RequestParser& operator=(const RequestParser&) = delete;

  // Returns how many bytes it has used. After a complete request, the rest belongs to the next one.
  size_t Feed(std::string_view bytes);

  const std::optional<ProtocolError>& error() const { return error_; }
  bool has_head() const { return has_head_; }
  bool is_complete() const { return tokenizer_.is_complete(); }
  size_t body_bytes() const { return body_.size(); }

  // These three are false until the head is complete.
  bool expects_continue() const { return expects_continue_; }
  bool wants_keep_alive() const { return wants_keep_alive_; }
  bool is_head_method() const { return is_head_method_; }

  // Once, when it is complete. Of the caller only `authorization` is set.
  Request Take();

 private:
  size_t FeedHead(std::string_view bytes);
  size_t Execute(std::string_view bytes);
  bool OnTarget(std::string_view piece) override;
  bool OnHeaderName(std::string_view piece) override;
  bool OnHeaderValue(std::string_view piece) override;
  bool OnHeadComplete() override;
  bool OnBody(std::string_view piece) override;
  void CheckHeaders();
  void CheckFraming();
  size_t CountOf(std::string_view header) const;
  void RejectBodySize();
  void Reject(int status, std::string message);

  const size_t head_bytes_max_;
  const size_t body_bytes_max_;
  Tokenizer tokenizer_{*this};
  Request request_;
  std::string target_;
  std::string body_;
  std::optional<ProtocolError> error_;
  size_t head_bytes_ = 0;
  bool follows_cr_ = false;
  bool is_in_header_name_ = false;
  bool has_head_ = false;
  bool expects_continue_ = false;
  bool wants_keep_alive_ = false;
  bool is_head_method_ = false;
};

}  // namespace weir::http
