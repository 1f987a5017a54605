// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/admin/core/source_fields.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/base/strings.h"
#include "common/http/url.h"
#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {
namespace {

using admin::v1::MirrorSource;

constexpr size_t kAddressesMax = 100;
constexpr size_t kAddressBytesMax = 300;
constexpr size_t kUrlBytesMax = 2000;
constexpr size_t kCertificatesBytesMax = 64 << 10;
constexpr size_t kPrivateKeyBytesMax = 16 << 10;
constexpr std::string_view kAddressSeparators = " \t\r\n,;\"'";

std::unexpected<Refusal> InvalidField(std::string_view field, const std::string& rule) {
  return Refuse(ErrorCode::kInvalidRequest, std::string(field) + " " + rule);
}

void AddWords(std::string_view text, std::vector<std::string>& words) {
  while (!text.empty() && words.size() <= kAddressesMax) {
    const size_t end = std::min(text.find_first_of(kAddressSeparators), text.size());
    if (end > 0) words.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

struct Address {
  // In lower case. It is empty if the address has none.
  std::string protocol;
  std::string endpoint;
};

Answer<Address> ParseAddress(const std::string& word) {
  // Kafka's protocols, such as SASL_SSL, are not valid schemes of a URL.
  const size_t separator = word.find("://");
  const bool has_protocol = separator != std::string::npos;
  const std::string address = has_protocol ? word.substr(separator + 3) : word;
  const auto url = http::ParseUrl("kafka://" + address);
  const auto invalid = [&](const std::string& rule) {
    return InvalidField("the bootstrap server", "\"" + PrintableExcerpt(word) + "\" " + rule);
  };
  const bool is_valid = url && url->path == "/" && word.size() <= kAddressBytesMax &&
                        word.find_first_of("?#") == std::string::npos;
  if (!is_valid) return invalid("must look like kafka-1:9092 or [2001:db8::1]:9092");
  if (url->port == 0) return invalid("needs a port, as in kafka-1:9092");
  return Address{has_protocol ? LowerCase(word.substr(0, separator)) : "",
                 address.substr(0, address.rfind(':') + 1) + std::to_string(url->port)};
}

Answer<void> ApplyProtocol(const std::string& protocol, MirrorSource& source) {
  const bool has_sasl = protocol.starts_with("sasl_");
  const std::string transport = protocol.substr(has_sasl ? protocol.find('_') + 1 : 0);
  const auto invalid = [](const std::string& rule) {
    return InvalidField("bootstrap_servers", rule);
  };
  if (transport != "ssl" && transport != "plaintext") {
    return invalid("may begin only with PLAINTEXT://, SSL://, SASL_PLAINTEXT:// or SASL_SSL://");
  }
  if (transport == "plaintext" && source.tls()) {
    return invalid("name a listener without TLS, but tls is set; use the source's TLS listener");
  }
  if (has_sasl != (source.mechanism() != MirrorSource::MECHANISM_UNSPECIFIED)) {
    return invalid(has_sasl ? "name a SASL listener, so give a mechanism and its credentials"
                            : "name a listener without SASL, but a mechanism is set");
  }
  source.set_tls(transport == "ssl");
  return {};
}

// The texts of JSON files and environment variables often have "\n" for a line end.
void NormalizeLines(std::string& pem) {
  std::string lines;
  for (const char c : pem) {
    if (c == 'n' && lines.ends_with('\\')) {
      lines.back() = '\n';
    } else if (c != '\r') {
      lines += c;
    }
  }
  pem = Trimmed(lines);
  if (!pem.empty()) pem += '\n';
}

}  // namespace

Answer<void> NormalizeAddresses(MirrorSource& source) {
  std::vector<std::string> words;
  for (const std::string& text : source.bootstrap_servers()) {
    if (text.contains('@') || text.contains('=')) {
      return InvalidField("bootstrap_servers",
                          "must be only host:port; give credentials as user and password");
    }
    AddWords(text, words);
  }
  if (words.empty() || words.size() > kAddressesMax) {
    return InvalidField("bootstrap_servers", "must have 1 to 100 addresses, as in kafka-1:9092");
  }
  source.clear_bootstrap_servers();
  std::set<std::string> protocols;
  for (const std::string& word : words) {
    auto address = ParseAddress(word);
    if (!address) return std::unexpected(address.error());
    if (!address->protocol.empty()) protocols.insert(address->protocol);
    if (std::ranges::count(source.bootstrap_servers(), address->endpoint) > 0) continue;
    source.add_bootstrap_servers(std::move(address->endpoint));
  }
  if (protocols.size() > 1) return InvalidField("bootstrap_servers", "must all have one protocol");
  return protocols.empty() ? Answer<void>() : ApplyProtocol(*protocols.begin(), source);
}

Answer<void> NormalizeUrl(std::string_view field, std::string& url, bool may_have_query) {
  url = Trimmed(url);
  if (url.empty()) return {};
  const size_t query_at = std::min(url.find('?'), url.size());
  const std::string query = LowerCase(std::string_view(url).substr(query_at));
  if (url.contains('@') || query.contains("secret") || query.contains("password")) {
    return InvalidField(field, "must not contain credentials; give them in their own fields");
  }
  const bool is_query_valid =
      std::ranges::all_of(query, [](char c) { return c > ' ' && c <= '~' && c != '#'; });
  if (url.size() > kUrlBytesMax || !is_query_valid || (!query.empty() && !may_have_query) ||
      !http::ParseBaseUrl(std::string_view(url).substr(0, query_at))) {
    return InvalidField(field, "must be one URL, as in https://host:8443/path");
  }
  return {};
}

Answer<void> NormalizeCertificates(std::string_view field, std::string& pem) {
  NormalizeLines(pem);
  if (pem.empty()) return {};
  // Everybody who may describe the cluster can read this field.
  if (pem.contains("PRIVATE KEY")) {
    return InvalidField(field, "contains a private key; give that only as private_key");
  }
  if (pem.size() > kCertificatesBytesMax) {
    return InvalidField(field, "has more than 64 KiB; give only the certificates that it needs");
  }
  if (!pem.contains("-----BEGIN CERTIFICATE-----\n") ||
      !pem.contains("\n-----END CERTIFICATE-----")) {
    return InvalidField(field,
                        "must be PEM text, from a line -----BEGIN CERTIFICATE----- to a line "
                        "-----END CERTIFICATE-----; export a JKS or PKCS #12 store to PEM first");
  }
  return {};
}

Answer<void> NormalizePrivateKey(std::string& pem) {
  NormalizeLines(pem);
  if (pem.empty()) return {};
  if (pem.contains("BEGIN ENCRYPTED PRIVATE KEY") || pem.contains("Proc-Type: 4,ENCRYPTED")) {
    return InvalidField("private_key", "is encrypted; decrypt it with openssl pkey -in FILE");
  }
  if (pem.size() > kPrivateKeyBytesMax || !pem.contains("PRIVATE KEY-----\n")) {
    return InvalidField("private_key",
                        "must be PEM text of at most 16 KiB, with a line such as "
                        "-----BEGIN PRIVATE KEY-----");
  }
  return {};
}

}  // namespace weir::mirror
