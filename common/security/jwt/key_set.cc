// SPDX-License-Identifier: Apache-2.0
#include "common/security/jwt/key_set.h"

#include <glog/logging.h>
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "common/base/strings.h"
#include "common/security/jwt/json_object.h"
#include "common/security/sasl/octets.h"
#include "common/security/sasl/principal.h"

namespace weir::security {
namespace {

constexpr int kRsaBitsMin = 2048;
constexpr int kRsaBitsMax = 8192;
constexpr size_t kKeysMax = 256;

template <auto Free>
struct Deleter {
  void operator()(auto* object) const { Free(object); }
};
template <class T, auto Free>
using Owned = std::unique_ptr<T, Deleter<Free>>;
using PublicKey = Owned<EVP_PKEY, EVP_PKEY_free>;
using Number = Owned<BIGNUM, BN_free>;

// RFC 7518, section 3.1, and RFC 8037.
struct Algorithm {
  std::string_view name;
  // "RSA", or the curve.
  std::string_view key_type;
  const char* digest;
  // For ECDSA: of a coordinate, and of each half of a signature.
  size_t number_bytes = 0;
};

constexpr std::array<Algorithm, 10> kAlgorithms = {{
    {"RS256", "RSA", "SHA256"},
    {"RS384", "RSA", "SHA384"},
    {"RS512", "RSA", "SHA512"},
    {"PS256", "RSA", "SHA256"},
    {"PS384", "RSA", "SHA384"},
    {"PS512", "RSA", "SHA512"},
    {"ES256", "P-256", "SHA256", 32},
    {"ES384", "P-384", "SHA384", 48},
    {"ES512", "P-521", "SHA512", 66},
    {"EdDSA", "Ed25519", nullptr},
}};

Number NumberOf(std::string_view big_endian) {
  Number number(BN_bin2bn(Octets(big_endian), static_cast<int>(big_endian.size()), nullptr));
  CHECK(number != nullptr);
  return number;
}

// Empty if it is missing or malformed.
std::string BytesOf(const nlohmann::json& key, std::string_view member) {
  return DecodeBase64Url(StringOf(key, member)).value_or("");
}

PublicKey KeyFrom(const char* type, OSSL_PARAM_BLD* builder) {
  const Owned<OSSL_PARAM, OSSL_PARAM_free> parameters(OSSL_PARAM_BLD_to_param(builder));
  const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> import(
      EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* key = nullptr;
  if (EVP_PKEY_fromdata_init(import.get()) != 1 ||
      EVP_PKEY_fromdata(import.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1) {
    return nullptr;
  }
  return PublicKey(key);
}

PublicKey ImportRsa(const nlohmann::json& key) {
  const Number modulus = NumberOf(BytesOf(key, "n"));
  const Number exponent = NumberOf(BytesOf(key, "e"));
  const int bits = BN_num_bits(modulus.get());
  // With an exponent of 1, a message would be its own signature.
  if (bits < kRsaBitsMin || bits > kRsaBitsMax || BN_num_bits(exponent.get()) < 2) return nullptr;
  const Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free> builder(OSSL_PARAM_BLD_new());
  OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
  OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
  return KeyFrom("RSA", builder.get());
}

// OpenSSL rejects a point that is not on the curve.
PublicKey ImportEc(const nlohmann::json& key, const std::string& curve) {
  const auto* algorithm = std::ranges::find(kAlgorithms, curve, &Algorithm::key_type);
  if (algorithm == kAlgorithms.end() || algorithm->number_bytes == 0) return nullptr;
  std::string point(1, POINT_CONVERSION_UNCOMPRESSED);
  for (const std::string& coordinate : {BytesOf(key, "x"), BytesOf(key, "y")}) {
    if (coordinate.size() > algorithm->number_bytes) return nullptr;
    // Some issuers omit leading zeros.
    point.append(algorithm->number_bytes - coordinate.size(), '\0').append(coordinate);
  }
  const Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free> builder(OSSL_PARAM_BLD_new());
  OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.c_str(), 0);
  OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                   point.size());
  return KeyFrom("EC", builder.get());
}

// Null if it is malformed or of another type.
PublicKey Import(const nlohmann::json& key) {
  const std::string type = StringOf(key, "kty");
  const std::string curve = StringOf(key, "crv");
  if (type == "RSA") return ImportRsa(key);
  if (type == "EC") return ImportEc(key, curve);
  if (type != "OKP" || curve != "Ed25519") return nullptr;
  const std::string point = BytesOf(key, "x");
  return PublicKey(
      EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, Octets(point), point.size()));
}

bool IsForSignatures(const nlohmann::json& key) {
  const nlohmann::json* use = MemberOf(key, "use");
  const nlohmann::json* operations = MemberOf(key, "key_ops");
  const auto is_verify = [](const nlohmann::json& each) { return each == "verify"; };
  return (use == nullptr || *use == "sig") &&
         (operations == nullptr || std::any_of(operations->begin(), operations->end(), is_verify));
}

// JWS joins the two numbers of an ECDSA signature; OpenSSL reads DER.
std::string EcdsaToDer(std::string_view joined) {
  const size_t half = joined.size() / 2;
  const Owned<ECDSA_SIG, ECDSA_SIG_free> signature(ECDSA_SIG_new());
  ECDSA_SIG_set0(signature.get(), NumberOf(joined.substr(0, half)).release(),
                 NumberOf(joined.substr(half)).release());
  std::string der(static_cast<size_t>(i2d_ECDSA_SIG(signature.get(), nullptr)), '\0');
  unsigned char* into = MutableOctets(der);
  i2d_ECDSA_SIG(signature.get(), &into);
  return der;
}

bool HasSigned(EVP_PKEY* key, const Algorithm& algorithm, std::string_view text,
               std::string signature) {
  if (algorithm.number_bytes > 0) {
    if (signature.size() != 2 * algorithm.number_bytes) return false;
    signature = EcdsaToDer(signature);
  }
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> digest(EVP_MD_CTX_new());
  EVP_PKEY_CTX* options = nullptr;
  if (EVP_DigestVerifyInit_ex(digest.get(), &options, algorithm.digest, nullptr, nullptr, key,
                              nullptr) != 1) {
    return false;
  }
  if (algorithm.name.starts_with("PS") &&
      (EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) != 1 ||
       EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST) != 1)) {
    return false;
  }
  return EVP_DigestVerify(digest.get(), Octets(signature), signature.size(), Octets(text),
                          text.size()) == 1;
}

}  // namespace

struct JsonWebKeySet::Key {
  bool IsFor(const Algorithm& wanted) const {
    return type == wanted.key_type && (algorithm.empty() || algorithm == wanted.name);
  }

  std::string id;
  // As Algorithm::key_type.
  std::string type;
  // Empty: any that fits the type.
  std::string algorithm;
  PublicKey key;
};

Result<JsonWebKeySet> JsonWebKeySet::Parse(std::string_view document) {
  const auto parsed = document.size() > kKeySetBytesMax ? std::nullopt : ParseJsonObject(document);
  const nlohmann::json* keys = parsed ? MemberOf(*parsed, "keys") : nullptr;
  if (keys == nullptr || !keys->is_array() || keys->size() > kKeysMax) {
    return Fail(Error::Kind::kInvalid, "it is not a JSON object with a list \"keys\" of at most " +
                                           std::to_string(kKeysMax));
  }
  JsonWebKeySet set;
  for (const nlohmann::json& each : *keys) {
    PublicKey key = IsForSignatures(each) ? Import(each) : nullptr;
    if (!key) continue;
    std::string type = StringOf(each, "kty") == "RSA" ? "RSA" : StringOf(each, "crv");
    set.keys_.push_back(std::make_shared<Key>(
        Key{StringOf(each, "kid"), std::move(type), StringOf(each, "alg"), std::move(key)}));
  }
  ERR_clear_error();
  if (!set.keys_.empty()) return set;
  return Fail(Error::Kind::kInvalid,
              "it has no signing key of RSA (2048 to 8192 bits), P-256, P-384, P-521 or Ed25519");
}

Answer<void> JsonWebKeySet::Verify(std::string_view algorithm, std::string_view key_id,
                                   std::string_view text, std::string_view signature) const {
  const auto* wanted = std::ranges::find(kAlgorithms, algorithm, &Algorithm::name);
  if (wanted == kAlgorithms.end()) {
    return RejectLogin("the token's algorithm " + QuotedForLog(algorithm) + " is not accepted");
  }
  bool is_known = false;
  for (const auto& each : keys_) {
    if (!key_id.empty() && each->id != key_id) continue;
    is_known = true;
    if (!each->IsFor(*wanted)) continue;
    if (HasSigned(each->key.get(), *wanted, text, std::string(signature))) return {};
    ERR_clear_error();
  }
  if (is_known) return RejectLogin("the token's signature is not the issuer's");
  return Refuse(ErrorCode::kResourceNotFound, "the issuer has no key " + QuotedForLog(key_id));
}

}  // namespace weir::security
