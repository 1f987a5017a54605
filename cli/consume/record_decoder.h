// SPDX-License-Identifier: Apache-2.0
// Turns the keys or the values that `weir consume` reads into JSON, where they name a schema that
// the registry gives it. One strand. It outlives its tasks.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/records/schema_fetcher.h"
#include "client/core/record.h"

namespace weir::cli {

class RecordDecoder {
 public:
  RecordDecoder(Cluster& cluster, const std::string& topic, schema::Part part,
                schema::JsonStyle style)
      : fetcher_(cluster),
        part_(part),
        style_(style),
        subject_(schema::DefaultSubjectOf(topic, part)) {}

  // The schema that the record names, if it has yet to be fetched.
  std::optional<schema::SchemaId> Lacking(const client::ReadRecord& record);
  host::Task<void> Fetch(schema::SchemaId id);

  // Nothing if the bytes are to be printed. It warns of the first misfit of each schema.
  std::optional<std::string> Decode(const client::ReadRecord& record);

 private:
  std::optional<schema::Frame> FrameIn(const client::ReadRecord& record);
  void StopFetching(const std::string& why);
  std::string noun() const { return part_ == schema::Part::kKey ? "key" : "value"; }

  SchemaFetcher fetcher_;
  const schema::Part part_;
  const schema::JsonStyle style_;
  const std::string subject_;
  // Nothing for one that the registry does not have, or does not give.
  std::map<schema::SchemaId, std::optional<FetchedSchema>> schemas_;
  int misses_ = 0;
  bool is_fetching_ = true;
  std::set<int32_t> warned_of_;
  // It is reused for each record.
  std::vector<records::Header> headers_;
};

}  // namespace weir::cli
