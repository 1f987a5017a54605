// SPDX-License-Identifier: Apache-2.0
// GET requests to the registry that an import reads, within bounds on time and size. It keeps each
// response, so that a second pass reads the same registry. One request at a time.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "common/base/error.h"
#include "common/host/posix/download/http_exchange.h"
#include "common/host/work.h"
#include "common/http/url.h"
#include "common/schema_copy/registries.h"

namespace weir::cli {

// Everything is held in memory until it is written.
inline constexpr size_t kSourceBytesMax = 1 << 30;

Refusal SourceTooLarge();

struct SourceAccess {
  http::BaseUrl url;
  // A PEM file of the authorities to trust. Empty: the system's.
  std::string authority;
  // The Authorization header, which may be empty.
  std::string authorization;
  // Of one request.
  Duration timeout{};
};

class SourceClient final : public schema::SourceRegistry {
 public:
  SourceClient(host::Work& work, SourceAccess access) : work_(work), access_(std::move(access)) {}

  host::Task<Answer<std::string>> Get(std::string route) override;

 private:
  bool MayPass(const Result<host::HttpReply>& reply) const;
  Result<host::HttpReply> ExchangeWithRetries(const std::string& target);

  host::Work& work_;
  const SourceAccess access_;
  host::HttpSession session_;
  std::map<std::string, host::HttpReply> replies_;
  size_t kept_bytes_ = 0;
};

}  // namespace weir::cli
