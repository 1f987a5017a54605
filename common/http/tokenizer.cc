// SPDX-License-Identifier: Apache-2.0
#include "common/http/tokenizer.h"

namespace weir::http {
namespace {

using FailureKind = Tokenizer::Failure::Kind;

// Both libraries stop if a callback returns this.
constexpr int kStop = -1;

}  // namespace

template <bool (Tokenizer::Listener::*kOnPiece)(std::string_view)>
int Tokenizer::Pass(Parser* parser, const char* at, size_t size) {
  return (OwnerOf(parser).listener_.*kOnPiece)({at, size}) ? 0 : kStop;
}

int Tokenizer::EndHead(Parser* parser) {
  return OwnerOf(parser).listener_.OnHeadComplete() ? 0 : kStop;
}

const Tokenizer::Settings& Tokenizer::Callbacks() {
  static constexpr Settings kCallbacks = {.on_url = Pass<&Listener::OnTarget>,
                                          .on_header_field = Pass<&Listener::OnHeaderName>,
                                          .on_header_value = Pass<&Listener::OnHeaderValue>,
                                          .on_headers_complete = EndHead,
                                          .on_body = Pass<&Listener::OnBody>,
                                          .on_message_complete = EndRequest};
  return kCallbacks;
}

// Bazel cannot see which library the system has, so a section of dependent libraries tells lld.
// GCC has no pragma for that.
#define WEIR_LINK(library) \
  asm(".pushsection .deplibs, \"MS\", %0x6fff4c04, 1; .asciz \"" library "\"; .popsection")
#if __has_include(<llhttp.h>)
WEIR_LINK("llhttp");

Tokenizer::Tokenizer(Listener& listener) : listener_(listener) {
  llhttp_init(&parser_, HTTP_REQUEST, &Callbacks());
  parser_.data = this;
}

int Tokenizer::EndRequest(Parser* parser) {
  OwnerOf(parser).is_complete_ = true;
  return HPE_PAUSED;
}

size_t Tokenizer::Feed(std::string_view bytes) {
  if (llhttp_execute(&parser_, bytes.data(), bytes.size()) == HPE_OK) return bytes.size();
  return static_cast<size_t>(llhttp_get_error_pos(&parser_) - bytes.data());
}

std::optional<Tokenizer::Failure> Tokenizer::failure() const {
  const llhttp_errno_t error = llhttp_get_errno(&parser_);
  if (is_complete_ || error == HPE_OK) return std::nullopt;
  Failure failure{FailureKind::kMalformed, llhttp_get_error_reason(&parser_)};
  if (error == HPE_INVALID_METHOD || error == HPE_PAUSED_H2_UPGRADE) {
    failure.kind = FailureKind::kOtherProtocol;
  }
  if (error == HPE_UNEXPECTED_CONTENT_LENGTH) failure.kind = FailureKind::kAmbiguousLength;
  return failure;
}

std::string_view Tokenizer::method() const {
  return llhttp_method_name(static_cast<llhttp_method_t>(parser_.method));
}

bool Tokenizer::should_keep_alive() const { return llhttp_should_keep_alive(&parser_) != 0; }

#else
WEIR_LINK("http_parser");

Tokenizer::Tokenizer(Listener& listener) : listener_(listener) {
  http_parser_init(&parser_, HTTP_REQUEST);
  parser_.data = this;
}

int Tokenizer::EndRequest(Parser* parser) {
  OwnerOf(parser).is_complete_ = true;
  http_parser_pause(parser, 1);
  return 0;
}

size_t Tokenizer::Feed(std::string_view bytes) {
  return http_parser_execute(&parser_, &Callbacks(), bytes.data(), bytes.size());
}

std::optional<Tokenizer::Failure> Tokenizer::failure() const {
  const http_errno error = HTTP_PARSER_ERRNO(&parser_);
  if (is_complete_ || error == HPE_OK) return std::nullopt;
  Failure failure{FailureKind::kMalformed, http_errno_description(error)};
  if (error == HPE_INVALID_METHOD) failure.kind = FailureKind::kOtherProtocol;
  if (error == HPE_UNEXPECTED_CONTENT_LENGTH) failure.kind = FailureKind::kAmbiguousLength;
  return failure;
}

std::string_view Tokenizer::method() const {
  return http_method_str(static_cast<http_method>(parser_.method));
}

bool Tokenizer::should_keep_alive() const { return http_should_keep_alive(&parser_) != 0; }

#endif

}  // namespace weir::http
