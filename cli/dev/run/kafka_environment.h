// SPDX-License-Identifier: Apache-2.0
// Reads the KAFKA_* variables of the images apache/kafka and confluentinc/cp-kafka. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/base/error.h"

namespace weir::cli {

struct KafkaEnvironment {
  // In the form of --kafka_listen and --advertise_kafka.
  std::string listeners;
  std::string advertised;
  // The first of KAFKA_LOG_DIRS, or empty.
  std::string log_directory;
  std::map<std::string, std::string> settings;
  // The names of the variables that have no effect. Their values may be secrets.
  std::vector<std::string> ignored;
};

// Fails for a listener with TLS or SASL, which must not be opened without them.
Result<KafkaEnvironment> ReadKafkaEnvironment(std::map<std::string, std::string> variables);

}  // namespace weir::cli
