// SPDX-License-Identifier: Apache-2.0
#include "cli/mirroring/source/pem_blocks.h"

#include <algorithm>
#include <cctype>

namespace weir::cli {
namespace {

constexpr size_t kPemLineBytes = 64;

bool IsBase64Digit(unsigned char c) {
  return std::isalnum(c) != 0 || c == '+' || c == '/' || c == '=';
}

// All complete blocks with this label, in the usual layout.
std::string BlocksOf(std::string_view text, const std::string& label) {
  const std::string begin = "-----BEGIN " + label + "-----";
  const std::string end = "-----END " + label + "-----";
  std::string blocks;
  for (size_t at = text.find(begin); at != std::string_view::npos; at = text.find(begin)) {
    text.remove_prefix(at + begin.size());
    std::string body(text.substr(0, text.find("-----")));
    if (!text.substr(body.size()).starts_with(end)) continue;
    std::erase_if(body, [](unsigned char c) { return !IsBase64Digit(c); });
    blocks += begin + '\n';
    for (size_t i = 0; i < body.size(); i += kPemLineBytes) {
      blocks += body.substr(i, kPemLineBytes) + '\n';
    }
    blocks += end + '\n';
  }
  return blocks;
}

// JKS, JCEKS, or the ASN.1 sequence of PKCS #12.
bool IsKeyStore(std::string_view text) {
  constexpr std::string_view kMagics[] = {"\xFE\xED\xFE\xED", "\xCE\xCE\xCE\xCE", "\x30\x80",
                                          "\x30\x82", "\x30\x83"};
  return std::ranges::any_of(kMagics, [&](auto magic) { return text.starts_with(magic); });
}

std::unexpected<Error> NoBlock(std::string_view text, const std::string& wanted) {
  if (!IsKeyStore(text)) return Fail(Error::Kind::kInvalid, "it has no " + wanted + " as PEM");
  return Fail(Error::Kind::kInvalid,
              "it is a JKS or PKCS #12 store, or DER, and a mirror needs PEM. Convert it:\n"
              "  keytool -importkeystore -srckeystore FILE -destkeystore store.p12 "
              "-deststoretype PKCS12\n"
              "  openssl pkcs12 -in store.p12 -nodes -out store.pem\n"
              "Then give a trust store with --source-ca store.pem, and a key store with "
              "--source-cert store.pem");
}

}  // namespace

Result<std::string> CertificatesIn(std::string_view text) {
  std::string blocks = BlocksOf(text, "CERTIFICATE");
  if (blocks.empty()) return NoBlock(text, "certificate");
  return blocks;
}

Result<std::string> PrivateKeyIn(std::string_view text) {
  if (text.contains("BEGIN ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED")) {
    return Fail(Error::Kind::kInvalid,
                "the key is encrypted. Decrypt it with openssl pkey -in FILE -out plain.key, and "
                "give --source-key plain.key");
  }
  for (const char* label : {"PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY"}) {
    if (std::string blocks = BlocksOf(text, label); !blocks.empty()) return blocks;
  }
  return NoBlock(text, "private key");
}

}  // namespace weir::cli
