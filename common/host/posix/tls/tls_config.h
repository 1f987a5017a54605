// SPDX-License-Identifier: Apache-2.0
// One certificate with its key and the authorities that are trusted beside it: read from files,
// validated, and ready for handshakes. Immutable, so any thread may use it.
#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/host/certificates/issuer.h"
#include "common/host/certificates/x509.h"
#include "common/host/posix/tls/revocations.h"
#include "common/host/posix/transport_security.h"

namespace weir::host {

struct PemFile {
  // Empty: there is none.
  std::string path;
  // The flag that gave the path, for errors.
  std::string flag;
};

// Where a configuration comes from, and what it must satisfy.
struct TlsSource {
  PemFile certificate;
  PemFile key;
  PemFile authority;
  // The process that the certificate must name, if it is an internal one.
  std::optional<security::ProcessIdentity> process;
  // Of this process. Empty: a client's, or not yet known.
  std::string cluster;
  std::vector<AdvertisedHost> hosts;
  bool is_service = false;
  bool has_internal_authority = false;
  // May be null.
  std::shared_ptr<const Revocations> revocations = {};
};

// The contents of a source's files.
struct PemTexts {
  std::string certificate;
  std::string key;
  std::string authority;

  bool operator==(const PemTexts&) const = default;
};

struct TlsConfig {
  Owned<SSL_CTX, SSL_CTX_free> ssl;
  // Null for a client without one.
  OwnedCertificate certificate;
  // Of the certificate or of one of its intermediates, whichever expires first.
  Validity validity = {};
  // Empty unless this process has an internal certificate.
  std::string cluster;
  // Empty if no file names an authority. Of a bundle, it is about the one that matters.
  std::optional<Validity> authority;
  // Only the internal authority vouches for processes.
  bool has_internal_authority = false;
  // May be null.
  std::shared_ptr<const Revocations> revocations = {};
};

// Both block.
Result<std::string> ReadPemFile(const PemFile& file);
Result<PemTexts> ReadPemFiles(const TlsSource& source);
// kInvalid, with what to change.
Result<std::shared_ptr<const TlsConfig>> MakeTlsConfig(const TlsSource& source,
                                                       const PemTexts& texts);

}  // namespace weir::host
