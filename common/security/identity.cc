// SPDX-License-Identifier: Apache-2.0
#include "common/security/identity.h"

#include <charconv>

#include "common/base/strings.h"

namespace weir::security {
namespace {

constexpr std::string_view kScheme = "weir://";
constexpr std::string_view kAnyId = "any";

}  // namespace

std::string_view NameOf(ProcessRole role) {
  return role == ProcessRole::kController ? "controller" : "node";
}

std::string UriOf(const ProcessIdentity& process) {
  return std::string(kScheme) + process.cluster + "/" + std::string(NameOf(process.role)) + "/" +
         (process.id ? std::to_string(*process.id) : std::string(kAnyId));
}

std::optional<ProcessIdentity> ParseProcessUri(std::string_view uri) {
  if (!uri.starts_with(kScheme)) return std::nullopt;
  std::string_view rest = uri.substr(kScheme.size());
  ProcessIdentity process{.cluster = std::string(TakeField(rest, '/'))};
  if (TakeField(rest, '/') == NameOf(ProcessRole::kController)) {
    process.role = ProcessRole::kController;
  }
  int32_t id = -1;
  std::from_chars(rest.begin(), rest.end(), id);
  if (id >= 0) process.id = id;
  // Only the canonical spelling counts: this rejects unknown roles, signs and trailing text.
  if (process.cluster.empty() || UriOf(process) != uri) return std::nullopt;
  return process;
}

std::string_view NameOf(LoginMethod method) {
  switch (method) {
    case LoginMethod::kNone:
      return "none";
    case LoginMethod::kCertificate:
      return "certificate";
    case LoginMethod::kPassword:
      return "password";
    case LoginMethod::kDelegationToken:
      return "delegation-token";
    case LoginMethod::kOAuth:
      return "oauth";
    case LoginMethod::kKerberos:
      return "kerberos";
  }
  return "none";
}

}  // namespace weir::security
