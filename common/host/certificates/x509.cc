// SPDX-License-Identifier: Apache-2.0
#include "common/host/certificates/x509.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <array>
#include <ctime>
#include <utility>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/text/rfc3339.h"

namespace weir::host {
namespace {

Owned<BIO, BIO_free> ReaderOf(std::string_view text) {
  return Owned<BIO, BIO_free>(
      BIO_new_mem_buf(text.empty() ? "" : text.data(), static_cast<int>(text.size())));
}

int NoPassphrase(char*, int, int, void*) { return -1; }

std::string_view BytesOf(const ASN1_STRING* text) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<size_t>(ASN1_STRING_length(text))};
}

// Empty for an attribute that RFC 2253 has no keyword for.
std::string_view KeywordOf(int nid) {
  switch (nid) {
    case NID_commonName:
      return "CN";
    case NID_localityName:
      return "L";
    case NID_stateOrProvinceName:
      return "ST";
    case NID_organizationName:
      return "O";
    case NID_organizationalUnitName:
      return "OU";
    case NID_countryName:
      return "C";
    case NID_streetAddress:
      return "STREET";
    case NID_domainComponent:
      return "DC";
    case NID_userId:
      return "UID";
    default:
      return "";
  }
}

std::string EscapedAttribute(std::string_view value) {
  const size_t first = value.find_first_not_of(' ');
  const size_t last = value.find_last_not_of(' ');
  std::string out;
  for (size_t i = 0; i < value.size(); ++i) {
    const auto byte = static_cast<unsigned char>(value[i]);
    if (byte < 0x20 || byte == 0x7f) {
      out += "\\" + LowerHex(value.substr(i, 1));
      continue;
    }
    if (i < first || i > last || std::string_view(",=+<>#;\"\\").contains(value[i])) out += '\\';
    out += value[i];
  }
  return out;
}

// "#", and the value's DER encoding in hexadecimal.
std::string EncodedAttribute(const ASN1_STRING* value) {
  unsigned char* der = nullptr;
  const int size = i2d_ASN1_PRINTABLE(value, &der);
  std::string out = "#";
  if (size > 0) out += LowerHex({reinterpret_cast<const char*>(der), static_cast<size_t>(size)});
  OPENSSL_free(der);
  return out;
}

std::string AttributeText(const X509_NAME_ENTRY* entry) {
  const ASN1_OBJECT* type = X509_NAME_ENTRY_get_object(entry);
  const ASN1_STRING* value = X509_NAME_ENTRY_get_data(entry);
  const std::string keyword(KeywordOf(OBJ_obj2nid(type)));
  if (keyword.empty()) {
    std::array<char, 128> oid{};
    OBJ_obj2txt(oid.data(), oid.size(), type, 1);
    return std::string(oid.data()) + "=" + EncodedAttribute(value);
  }
  unsigned char* utf8 = nullptr;
  const int size = ASN1_STRING_to_UTF8(&utf8, value);
  if (size < 0) return keyword + "=" + EncodedAttribute(value);
  const std::string text =
      EscapedAttribute({reinterpret_cast<const char*>(utf8), static_cast<size_t>(size)});
  OPENSSL_free(utf8);
  return keyword + "=" + text;
}

WallTime WallTimeOf(const ASN1_TIME* time) {
  tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return {int64_t{timegm(&parts)} * 1000};
}

std::string PrintableName(const ASN1_STRING* name) {
  std::string text(BytesOf(name));
  for (char& c : text) {
    if (c < 0x20 || c > 0x7e) c = '?';
  }
  return text;
}

std::string AddressText(const ASN1_STRING* address) {
  const std::string_view bytes = BytesOf(address);
  if (bytes.size() != sizeof(in_addr) && bytes.size() != sizeof(in6_addr)) return "?";
  std::array<char, INET6_ADDRSTRLEN> text{};
  inet_ntop(bytes.size() == sizeof(in_addr) ? AF_INET : AF_INET6, bytes.data(), text.data(),
            text.size());
  return text.data();
}

}  // namespace

std::string TakeOpenSslError() {
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason == nullptr ? "OpenSSL gives no reason" : reason;
}

Result<std::vector<OwnedCertificate>> ParseCertificates(std::string_view pem) {
  ERR_clear_error();
  const auto reader = ReaderOf(pem);
  std::vector<OwnedCertificate> certificates;
  while (X509* next = PEM_read_bio_X509(reader.get(), nullptr, NoPassphrase, nullptr)) {
    certificates.emplace_back(next);
  }
  const bool is_at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const std::string reason = TakeOpenSslError();
  if (!is_at_end) {
    return Fail(Error::Kind::kInvalid, "a certificate is truncated or corrupt (" + reason + ")");
  }
  if (certificates.empty()) {
    return Fail(Error::Kind::kInvalid,
                "no certificate found: expected PEM text with a BEGIN CERTIFICATE line");
  }
  return certificates;
}

Result<OwnedKey> ParsePrivateKey(std::string_view pem) {
  OwnedKey key(PEM_read_bio_PrivateKey(ReaderOf(pem).get(), nullptr, NoPassphrase, nullptr));
  ERR_clear_error();
  if (key) return key;
  return Fail(Error::Kind::kInvalid,
              pem.contains("ENCRYPTED")
                  ? "the private key has a passphrase: remove it with openssl pkey"
                  : "no private key found: expected PEM text with a BEGIN PRIVATE KEY line");
}

std::string DistinguishedName(const X509_NAME* name) {
  std::string text;
  // The last component comes first. The attributes within one keep their order.
  for (int i = 0; i < X509_NAME_entry_count(name);) {
    const int component = X509_NAME_ENTRY_set(X509_NAME_get_entry(name, i));
    std::string attributes;
    for (; i < X509_NAME_entry_count(name); ++i) {
      const X509_NAME_ENTRY* entry = X509_NAME_get_entry(name, i);
      if (X509_NAME_ENTRY_set(entry) != component) break;
      attributes += (attributes.empty() ? "" : "+") + AttributeText(entry);
    }
    text.insert(0, text.empty() ? attributes : attributes + ",");
  }
  return text;
}

WallTime NotBefore(const X509* certificate) { return WallTimeOf(X509_get0_notBefore(certificate)); }

WallTime NotAfter(const X509* certificate) { return WallTimeOf(X509_get0_notAfter(certificate)); }

std::string UtcText(WallTime time) { return FormatUtc(time, "%F %T UTC"); }

AlternativeNames AlternativeNamesOf(const X509* certificate) {
  const Owned<GENERAL_NAMES, GENERAL_NAMES_free> all(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  AlternativeNames names;
  for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(all.get(), i);
    if (name->type == GEN_DNS) names.hosts.push_back(PrintableName(name->d.dNSName));
    if (name->type == GEN_IPADD) names.hosts.push_back(AddressText(name->d.iPAddress));
    if (name->type == GEN_URI) names.uris.push_back(PrintableName(name->d.ia5));
  }
  return names;
}

Result<std::optional<security::ProcessIdentity>> ProcessNamedBy(const X509* certificate) {
  std::optional<security::ProcessIdentity> process;
  for (const std::string& uri : AlternativeNamesOf(certificate).uris) {
    if (!uri.starts_with("weir:")) continue;
    if (process) return Fail(Error::Kind::kInvalid, "it has several weir:// URIs; one is allowed");
    process = security::ParseProcessUri(uri);
    if (!process || uri.contains('?')) {
      return Fail(Error::Kind::kInvalid,
                  "its URI " + Excerpt(uri, 200) + " is not of the form weir://CLUSTER/ROLE/ID");
    }
  }
  return process;
}

bool IsIpAddress(const std::string& host) {
  in6_addr address{};
  return inet_pton(AF_INET, host.c_str(), &address) == 1 ||
         inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

bool NamesHost(X509* certificate, const std::string& host) {
  if (IsIpAddress(host)) return X509_check_ip_asc(certificate, host.c_str(), 0) == 1;
  // To OpenSSL, a leading dot would mean any name in that domain.
  if (host.empty() || host.starts_with('.')) return false;
  const size_t size = host.size() - (host.ends_with('.') ? 1 : 0);
  constexpr unsigned kFlags =
      X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS;
  return X509_check_host(certificate, host.data(), size, kFlags, nullptr) == 1;
}

}  // namespace weir::host
