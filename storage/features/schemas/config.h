// SPDX-License-Identifier: Apache-2.0
// A node's own settings for the schema registry.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace weir::registry {

inline constexpr std::string_view kListenerName = "schema-registry";

struct Config {
  // A node on which it is off never creates the registry's log, but follows one that exists.
  bool is_enabled = false;
  // Of the whole node: --schema_registry_memory_mib.
  int64_t memory_bytes = 64 << 20;
  // Where the REST API is served. Empty: nowhere.
  std::string listen = {};
  // For the connections of that listener, and their requests and responses.
  int64_t listener_bytes = 128 << 20;
  size_t connections_max = 4096;
  // For what validation copies: batches that are only counted, and decompressed records.
  int64_t validation_bytes = 128 << 20;

  size_t stored_bytes_max() const { return static_cast<size_t>(memory_bytes) / 4 * 3; }
  static int64_t MemoryToStore(size_t bytes) { return static_cast<int64_t>((bytes + 2) / 3 * 4); }
  size_t parsed_bytes_max() const { return static_cast<size_t>(memory_bytes) / 4; }
};

}  // namespace weir::registry
