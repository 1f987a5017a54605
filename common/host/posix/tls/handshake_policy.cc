// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/handshake_policy.h"

#include <algorithm>
#include <array>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/host/certificates/revocation_list.h"

namespace weir::host {
namespace {

using security::ProcessIdentity;
using security::ProcessRole;

// Of a peer's text in an error.
constexpr size_t kQuotedBytesMax = 200;

std::unexpected<Error> Because(std::string reason) {
  return Fail(Error::Kind::kInvalid, std::move(reason));
}

std::string WhyUnverified(X509_STORE_CTX* check) {
  const X509* culprit = X509_STORE_CTX_get_current_cert(check);
  const int error = X509_STORE_CTX_get_error(check);
  if (culprit == nullptr) return X509_verify_cert_error_string(error);
  const std::string it = X509_STORE_CTX_get_error_depth(check) == 0 ? "it" : "its authority";
  switch (error) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return it + " expired on " + UtcText(NotAfter(culprit));
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return it + " is not valid before " + UtcText(NotBefore(culprit));
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
      return "it is signed by an unknown authority, \"" +
             Excerpt(DistinguishedName(X509_get_issuer_name(culprit)), kQuotedBytesMax) + "\"";
    case X509_V_ERR_INVALID_PURPOSE:
      return "its extended key usage does not allow this use";
    default:
      return X509_verify_cert_error_string(error);
  }
}

bool IsOwnCertificate(const X509* certificate, const HandshakePolicy& policy) {
  const auto* expected = std::get_if<ExpectedHost>(&policy.peer);
  return expected != nullptr && expected->own_listener &&
         X509_cmp(certificate, expected->own_listener->certificate.get()) == 0;
}

Result<void> CheckExpectation(X509* certificate, const std::optional<ProcessIdentity>& named,
                              const HandshakePolicy& policy) {
  if (const auto* expected = std::get_if<ExpectedHost>(&policy.peer)) {
    if (NamesHost(certificate, expected->host) || (expected->accepts_process && named)) return {};
    const std::string hosts = Joined(AlternativeNamesOf(certificate).hosts, ", ");
    return Because("it does not name the host " + expected->host + "; it names " +
                   (hosts.empty() ? "none" : Excerpt(hosts, kQuotedBytesMax)));
  }
  if (const auto* expected = std::get_if<ExpectedProcess>(&policy.peer)) {
    if (!named) return Because("it names no Weir process");
    if (expected->role.value_or(named->role) != named->role) {
      return Because("it has the wrong role: it names a " + std::string(NameOf(named->role)) +
                     ", and a " + std::string(NameOf(*expected->role)) + " was expected");
    }
  }
  return {};
}

std::vector<std::string> RevocationKeysOf(X509_STORE_CTX* check) {
  std::vector<std::string> keys;
  const STACK_OF(X509)* chain = X509_STORE_CTX_get0_chain(check);
  for (int i = 0; i < sk_X509_num(chain); ++i)
    keys.push_back(RevocationKeyOf(sk_X509_value(chain, i)));
  return keys;
}

// The process that the certificate proves its holder to be, if any.
Result<std::optional<ProcessIdentity>> VerifyCertificate(X509_STORE_CTX* check,
                                                         const HandshakePolicy& policy) {
  X509* certificate = X509_STORE_CTX_get0_cert(check);
  const bool is_own = IsOwnCertificate(certificate, policy);
  if (!is_own && X509_verify_cert(check) != 1) return Because(WhyUnverified(check));
  const auto named = ProcessNamedBy(certificate);
  if (!named) return named;
  const std::string& cluster = policy.config->cluster;
  if (*named && !cluster.empty() && (*named)->cluster != cluster) {
    return Because("it is for another cluster, " + Excerpt((*named)->cluster, kQuotedBytesMax) +
                   "; this is " + cluster);
  }
  const auto expected = CheckExpectation(certificate, *named, policy);
  if (!expected) return std::unexpected(expected.error());
  return policy.config->has_internal_authority && !is_own ? *named : std::nullopt;
}

}  // namespace

Result<PeerCertificate> VerifyPeer(X509_STORE_CTX* check, const HandshakePolicy& policy) {
  const X509* certificate = X509_STORE_CTX_get0_cert(check);
  std::string subject = DistinguishedName(X509_get_subject_name(certificate));
  auto process = VerifyCertificate(check, policy);
  const auto& revocations = policy.config->revocations;
  std::vector<std::string> keys =
      revocations ? RevocationKeysOf(check) : std::vector<std::string>();
  if (process && revocations && revocations->IncludesAny(keys)) {
    X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REVOKED);
    process = Because("--tls_crl revokes it");
  }
  if (process) {
    return PeerCertificate{.subject = std::move(subject),
                           .not_after = NotAfter(certificate),
                           .process = std::move(*process),
                           .revocation_keys = std::move(keys)};
  }
  if (X509_STORE_CTX_get_error(check) == X509_V_OK) {
    X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REJECTED);
  }
  return Because(std::string(policy.is_server() ? "the client's" : "the server's") +
                 " certificate \"" + Excerpt(subject, kQuotedBytesMax) +
                 "\" is refused: " + process.error().message);
}

std::optional<ProcessRole> RoleThatServes(std::string_view method) {
  constexpr std::array kOfNodes = {"/weir.node.v1.Replication/",
                                   "/weir.node.v1.Coordination/",
                                   "/weir.node.v1.LeaderRecords/",
                                   "/weir.node.v1.Load/",
                                   "/weir.node.v1.Witness/",
                                   "/weir.admin.v1.Coordinators/",
                                   "/weir.admin.v1.Transactions/",
                                   "/weir.admin.v1.Groups/",
                                   "/weir.node.v1.Audit/",
                                   "/weir.admin.v1.Statistics/",
                                   "/weir.node.v1.NodeStatistics/",
                                   "/weir.node.v1.ShareState/",
                                   "/weir.node.v1.GroupBackup/",
                                   "/weir.node.v1.Routing/",
                                   "/weir.node.v1.NodeQueues/",
                                   "/weir.admin.v1.Tiering/",
                                   "/weir.node.v1.NodeTiering/",
                                   "/weir.node.v1.RestorePoints/",
                                   "/weir.node.v1.SchemaLog/",
                                   "/weir.node.v1.NodeSchemaUsage/",
                                   "/weir.node.v1.MirrorStatus/",
                                   "/weir.node.v1.MirrorComparison/",
                                   "/weir.node.v1.MirrorOffsets/",
                                   "/weir.node.v1.NodeBackups/",
                                   "/weir.log."};
  if (!method.starts_with("/weir.") || method.starts_with("/weir.admin.v1.Processes/")) return {};
  const bool is_of_nodes =
      std::ranges::any_of(kOfNodes, [&](const char* prefix) { return method.starts_with(prefix); });
  return is_of_nodes ? ProcessRole::kNode : ProcessRole::kController;
}

}  // namespace weir::host
