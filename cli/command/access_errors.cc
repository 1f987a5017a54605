// SPDX-License-Identifier: Apache-2.0
#include "cli/command/access_errors.h"

#include <algorithm>
#include <cctype>

#include "cli/dev/processes/dev_words.h"
#include "cli/words/acl_words.h"

namespace weir::cli {
namespace {

constexpr char kWhichCredentials[] = "\nThe credentials in use: weir profile current";

std::string HintIn(const client::Failure& failure, const std::string& key) {
  const auto found = failure.metadata.find(key);
  std::string hint = found == failure.metadata.end() ? "" : found->second;
  std::ranges::replace_if(hint, [](unsigned char c) { return std::iscntrl(c) != 0; }, '?');
  return hint;
}

std::string ExplainCommand(const client::Failure& failure) {
  std::string user = HintIn(failure, "principal");
  if (user.starts_with("User:") && user.rfind(':') == user.find(':')) user.erase(0, 5);
  const auto operation = security::ParseOperation(HintIn(failure, "operation"));
  const auto type = security::ParseResourceType(HintIn(failure, "resource_type"));
  const std::string command = "weir acl explain " + (user.empty() ? "USER" : ShellWord(user));
  if (!operation || !type) return command + " OPERATION RESOURCE";
  // The name of a topic that the caller may not describe is withheld.
  const std::string name =
      failure.metadata.contains("resource") ? HintIn(failure, "resource") : "NAME";
  return command + " " + WordOf(*operation) + " " +
         ShellWord(WordOf(ResourcePattern{.type = *type, .name = name}));
}

}  // namespace

std::string AccessAdvice(const client::Failure& failure) {
  if (failure.code == host::StatusCode::kPermissionDenied) {
    return "\nSee why: " + ExplainCommand(failure);
  }
  const bool is_unauthenticated = failure.code == host::StatusCode::kUnauthenticated;
  if (failure.is_tls_error() || (is_unauthenticated && failure.message.contains("TLS"))) {
    return std::string(
               "\nA gRPC port with TLS needs --tls-ca FILE (or --tls for a public authority), and "
               "a host name from its certificate.\nA controller also needs --tls-cert and "
               "--tls-key. A plaintext port takes none of these.") +
           kWhichCredentials;
  }
  if (is_unauthenticated) {
    return std::string(
               "\nLog in with --user NAME and the right password, with --token-file FILE, or with "
               "--tls-cert FILE --tls-key FILE.") +
           kWhichCredentials;
  }
  if (failure.reason == "SECURITY_DISABLED") {
    return "\nStart the controllers and nodes with --authorization=log or enforce. To try it out: "
           "weir dev start --secure";
  }
  return "";
}

}  // namespace weir::cli
