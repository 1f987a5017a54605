// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/tls_config.h"

#include <glog/logging.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/strings.h"
#include "common/host/posix/system_clock.h"
#include "common/host/posix/tls/tls_session.h"
#include "common/host/posix/trust/system_authorities.h"
#include "common/input/bounded_read.h"

namespace weir::host {
namespace {

// Forward secrecy and AEAD only. AES-128-GCM comes first because it is the fastest.
constexpr char kTls13Suites[] =
    "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";
constexpr char kTls12Suites[] =
    "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:"
    "ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305";

std::unexpected<Error> BadFile(const PemFile& file, const std::string& what) {
  const std::string name = file.flag.empty() ? file.path : file.flag + " " + file.path;
  return Fail(Error::Kind::kInvalid, name + ": " + what);
}

Owned<SSL_CTX, SSL_CTX_free> MakeOpenSslConfig() {
  // A client may exit while a handshake runs on another thread.
  OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT, nullptr);
  Owned<SSL_CTX, SSL_CTX_free> owned(SSL_CTX_new(TLS_method()));
  SSL_CTX* ssl = owned.get();
  CHECK(ssl != nullptr) << TakeOpenSslError();
  CHECK_EQ(SSL_CTX_set_min_proto_version(ssl, TLS1_2_VERSION), 1);
  CHECK_EQ(SSL_CTX_set_ciphersuites(ssl, kTls13Suites), 1);
  CHECK_EQ(SSL_CTX_set_cipher_list(ssl, kTls12Suites), 1);
  SSL_CTX_set_options(
      ssl, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_mode(ssl, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  // No resumption: every connection is verified against the authorities and the time of now.
  SSL_CTX_set_options(ssl, SSL_OP_NO_TICKET);
  SSL_CTX_set_session_cache_mode(ssl, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(ssl, 0);
  // An intermediate authority may be trusted without its root.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(ssl), X509_V_FLAG_PARTIAL_CHAIN);
  TlsSession::InstallCallbacks(ssl);
  return owned;
}

Result<void> LoadAuthorities(const TlsSource& source, const PemTexts& texts, TlsConfig& config) {
  SSL_CTX* ssl = config.ssl.get();
  if (source.authority.path.empty()) {
    if (!source.is_service) TrustSystemAuthorities(ssl);
    return {};
  }
  const auto authorities = ParseCertificates(texts.authority);
  if (!authorities) return BadFile(source.authority, authorities.error().message);
  for (const OwnedCertificate& each : *authorities) {
    // Clients with several certificates choose by the names that a server sends.
    if (X509_STORE_add_cert(SSL_CTX_get_cert_store(ssl), each.get()) != 1 ||
        SSL_CTX_add_client_CA(ssl, each.get()) != 1) {
      return BadFile(source.authority, TakeOpenSslError());
    }
    if (!config.authority || NotAfter(each.get()) > config.authority->not_after) {
      config.authority = {NotBefore(each.get()), NotAfter(each.get())};
    }
  }
  return {};
}

Result<void> LoadCertificate(const TlsSource& source, const PemTexts& texts, TlsConfig& config) {
  auto chain = ParseCertificates(texts.certificate);
  if (!chain) return BadFile(source.certificate, chain.error().message);
  const auto key = ParsePrivateKey(texts.key);
  if (!key) return BadFile(source.key, key.error().message);
  config.certificate = std::move(chain->front());
  if (EVP_PKEY_eq(X509_get0_pubkey(config.certificate.get()), key->get()) != 1) {
    return BadFile(source.key, "the key does not match the first certificate in " +
                                   source.certificate.path +
                                   ": use the key that the certificate was issued for");
  }
  SSL_CTX* ssl = config.ssl.get();
  ERR_clear_error();
  bool is_loaded = SSL_CTX_use_certificate(ssl, config.certificate.get()) == 1 &&
                   SSL_CTX_use_PrivateKey(ssl, key->get()) == 1;
  for (size_t i = 1; is_loaded && i < chain->size(); ++i) {
    is_loaded = SSL_CTX_add1_chain_cert(ssl, (*chain)[i].get()) == 1;
  }
  if (!is_loaded) return BadFile(source.certificate, "cannot use it: " + TakeOpenSslError());
  return {};
}

Result<void> CheckDatesAndUsage(const TlsSource& source, X509* certificate) {
  const WallTime now = SystemClock().WallNow();
  if (NotAfter(certificate) <= now) {
    return BadFile(source.certificate, "the certificate expired on " +
                                           UtcText(NotAfter(certificate)) + ": issue a new one");
  }
  if (NotBefore(certificate) > now) {
    return BadFile(source.certificate, "the certificate is not valid before " +
                                           UtcText(NotBefore(certificate)) +
                                           ": check this machine's clock");
  }
  if (source.is_service && X509_check_purpose(certificate, X509_PURPOSE_SSL_SERVER, 0) != 1) {
    return BadFile(source.certificate,
                   "it is not a server's certificate: issue one with weir cert issue node or "
                   "controller, or with the extended key usage serverAuth");
  }
  return {};
}

// The longest-lived of the certificate's issuers among `others`; null if there is none.
X509* IssuerAmong(STACK_OF(X509) * others, X509* certificate) {
  X509* best = nullptr;
  for (int i = 0; i < sk_X509_num(others); ++i) {
    X509* each = sk_X509_value(others, i);
    if (each == certificate || X509_check_issued(each, certificate) != X509_V_OK) continue;
    if (best == nullptr || NotAfter(each) > NotAfter(best)) best = each;
  }
  return best;
}

// A client rejects the certificate as soon as any link of its chain has expired.
Result<void> CheckIntermediates(const TlsSource& source, TlsConfig& config) {
  STACK_OF(X509)* intermediates = nullptr;
  SSL_CTX_get0_chain_certs(config.ssl.get(), &intermediates);
  const WallTime now = SystemClock().WallNow();
  X509* link = config.certificate.get();
  config.validity = {NotBefore(link), NotAfter(link)};
  for (int left = sk_X509_num(intermediates); left > 0; --left) {
    link = IssuerAmong(intermediates, link);
    if (link == nullptr) break;
    if (NotAfter(link) <= now || NotBefore(link) > now) {
      return BadFile(source.certificate,
                     "its intermediate \"" + DistinguishedName(X509_get_subject_name(link)) +
                         "\" is valid only from " + UtcText(NotBefore(link)) + " to " +
                         UtcText(NotAfter(link)) + ": put a current one into the file");
    }
    if (NotAfter(link) < config.validity.not_after)
      config.validity = {NotBefore(link), NotAfter(link)};
  }
  return {};
}

Result<void> CheckHosts(const TlsSource& source, X509* certificate) {
  for (const auto& [advertised, flag] : source.hosts) {
    const std::string host =
        advertised.starts_with('[') ? advertised.substr(1, advertised.size() - 2) : advertised;
    if (NamesHost(certificate, host)) continue;
    const std::string named = Joined(AlternativeNamesOf(certificate).hosts, ", ");
    return BadFile(source.certificate,
                   "the certificate does not name " + host + ", where clients connect (it names " +
                       (named.empty() ? "no host" : named) + "): issue it with --host " + host +
                       ", or change " + flag);
  }
  return {};
}

// Sets the cluster.
Result<void> CheckProcess(const TlsSource& source, TlsConfig& config) {
  const security::ProcessIdentity& self = *source.process;
  const auto named = ProcessNamedBy(config.certificate.get());
  if (!named) return BadFile(source.certificate, named.error().message);
  const std::string role(security::NameOf(self.role));
  const std::string id = std::to_string(*self.id);
  if (!*named || !(*named)->MayActAs(self.role, *self.id)) {
    return BadFile(source.certificate,
                   "the certificate names " + (*named ? security::UriOf(**named) : "no process") +
                       ", but this is " + role + " " + id + ": it needs the URI weir://CLUSTER/" +
                       role + "/" + id + ", as from weir cert issue " + role + " " + id);
  }
  if (!source.cluster.empty() && source.cluster != (*named)->cluster) {
    return BadFile(source.certificate, "the certificate is for the cluster " + (*named)->cluster +
                                           ", but this process belongs to " + source.cluster);
  }
  config.cluster = (*named)->cluster;
  return {};
}

// Verifies the certificate as the other processes will, and notes when its chain expires.
Result<void> CheckChain(const TlsSource& source, int purpose, TlsConfig& config) {
  STACK_OF(X509)* intermediates = nullptr;
  SSL_CTX_get0_chain_certs(config.ssl.get(), &intermediates);
  const Owned<X509_STORE_CTX, X509_STORE_CTX_free> check(X509_STORE_CTX_new());
  CHECK_EQ(X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(config.ssl.get()),
                               config.certificate.get(), intermediates),
           1);
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_PARTIAL_CHAIN);
  X509_STORE_CTX_set_purpose(check.get(), purpose);
  if (X509_verify_cert(check.get()) != 1) {
    const int error = X509_STORE_CTX_get_error(check.get());
    return BadFile(source.certificate,
                   error == X509_V_ERR_INVALID_PURPOSE
                       ? "the certificate needs both extended key usages, serverAuth and clientAuth"
                       : "the certificate is not signed by a valid authority in " +
                             source.authority.flag + " " + source.authority.path + " (" +
                             X509_verify_cert_error_string(error) +
                             "): add its authority to that file, or issue it again");
  }
  STACK_OF(X509)* chain = X509_STORE_CTX_get0_chain(check.get());
  for (int i = 1; i < sk_X509_num(chain); ++i) {
    const X509* issuer = sk_X509_value(chain, i);
    if (NotAfter(issuer) < config.authority->not_after) {
      config.authority = {NotBefore(issuer), NotAfter(issuer)};
    }
  }
  return {};
}

Result<void> LoadAndValidate(const TlsSource& source, const PemTexts& texts, TlsConfig& config) {
  Result<void> valid = LoadAuthorities(source, texts, config);
  if (!valid || source.certificate.path.empty()) return valid;
  valid = LoadCertificate(source, texts, config);
  if (valid) valid = CheckDatesAndUsage(source, config.certificate.get());
  if (valid) valid = CheckIntermediates(source, config);
  if (source.process) {
    if (valid) valid = CheckProcess(source, config);
    if (valid) valid = CheckChain(source, X509_PURPOSE_SSL_SERVER, config);
    if (valid) valid = CheckChain(source, X509_PURPOSE_SSL_CLIENT, config);
  }
  if (valid) valid = CheckHosts(source, config.certificate.get());
  return valid;
}

}  // namespace

Result<std::string> ReadPemFile(const PemFile& file) {
  if (file.path.empty()) return "";
  auto text = input::ReadFile(file.path, input::kPem);
  if (text) return text;
  return Fail(Error::Kind::kInvalid,
              (file.flag.empty() ? "" : file.flag + ": ") + text.error().message);
}

Result<PemTexts> ReadPemFiles(const TlsSource& source) {
  auto certificate = ReadPemFile(source.certificate);
  if (!certificate) return std::unexpected(certificate.error());
  auto key = ReadPemFile(source.key);
  if (!key) return std::unexpected(key.error());
  auto authority = ReadPemFile(source.authority);
  if (!authority) return std::unexpected(authority.error());
  return PemTexts{std::move(*certificate), std::move(*key), std::move(*authority)};
}

Result<std::shared_ptr<const TlsConfig>> MakeTlsConfig(const TlsSource& source,
                                                       const PemTexts& texts) {
  auto config =
      std::make_shared<TlsConfig>(TlsConfig{.ssl = MakeOpenSslConfig(),
                                            .cluster = source.cluster,
                                            .has_internal_authority = source.has_internal_authority,
                                            .revocations = source.revocations});
  const Result<void> valid = LoadAndValidate(source, texts, *config);
  ERR_clear_error();
  if (!valid) return std::unexpected(valid.error());
  return config;
}

}  // namespace weir::host
