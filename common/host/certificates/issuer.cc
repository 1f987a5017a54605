// SPDX-License-Identifier: Apache-2.0
#include "common/host/certificates/issuer.h"

#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "common/base/excerpt.h"
#include "common/host/certificates/revocation_list.h"
#include "common/host/certificates/x509.h"

namespace weir::host {
namespace {

constexpr std::string_view kAuthorityUnit = "Weir certificate authority";
// RFC 5280's limit for a common name.
constexpr size_t kUserNameMax = 64;

// Pairs of OpenSSL's number for an attribute or an extension, and its value.
using Fields = std::vector<std::pair<int, std::string>>;

struct Signer {
  OwnedCertificate certificate;
  OwnedKey key;
};

bool IsPlainName(std::string_view name, size_t size_max) {
  return !name.empty() && name.size() <= size_max && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '_' || c == '-';
  });
}

Result<void> CheckClusterName(std::string_view cluster) {
  if (IsPlainName(cluster, 63)) return {};
  return Fail(Error::Kind::kInvalid, "\"" + Excerpt(cluster, 80) +
                                         "\" is not a valid cluster name: use 1 to 63 letters, "
                                         "digits, dots, underscores and hyphens");
}

// The entry of a host in OpenSSL's list of alternative names.
Result<std::string> HostEntry(std::string host) {
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (IsIpAddress(host)) return "IP:" + host;
  const std::string_view name = std::string_view(host).substr(host.starts_with("*.") ? 2 : 0);
  if (IsPlainName(name, 253) && !name.starts_with('.') && !name.contains("..")) {
    return "DNS:" + host.substr(0, host.size() - (host.ends_with('.') ? 1 : 0));
  }
  return Fail(Error::Kind::kInvalid, "\"" + Excerpt(host, 80) +
                                         "\" is not a host: give a DNS name or an IP address, "
                                         "without a port");
}

Result<Signer> ParseSigner(const CertifiedKey& authority) {
  auto certificates = ParseCertificates(authority.certificate);
  if (!certificates) return std::unexpected(certificates.error().While("the authority"));
  auto key = ParsePrivateKey(authority.key);
  if (!key) return std::unexpected(key.error().While("the authority"));
  // During a rotation the file has several authorities.
  for (OwnedCertificate& certificate : *certificates) {
    if (EVP_PKEY_eq(X509_get0_pubkey(certificate.get()), key->get()) != 1) continue;
    if (X509_check_ca(certificate.get()) == 0) {
      return Fail(Error::Kind::kInvalid, "the authority's certificate is not a CA certificate");
    }
    return Signer{std::move(certificate), std::move(*key)};
  }
  return Fail(Error::Kind::kInvalid, "the authority's key does not match its certificate");
}

bool SetSubject(X509* certificate, const Fields& subject) {
  return std::ranges::all_of(subject, [&](const auto& attribute) {
    const auto* text = reinterpret_cast<const unsigned char*>(attribute.second.c_str());
    return X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), attribute.first,
                                      MBSTRING_UTF8, text, -1, -1, 0) == 1;
  });
}

bool SetRandomSerial(X509* certificate) {
  const Owned<BIGNUM, BN_free> serial(BN_new());
  return serial && BN_rand(serial.get(), 127, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1 &&
         BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(certificate)) != nullptr;
}

bool SetValidity(X509* certificate, Validity validity) {
  return ASN1_TIME_set(X509_getm_notBefore(certificate), validity.not_before.ms / 1000) &&
         ASN1_TIME_set(X509_getm_notAfter(certificate), validity.not_after.ms / 1000);
}

bool AddExtensions(X509* certificate, X509* issuer, Fields extensions) {
  extensions.emplace_back(NID_subject_key_identifier, "hash");
  if (issuer != certificate) extensions.emplace_back(NID_authority_key_identifier, "keyid,issuer");
  X509V3_CTX parties{};
  X509V3_set_ctx(&parties, issuer, certificate, nullptr, nullptr, 0);
  return std::ranges::all_of(extensions, [&](const auto& field) {
    const Owned<X509_EXTENSION, X509_EXTENSION_free> extension(
        X509V3_EXT_nconf_nid(nullptr, &parties, field.first, field.second.c_str()));
    return extension && X509_add_ext(certificate, extension.get(), -1) == 1;
  });
}

// Empty if `write` fails.
std::string PemWrittenBy(auto write) {
  const Owned<BIO, BIO_free> out(BIO_new(BIO_s_mem()));
  if (!out || write(out.get()) != 1) return "";
  char* text = nullptr;
  const auto size = static_cast<size_t>(BIO_get_mem_data(out.get(), &text));
  return {text, size};
}

// Without a signer, the certificate signs itself.
Result<CertifiedKey> Certify(const Signer* signer, const Fields& subject, Fields extensions,
                             Validity validity) {
  if (validity.not_after <= validity.not_before) {
    return Fail(Error::Kind::kInvalid, "a certificate must expire after it becomes valid");
  }
  const OwnedKey key(EVP_EC_gen("P-256"));
  const OwnedCertificate owned(X509_new());
  X509* certificate = owned.get();
  X509* issuer = signer ? signer->certificate.get() : certificate;
  EVP_PKEY* signing_key = signer ? signer->key.get() : key.get();
  const bool is_signed = key && owned && X509_set_version(certificate, X509_VERSION_3) == 1 &&
                         SetRandomSerial(certificate) && SetValidity(certificate, validity) &&
                         SetSubject(certificate, subject) &&
                         X509_set_pubkey(certificate, key.get()) == 1 &&
                         X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
                         AddExtensions(certificate, issuer, std::move(extensions)) &&
                         X509_sign(certificate, signing_key, nullptr) > 0;
  CertifiedKey issued;
  if (is_signed) {
    issued.certificate = PemWrittenBy([&](BIO* to) { return PEM_write_bio_X509(to, certificate); });
    issued.key = PemWrittenBy([&](BIO* to) {
      return PEM_write_bio_PrivateKey(to, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
    });
  }
  if (issued.certificate.empty() || issued.key.empty()) {
    return Fail(Error::Kind::kInvalid, "cannot create the certificate: " + TakeOpenSslError());
  }
  return issued;
}

Result<CertifiedKey> IssueLeaf(const CertifiedKey& authority, const Fields& subject,
                               Fields extensions, Validity validity) {
  const auto signer = ParseSigner(authority);
  if (!signer) return std::unexpected(signer.error());
  extensions.emplace_back(NID_basic_constraints, "critical,CA:FALSE");
  extensions.emplace_back(NID_key_usage, "critical,digitalSignature");
  return Certify(&*signer, subject, std::move(extensions), validity);
}

Result<OwnedRevocationList> ListToExtend(std::string_view earlier_list, const Signer& signer) {
  if (earlier_list.empty()) return OwnedRevocationList(X509_CRL_new());
  auto lists = ParseRevocationLists(earlier_list);
  if (!lists) return std::unexpected(lists.error());
  if (lists->size() > 1 || X509_CRL_verify(lists->front().get(), signer.key.get()) != 1) {
    return Fail(Error::Kind::kInvalid, "the revocation list is another authority's: move it away");
  }
  return std::move(lists->front());
}

Result<void> AddRevoked(X509_CRL* list, std::string_view pem, const Signer& signer,
                        ASN1_TIME* now) {
  const auto chain = ParseCertificates(pem);
  if (!chain) return std::unexpected(chain.error());
  X509* certificate = chain->front().get();
  if (X509_verify(certificate, signer.key.get()) != 1 || X509_check_ca(certificate) != 0) {
    return Fail(
        Error::Kind::kInvalid,
        "\"" + DistinguishedName(X509_get_subject_name(certificate)) +
            "\" is not a certificate that this authority has issued to a user or a process");
  }
  X509_REVOKED* entry = nullptr;
  if (X509_CRL_get0_by_serial(list, &entry, X509_get0_serialNumber(certificate)) != 0) return {};
  entry = X509_REVOKED_new();
  X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(certificate));
  X509_REVOKED_set_revocationDate(entry, now);
  X509_CRL_add0_revoked(list, entry);
  return {};
}

std::string SubjectAttribute(const X509* certificate, int nid) {
  std::array<char, 128> text{};
  X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), nid, text.data(), text.size());
  return text.data();
}

std::string FingerprintOf(const X509* certificate) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  std::array<char, 3 * EVP_MAX_MD_SIZE> text{};
  if (X509_digest(certificate, EVP_sha256(), digest.data(), &size) != 1) return "";
  OPENSSL_buf2hexstr_ex(text.data(), text.size(), nullptr, digest.data(), size, ':');
  return text.data();
}

CertificateDescription DescriptionOf(X509* certificate) {
  AlternativeNames names = AlternativeNamesOf(certificate);
  CertificateDescription description{
      .subject = DistinguishedName(X509_get_subject_name(certificate)),
      .issuer = DistinguishedName(X509_get_issuer_name(certificate)),
      .validity = {NotBefore(certificate), NotAfter(certificate)},
      .is_authority = X509_check_ca(certificate) != 0,
      .process = ProcessNamedBy(certificate).value_or(std::nullopt),
      .hosts = std::move(names.hosts),
      .uris = std::move(names.uris),
      .fingerprint = FingerprintOf(certificate)};
  if (description.process) {
    description.cluster = description.process->cluster;
  } else if (SubjectAttribute(certificate, NID_organizationalUnitName) == kAuthorityUnit) {
    const std::string cluster = SubjectAttribute(certificate, NID_organizationName);
    if (CheckClusterName(cluster)) description.cluster = cluster;
  }
  return description;
}

}  // namespace

Result<CertifiedKey> CreateAuthority(std::string_view cluster, Validity validity) {
  RETURN_IF_ERROR(CheckClusterName(cluster));
  return Certify(nullptr,
                 {{NID_organizationName, std::string(cluster)},
                  {NID_organizationalUnitName, std::string(kAuthorityUnit)}},
                 {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                  {NID_key_usage, "critical,keyCertSign,cRLSign"}},
                 validity);
}

Result<CertifiedKey> IssueProcessCertificate(const CertifiedKey& authority,
                                             const security::ProcessIdentity& process,
                                             const std::vector<std::string>& hosts,
                                             Validity validity) {
  RETURN_IF_ERROR(CheckClusterName(process.cluster));
  if (process.id.value_or(0) < 0) return Fail(Error::Kind::kInvalid, "an id cannot be negative");
  std::string names = "URI:" + security::UriOf(process);
  for (const std::string& host : hosts) {
    const auto entry = HostEntry(host);
    if (!entry) return std::unexpected(entry.error());
    names += "," + *entry;
  }
  const std::string unit = std::string(security::NameOf(process.role)) + "-" +
                           (process.id ? std::to_string(*process.id) : "any");
  return IssueLeaf(
      authority, {{NID_organizationName, process.cluster}, {NID_organizationalUnitName, unit}},
      {{NID_ext_key_usage, "serverAuth,clientAuth"}, {NID_subject_alt_name, names}}, validity);
}

Result<CertifiedKey> IssueUserCertificate(const CertifiedKey& authority, std::string_view name,
                                          Validity validity) {
  // RFC 2253 would escape these, and the principal would no longer be the name.
  const bool needs_escapes = std::ranges::any_of(name, [](unsigned char c) {
    return c <= ' ' || c == 0x7f || std::string_view(",=+<>#;\"\\").contains(static_cast<char>(c));
  });
  if (name.empty() || name.size() > kUserNameMax || needs_escapes) {
    return Fail(Error::Kind::kInvalid,
                "a user name in a certificate has 1 to 64 bytes, without spaces and without any "
                "of , = + < > # ; \" \\");
  }
  return IssueLeaf(authority, {{NID_commonName, std::string(name)}},
                   {{NID_ext_key_usage, "clientAuth"}}, validity);
}

Result<std::string> Revoke(const CertifiedKey& authority, std::string_view earlier_list,
                           const std::vector<std::string>& certificates, WallTime now) {
  const auto signer = ParseSigner(authority);
  if (!signer) return std::unexpected(signer.error());
  const auto owned = ListToExtend(earlier_list, *signer);
  if (!owned) return std::unexpected(owned.error());
  X509_CRL* list = owned->get();
  const Owned<ASN1_TIME, ASN1_TIME_free> time(ASN1_TIME_set(nullptr, now.ms / 1000));
  for (const std::string& pem : certificates) {
    RETURN_IF_ERROR(AddRevoked(list, pem, *signer, time.get()));
  }
  const X509* issuer = signer->certificate.get();
  const bool is_signed = X509_CRL_set_version(list, X509_CRL_VERSION_2) == 1 &&
                         X509_CRL_set_issuer_name(list, X509_get_subject_name(issuer)) == 1 &&
                         X509_CRL_set1_lastUpdate(list, time.get()) == 1 &&
                         X509_CRL_set1_nextUpdate(list, X509_get0_notAfter(issuer)) == 1 &&
                         X509_CRL_sort(list) == 1 &&
                         X509_CRL_sign(list, signer->key.get(), nullptr) > 0;
  if (!is_signed)
    return Fail(Error::Kind::kInvalid, "cannot sign the revocation list: " + TakeOpenSslError());
  return PemWrittenBy([list](BIO* to) { return PEM_write_bio_X509_CRL(to, list); });
}

Result<std::vector<CertificateDescription>> DescribeCertificates(std::string_view pem) {
  const auto certificates = ParseCertificates(pem);
  if (!certificates) return std::unexpected(certificates.error());
  std::vector<CertificateDescription> descriptions;
  for (const auto& certificate : *certificates) {
    descriptions.push_back(DescriptionOf(certificate.get()));
  }
  return descriptions;
}

}  // namespace weir::host
