// SPDX-License-Identifier: Apache-2.0
#include "common/security/jwt/testing/token_signer.h"

#include <glog/logging.h>
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include <utility>

#include "common/base/strings.h"
#include "common/security/sasl/octets.h"

namespace weir::security {
namespace {

std::string CurveOf(const std::string& algorithm) {
  return algorithm == "ES512" ? "P-521" : "P-" + algorithm.substr(2);
}

EVP_PKEY* GenerateKey(const std::string& algorithm, size_t rsa_bits) {
  if (algorithm == "EdDSA") return EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
  if (!algorithm.starts_with("ES")) return EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", rsa_bits);
  return EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", CurveOf(algorithm).c_str());
}

std::string BigEndian(const BIGNUM* number, size_t size) {
  std::string bytes(size, '\0');
  CHECK_GT(BN_bn2binpad(number, MutableOctets(bytes), static_cast<int>(size)), 0);
  return bytes;
}

std::string EcdsaFromDer(std::string_view der, size_t number_bytes) {
  const unsigned char* from = Octets(der);
  const std::shared_ptr<ECDSA_SIG> signature(d2i_ECDSA_SIG(nullptr, &from, std::ssize(der)),
                                             ECDSA_SIG_free);
  return BigEndian(ECDSA_SIG_get0_r(signature.get()), number_bytes) +
         BigEndian(ECDSA_SIG_get0_s(signature.get()), number_bytes);
}

}  // namespace

TokenSigner::TokenSigner(std::string algorithm, std::string key_id, size_t rsa_bits)
    : algorithm_(std::move(algorithm)),
      key_id_(std::move(key_id)),
      key_(GenerateKey(algorithm_, rsa_bits), EVP_PKEY_free) {
  CHECK(key_ != nullptr) << algorithm_;
}

size_t TokenSigner::NumberBytes() const {
  return static_cast<size_t>(EVP_PKEY_get_bits(key_.get()) + 7) / 8;
}

std::string TokenSigner::Parameter(const char* name) const {
  BIGNUM* number = nullptr;
  CHECK_EQ(EVP_PKEY_get_bn_param(key_.get(), name, &number), 1);
  const std::string bytes = BigEndian(number, static_cast<size_t>(BN_num_bytes(number)));
  BN_free(number);
  return EncodeBase64Url(bytes);
}

std::string TokenSigner::Jwk(std::string_view members) const {
  const std::string start = "{" + std::string(members) + R"("kid":")" + key_id_ + R"(",)";
  if (algorithm_ == "EdDSA") {
    size_t size = 32;
    std::string point(size, '\0');
    CHECK_EQ(EVP_PKEY_get_raw_public_key(key_.get(), MutableOctets(point), &size), 1);
    return start + R"("kty":"OKP","crv":"Ed25519","x":")" + EncodeBase64Url(point) + R"("})";
  }
  if (algorithm_.starts_with("ES")) {
    return start + R"("kty":"EC","crv":")" + CurveOf(algorithm_) + R"(","x":")" +
           Parameter(OSSL_PKEY_PARAM_EC_PUB_X) + R"(","y":")" +
           Parameter(OSSL_PKEY_PARAM_EC_PUB_Y) + R"("})";
  }
  return start + R"("kty":"RSA","n":")" + Parameter(OSSL_PKEY_PARAM_RSA_N) + R"(","e":")" +
         Parameter(OSSL_PKEY_PARAM_RSA_E) + R"("})";
}

std::string TokenSigner::Sign(std::string_view claims) const {
  return Sign(R"({"alg":")" + algorithm_ + R"(","kid":")" + key_id_ + R"("})", claims);
}

std::string TokenSigner::Sign(std::string_view header, std::string_view claims) const {
  const std::string text = EncodeBase64Url(header) + "." + EncodeBase64Url(claims);
  const std::string hash = "SHA" + algorithm_.substr(2);
  const std::shared_ptr<EVP_MD_CTX> digest(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  EVP_PKEY_CTX* options = nullptr;
  CHECK(EVP_DigestSignInit_ex(digest.get(), &options,
                              algorithm_ == "EdDSA" ? nullptr : hash.c_str(), nullptr, nullptr,
                              key_.get(), nullptr) == 1);
  if (algorithm_.starts_with("PS")) {
    EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING);
    EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST);
  }
  auto size = static_cast<size_t>(EVP_PKEY_get_size(key_.get()));
  std::string signature(size, '\0');
  CHECK(EVP_DigestSign(digest.get(), MutableOctets(signature), &size, Octets(text), text.size()) ==
        1);
  signature.resize(size);
  if (algorithm_.starts_with("ES")) signature = EcdsaFromDer(signature, NumberBytes());
  return text + "." + EncodeBase64Url(signature);
}

}  // namespace weir::security
