// SPDX-License-Identifier: Apache-2.0
// Certificates and keys as OpenSSL holds them: read from PEM, and asked what they say. Any thread.
#pragma once

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/time.h"
#include "common/security/identity.h"

namespace weir::host {

template <auto kFree>
struct FreedBy {
  void operator()(auto* object) const { kFree(object); }
};
template <class T, auto kFree>
using Owned = std::unique_ptr<T, FreedBy<kFree>>;

using OwnedCertificate = Owned<X509, X509_free>;
using OwnedKey = Owned<EVP_PKEY, EVP_PKEY_free>;

// Why the last call of OpenSSL on this thread failed. Clears its error queue.
std::string TakeOpenSslError();

// At least one, in the order of the text. Other PEM blocks are skipped.
Result<std::vector<OwnedCertificate>> ParseCertificates(std::string_view pem);
// Never asks for a passphrase.
Result<OwnedKey> ParsePrivateKey(std::string_view pem);

// RFC 2253, spelled as Java spells it, so that principals are the same as in Kafka.
std::string DistinguishedName(const X509_NAME* name);
WallTime NotBefore(const X509* certificate);
WallTime NotAfter(const X509* certificate);
// "2026-01-31 12:00:00 UTC".
std::string UtcText(WallTime time);

struct AlternativeNames {
  // DNS names and IP addresses.
  std::vector<std::string> hosts;
  std::vector<std::string> uris;
};
// Bytes that are not printable ASCII are replaced with "?".
AlternativeNames AlternativeNamesOf(const X509* certificate);

// Nothing without a weir:// URI. An error if that is malformed, or if there are several.
Result<std::optional<security::ProcessIdentity>> ProcessNamedBy(const X509* certificate);

bool IsIpAddress(const std::string& host);
// Only alternative names count, not the subject. `host` has no brackets.
bool NamesHost(X509* certificate, const std::string& host);

}  // namespace weir::host
