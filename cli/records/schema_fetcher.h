// SPDX-License-Identifier: Apache-2.0
// Fetches schemas from a cluster's registry, with all that they reference, and parses them. One
// strand. It outlives its tasks.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "cli/command/cluster.h"
#include "common/schema/framing.h"
#include "proto/admin/schemas.pb.h"

namespace weir::cli {

struct FetchedSchema {
  int32_t id = 0;
  schema::SchemaPtr schema;
};

class SchemaFetcher {
 public:
  using Fetch = host::Task<client::Outcome<FetchedSchema>>;

  explicit SchemaFetcher(Cluster& cluster) : cluster_(cluster) {}

  // `subject` selects the id's context, and may be empty. It fails if a record of that subject may
  // mean another schema.
  Fetch ById(schema::SchemaId id, std::string subject);
  // Version 0 is the latest.
  Fetch ByVersion(const std::string& topic, std::string subject, int32_t version);

 private:
  using Reference = std::pair<std::string, int32_t>;

  Fetch Version(weir::admin::v1::GetSchemaVersionRequest request, int depth);
  // `context` is such as ":.test:", or empty.
  Fetch Parse(int32_t id, weir::admin::v1::Schema source, std::string context, int depth);

  Cluster& cluster_;
  // A schema that is referenced along many paths is fetched once.
  std::map<Reference, schema::SchemaPtr> referenced_;
};

// The ":.CONTEXT:" that `subject` begins with, or nothing.
std::string_view ContextPrefixOf(std::string_view subject);

}  // namespace weir::cli
