// SPDX-License-Identifier: Apache-2.0
#include "common/host/certificates/revocation_list.h"

#include <openssl/err.h>
#include <openssl/pem.h>

namespace weir::host {
namespace {

std::string KeyOf(const X509_NAME* issuer, const ASN1_INTEGER* serial) {
  const auto* digits = reinterpret_cast<const char*>(ASN1_STRING_get0_data(serial));
  return DistinguishedName(issuer) + '\n' +
         std::string(digits, static_cast<size_t>(ASN1_STRING_length(serial)));
}

}  // namespace

Result<std::vector<OwnedRevocationList>> ParseRevocationLists(std::string_view bytes) {
  ERR_clear_error();
  const std::string text(bytes);
  const Owned<BIO, BIO_free> reader(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
  std::vector<OwnedRevocationList> lists;
  bool is_whole = true;
  if (text.contains("-----BEGIN")) {
    while (X509_CRL* next = PEM_read_bio_X509_CRL(reader.get(), nullptr, nullptr, nullptr)) {
      lists.emplace_back(next);
    }
    is_whole = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  } else if (X509_CRL* only = d2i_X509_CRL_bio(reader.get(), nullptr)) {
    lists.emplace_back(only);
  }
  ERR_clear_error();
  if (is_whole && !lists.empty()) return lists;
  return Fail(Error::Kind::kInvalid,
              "no whole revocation list found: expected DER, or PEM text with a BEGIN X509 CRL "
              "line, as from weir cert revoke");
}

std::string RevocationKeyOf(const X509* certificate) {
  return KeyOf(X509_get_issuer_name(certificate), X509_get0_serialNumber(certificate));
}

Result<std::set<std::string>> RevokedBy(std::string_view bytes) {
  const auto lists = ParseRevocationLists(bytes);
  if (!lists) return std::unexpected(lists.error());
  std::set<std::string> keys;
  for (const OwnedRevocationList& list : *lists) {
    const STACK_OF(X509_REVOKED)* entries = X509_CRL_get_REVOKED(list.get());
    for (int i = 0; i < sk_X509_REVOKED_num(entries); ++i) {
      const ASN1_INTEGER* serial =
          X509_REVOKED_get0_serialNumber(sk_X509_REVOKED_value(entries, i));
      keys.insert(KeyOf(X509_CRL_get_issuer(list.get()), serial));
    }
  }
  return keys;
}

}  // namespace weir::host
