// SPDX-License-Identifier: Apache-2.0
// Splits the bytes of one HTTP/1 request into its parts. It uses llhttp, or its unmaintained
// predecessor http-parser where the system has no llhttp, as on Debian 12. Pure.
#pragma once

#if __has_include(<llhttp.h>)
#include <llhttp.h>
#else
#include <http_parser.h>
#endif

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace weir::http {

class Tokenizer {
 public:
  // Each part can arrive in several pieces. Returning false stops the tokenizer for good.
  class Listener {
   public:
    virtual bool OnTarget(std::string_view piece) = 0;
    virtual bool OnHeaderName(std::string_view piece) = 0;
    virtual bool OnHeaderValue(std::string_view piece) = 0;
    virtual bool OnHeadComplete() = 0;
    virtual bool OnBody(std::string_view piece) = 0;

   protected:
    ~Listener() = default;
  };

  struct Failure {
    enum class Kind : uint8_t { kOtherProtocol, kAmbiguousLength, kMalformed };
    Kind kind;
    std::string_view reason;
  };

  // The listener outlives it.
  explicit Tokenizer(Listener& listener);
  Tokenizer(const Tokenizer&) = delete;
  Tokenizer& operator=(const Tokenizer&) = delete;

  // Returns how many of the bytes belong to the request. There is at least one, and the request is
  // neither complete nor has it failed.
  size_t Feed(std::string_view bytes);

  bool is_complete() const { return is_complete_; }
  std::optional<Failure> failure() const;

  // These four are valid from OnHeadComplete on, and the length only during it.
  std::string_view method() const;
  bool is_version_1_1() const { return parser_.http_major == 1 && parser_.http_minor >= 1; }
  bool should_keep_alive() const;
  uint64_t content_length() const { return parser_.content_length; }

 private:
#if __has_include(<llhttp.h>)
  using Parser = llhttp_t;
  using Settings = llhttp_settings_t;
#else
  using Parser = http_parser;
  using Settings = http_parser_settings;
#endif

  static const Settings& Callbacks();
  static Tokenizer& OwnerOf(Parser* parser) { return *static_cast<Tokenizer*>(parser->data); }
  template <bool (Listener::*kOnPiece)(std::string_view)>
  static int Pass(Parser* parser, const char* at, size_t size);
  static int EndHead(Parser* parser);
  static int EndRequest(Parser* parser);

  Listener& listener_;
  Parser parser_{};
  bool is_complete_ = false;
};

}  // namespace weir::http
