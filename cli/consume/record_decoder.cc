// SPDX-License-Identifier: Apache-2.0
#include "cli/consume/record_decoder.h"

#include <utility>

#include "common/base/concat.h"

namespace weir::cli {
namespace {

// Binary data can look like countless ids, and each miss costs the registry a write.
constexpr int kSchemaMissesMax = 100;

}  // namespace

std::optional<schema::Frame> RecordDecoder::FrameIn(const client::ReadRecord& record) {
  const std::optional<Bytes>& bytes = part_ == schema::Part::kKey ? record.key : record.value;
  if (!bytes) return std::nullopt;
  headers_.clear();
  for (const client::Header& header : record.headers) {
    headers_.push_back({header.key, header.value.transform(&Bytes::view)});
  }
  return schema::FrameOf(bytes->view(), headers_, part_);
}

std::optional<schema::SchemaId> RecordDecoder::Lacking(const client::ReadRecord& record) {
  const std::optional<schema::Frame> frame = is_fetching_ ? FrameIn(record) : std::nullopt;
  if (!frame || schemas_.contains(frame->id)) return std::nullopt;
  return frame->id;
}

host::Task<void> RecordDecoder::Fetch(schema::SchemaId id) {
  client::Outcome<FetchedSchema> fetched = co_await fetcher_.ById(id, subject_);
  if (fetched) {
    schemas_[id] = *std::move(fetched);
    co_return;
  }
  schemas_[id] = std::nullopt;
  const client::Failure& failure = fetched.error();
  if (failure.reason == NameOf(ErrorCode::kOperationNotAttempted)) {
    // The cluster has no registry.
    is_fetching_ = false;
  } else if (failure.code == host::StatusCode::kInvalidArgument) {
    Complain("some " + noun() + "s are printed as bytes: " + failure.message);
  } else if (!failure.is_access_error() && failure.reason != NameOf(ErrorCode::kResourceNotFound)) {
    StopFetching(failure.message);
  } else if (++misses_ == kSchemaMissesMax) {
    StopFetching(std::to_string(misses_) + " ids were unknown, or may not be read");
  }
}

void RecordDecoder::StopFetching(const std::string& why) {
  is_fetching_ = false;
  Complain("the " + noun() + "s of further schemas are printed as bytes: " + why);
}

std::optional<std::string> RecordDecoder::Decode(const client::ReadRecord& record) {
  const std::optional<schema::Frame> frame = schemas_.empty() ? std::nullopt : FrameIn(record);
  if (!frame) return std::nullopt;
  const auto known = schemas_.find(frame->id);
  if (known == schemas_.end()) return std::nullopt;
  const std::optional<FetchedSchema>& by = known->second;
  if (!by) return std::nullopt;
  const auto body = schema::BodyOf(*frame, by->schema->format());
  auto json = body ? by->schema->Decode(body->payload, body->indexes, style_)
                   : schema::Checked<std::string>(std::unexpected(body.error()));
  if (json) return *std::move(json);
  if (warned_of_.insert(by->id).second) {
    Complain("the " + noun() + " at offset " + std::to_string(record.offset.value()) +
             (json.error().is_undecidable ? " is ambiguous in the schema "
                                          : " does not fit the schema ") +
             std::to_string(by->id) +
             ", so it and others like it are printed as bytes: " + json.error().ToString());
  }
  return std::nullopt;
}

}  // namespace weir::cli
