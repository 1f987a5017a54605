// SPDX-License-Identifier: Apache-2.0
// The port through which features decode and encode records with the schema registry, without
// knowing it. One strand.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>

#include "common/base/error_code.h"
#include "common/host/network.h"
#include "common/host/task.h"
#include "common/host/work.h"
#include "common/schema/decoded_record.h"
#include "proto/admin/records.pb.h"

namespace weir::storage {

// One reader's decoding of one topic. Its tasks keep it alive.
class Decoding {
 public:
  using Job = std::function<void(schema::FieldDecoder&)>;

  virtual ~Decoding() = default;

  // Runs `job` on `work`, over records that were read before the call. It runs again if it has met
  // a schema that is new to this node or that the reader may not read, and only the last run
  // counts. After an error none does.
  virtual host::Task<Answer<void>> Run(host::Work* work, Job job) = 0;
  // A TopicReader::registered_until that covers every version from before the call.
  virtual host::Task<Answer<WallTime>> Confirm() = 0;
};

// Runs `job(decoder)`, which returns an Answer, as Decoding::Run does. Without a decoding it runs
// once, with a null decoder.
template <class Job, class Result = std::invoke_result_t<Job&, schema::FieldDecoder*>>
host::Task<Result> RunDecoding(std::shared_ptr<Decoding> decoding, host::Work* work, Job job) {
  if (!decoding) co_return co_await host::Computed(*work, [&] { return job(nullptr); });
  Result result;
  const Answer<void> ran =
      co_await decoding->Run(work, [&](schema::FieldDecoder& decoder) { result = job(&decoder); });
  if (!ran) co_return std::unexpected(ran.error());
  co_return result;
}

struct TopicReader {
  host::Caller caller;
  // Its default subjects select the context of an id. It may be empty.
  std::string topic;
  // Every node must reach the same result, so it fails rather than trust a copy of the registry
  // that may be stale.
  bool needs_certainty = false;
  schema::JsonStyle style = schema::JsonStyle::kExact;
  // As metadata::SchemaContextOf. By default it is the topic's current one.
  std::optional<std::string> context = {};
  // Versions that were registered later do not count.
  WallTime registered_until{INT64_MAX};
  // A mirror has brought records here. RecordSchemas::Open sets it.
  bool has_foreign_records = false;
};

struct JsonToEncode {
  host::Caller caller;
  std::string topic;
  schema::Part part = schema::Part::kValue;
  admin::v1::SchemaChoice schema;
  std::string json;
};

class RecordSchemas {
 public:
  virtual ~RecordSchemas() = default;

  // Null while the cluster has no registry.
  virtual std::shared_ptr<Decoding> Open(const TopicReader& reader) = 0;
  // Returns the key or the value with the schema's id before it. It authorizes the subject.
  virtual host::Task<Answer<std::string>> Encode(JsonToEncode field) = 0;
};

}  // namespace weir::storage
