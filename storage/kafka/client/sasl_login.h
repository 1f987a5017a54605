// SPDX-License-Identifier: Apache-2.0
// Logs the connections of one client in with SASL. It caches what is costly to get: the salted
// password of SCRAM, and the access token of OAuth. One strand; it outlives its tasks.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "common/security/sasl/scram_client.h"
#include "storage/kafka/client/broker_connection.h"
#include "storage/kafka/client/client.h"
#include "storage/kafka/client/single_flight.h"

namespace weir::kafka::client {

// Says what is missing or wrong, without a connection.
Answer<void> ValidateLogin(const Login& login);

// Asks a broker for its mechanisms, as "A, B". It is empty for a listener without SASL. The
// connection is of no use afterwards.
host::Task<std::string> MechanismsOf(std::shared_ptr<BrokerConnection> connection);

class SaslLogin {
 public:
  // `login` is valid.
  SaslLogin(const host::Host& host, Login login) : host_(host), login_(std::move(login)) {}

  // If the broker limits the session, the connection stops being usable in good time.
  host::Task<Answer<void>> LogIn(std::shared_ptr<BrokerConnection> connection);

 private:
  struct SaltedPassword {
    std::string salt;
    int32_t iterations = 0;
    std::string value;
  };

  host::Task<Answer<void>> Handshake(std::shared_ptr<BrokerConnection> connection);
  // Sends one message of the mechanism, and returns the broker's.
  host::Task<Answer<std::string>> Step(std::shared_ptr<BrokerConnection> connection,
                                       std::string message);
  host::Task<Answer<void>> LogInWithPlain(std::shared_ptr<BrokerConnection> connection);
  host::Task<Answer<void>> LogInWithScram(std::shared_ptr<BrokerConnection> connection,
                                          security::ScramMechanism mechanism);
  host::Task<Answer<void>> LogInWithToken(std::shared_ptr<BrokerConnection> connection);

  host::Task<std::string> Salted(security::ScramMechanism mechanism,
                                 security::ScramChallenge challenge);
  host::Task<Answer<std::string>> Token();
  host::Task<Answer<std::string>> RequestToken();

  const host::Host host_;
  const Login login_;
  SaltedPassword salted_;
  // Empty if there is none.
  std::string token_;
  Instant token_renewal_at_;
  SingleFlight<Answer<std::string>> token_request_;
};

}  // namespace weir::kafka::client
