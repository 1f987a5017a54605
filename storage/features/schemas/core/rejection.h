// SPDX-License-Identifier: Apache-2.0
// An error response of the schema registry. It has Confluent's code, of which the first three
// digits are the HTTP status.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/error_code.h"
#include "common/base/excerpt.h"

namespace weir::registry {

enum class Code : uint16_t {
  kNone = 0,
  // Only the REST API has these, which are plain HTTP statuses.
  kBadRequest = 400,
  kUnauthenticated = 401,
  kFromBrowser = 403,
  kNoSuchRoute = 404,
  kMethodNotAllowed = 405,
  kUnsupportedMediaType = 415,
  kUnavailable = 503,

  kForbidden = 40301,
  kSubjectNotFound = 40401,
  kVersionNotFound = 40402,
  kSchemaNotFound = 40403,
  kSubjectSoftDeleted = 40404,
  kSubjectNotSoftDeleted = 40405,
  kVersionSoftDeleted = 40406,
  kVersionNotSoftDeleted = 40407,
  kNoSubjectConfig = 40408,
  kNoSubjectMode = 40409,
  kIncompatible = 40901,
  // Only the admin API has this one.
  kConsentRequired = 40999,
  kInvalidSchema = 42201,
  kInvalidVersion = 42202,
  kInvalidCompatibility = 42203,
  kInvalidMode = 42204,
  kNotPermitted = 42205,
  kStillReferenced = 42206,
  kIdMismatch = 42207,
  kInvalidSubject = 42208,
  kTooLarge = 42209,
  kInvalidRuleSet = 42210,
  kContextNotEmpty = 42211,
  kThrottled = 42901,
  kStoreError = 50001,
  kTimeout = 50002,
  kNoLeader = 50004,
};

struct Rejection {
  Code code = Code::kNone;
  std::string message;
  // Something was not found that another node may have just registered.
  bool is_miss = false;
  // Of a denial, as access::Authorize gives them.
  std::map<std::string, std::string> hints = {};
};

template <class T>
using Outcome = std::expected<T, Rejection>;

inline std::unexpected<Rejection> Reject(Code code, std::string message) {
  return std::unexpected(Rejection{code, std::move(message)});
}

inline std::unexpected<Rejection> Missing(Code code, std::string message) {
  return std::unexpected(Rejection{code, std::move(message), true});
}

// A user's name in a message.
inline std::string Quoted(std::string_view name) { return "'" + Excerpt(name, 256) + "'"; }

// The same error for gRPC.
Refusal RefusalOf(const Rejection& rejection);

}  // namespace weir::registry
