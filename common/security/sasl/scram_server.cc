// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/scram_server.h"

#include <utility>

#include "common/base/strings.h"
#include "common/security/sasl/principal.h"
#include "common/security/sasl/scram_keys.h"

namespace weir::security {
namespace {

bool IsProofOf(ScramMechanism mechanism, const ScramKeys& keys, std::string_view transcript,
               std::string_view proof) {
  const std::string signature = Hmac(mechanism, keys.stored_key, transcript);
  return proof.size() == signature.size() &&
         AreSecretsEqual(Hash(mechanism, Xor(proof, signature)), keys.stored_key);
}

}  // namespace

ScramServer::ScramServer(ScramMechanism mechanism, ScramClientFirst first,
                         ScramCredential credential, std::string_view nonce)
    : mechanism_(mechanism),
      first_(std::move(first)),
      credential_(std::move(credential)),
      combined_nonce_(first_.nonce + std::string(nonce)),
      server_first_("r=" + combined_nonce_ + ",s=" + EncodeBase64(credential_.salt) +
                    ",i=" + std::to_string(credential_.iterations)) {}

Answer<ScramServer::Verdict> ScramServer::Verify(std::string_view client_final) const {
  const auto last = ParseScramClientFinal(client_final);
  if (!last) return std::unexpected(last.error());
  if (last->gs2_header != first_.gs2_header) {
    return RejectLogin("the SCRAM channel binding differs from the first message's header");
  }
  // Before version 2.6.1, librdkafka repeats its own nonce in front of the combined one.
  if (last->nonce != combined_nonce_ && last->nonce != first_.nonce + combined_nonce_) {
    return RejectLogin("the SCRAM nonce is not that of this exchange");
  }
  const std::string transcript = first_.bare + "," + server_first_ + "," + last->without_proof;
  for (const ScramKeys& keys :
       {credential_.keys, credential_.previous_keys.value_or(credential_.keys)}) {
    if (!IsProofOf(mechanism_, keys, transcript, last->proof)) continue;
    return Verdict{
        .stored_key = keys.stored_key,
        .server_final = "v=" + EncodeBase64(Hmac(mechanism_, keys.server_key, transcript))};
  }
  return Verdict{};
}

}  // namespace weir::security
