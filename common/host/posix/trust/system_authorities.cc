// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/trust/system_authorities.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <unistd.h>

#include <array>
#include <cstdlib>

namespace weir::host {
namespace {

constexpr std::array kBundles = {
    "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Alpine and Arch
    "/etc/pki/tls/certs/ca-bundle.crt",                   // Red Hat and Amazon Linux
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
    "/etc/ssl/ca-bundle.pem",                             // SUSE
    "/etc/ssl/cert.pem",                                  // Alpine and others
};

bool IsSet(const char* variable) {
  const char* value = std::getenv(variable);
  return value != nullptr && *value != '\0';
}

}  // namespace

std::optional<std::string> FindSystemBundle(const std::string& root) {
  for (const char* bundle : kBundles) {
    if (access((root + bundle).c_str(), R_OK) == 0) return root + bundle;
  }
  return std::nullopt;
}

bool TrustSystemAuthorities(SSL_CTX* tls) {
  if (SSL_CTX_set_default_verify_paths(tls) != 1) return false;
  // OpenSSL has then read its bundle, and parsing one takes tens of milliseconds.
  if (IsSet(X509_get_default_cert_file_env()) || access(X509_get_default_cert_file(), R_OK) == 0) {
    return true;
  }
  const auto bundle = FindSystemBundle();
  if (!bundle || SSL_CTX_load_verify_file(tls, bundle->c_str()) == 1) return true;
  ERR_clear_error();
  return false;
}

}  // namespace weir::host
