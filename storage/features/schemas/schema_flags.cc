// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/schema_flags.h"

#include <gflags/gflags.h>

#include <string>

DEFINE_string(schema_registry_listen, "",
              "The host:port that serves the schema registry's REST API, as in :8081. It has the "
              "client listener's protocol, unless --listener_security names schema-registry. "
              "Empty: the schema registry is disabled.");
DEFINE_int64(schema_registry_memory_mib, 64,
             "The memory budget for schemas, in MiB. Use the same on every node. Stored schemas "
             "may take three quarters of it, and beyond that new ones are rejected.");

namespace weir::registry {

storage::ListenerFlag ListenerFlagOf(Config& config) {
  config.is_enabled = !FLAGS_schema_registry_listen.empty();
  return {.name = "schema_registry_listen",
          .value = FLAGS_schema_registry_listen,
          .listener = std::string(kListenerName),
          .endpoint = &config.listen,
          .connections_max = &config.connections_max};
}

std::vector<storage::MemoryFlag> MemoryFlags(Config& config) {
  const bool is_used = !FLAGS_schema_registry_listen.empty();
  return {{.name = "schema_registry_memory_mib",
           .mib = FLAGS_schema_registry_memory_mib,
           .is_used = is_used,
           .bytes = &config.memory_bytes},
          {.mib = config.listener_bytes >> 20, .is_used = is_used, .bytes = &config.listener_bytes},
          {.mib = config.validation_bytes >> 20,
           .is_used = is_used,
           .bytes = &config.validation_bytes}};
}

}  // namespace weir::registry
