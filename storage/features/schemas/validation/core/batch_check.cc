// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/core/batch_check.h"

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "common/base/excerpt.h"
#include "common/schema/limits.h"
#include "common/text/utf8.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

// A record may take as many steps as this many more bytes would.
constexpr int64_t kRecordOverheadBytes = schema::kPayloadStepsBase / schema::kPayloadStepsPerByte;
constexpr int64_t kRecordErrorsMax = 10'000;
constexpr int64_t kRecordMessagesMax = 100;
constexpr size_t kProblemBytesMax = 1'000;
constexpr size_t kUsesOfBatchMax = 256;

std::optional<records::BatchHeader> HeaderToCheck(const Bytes& batch) {
  const auto header = records::ParseHeader(batch.view());
  if (!header || header->size() != batch.size() || header->is_control()) return std::nullopt;
  return *header;
}

// A problem may quote a payload, and error messages travel as UTF-8.
std::string ProblemText(const schema::Problem& problem) {
  std::string text = Excerpt(problem.ToString(), kProblemBytesMax);
  if (!IsUtf8(text)) std::ranges::replace_if(text, [](unsigned char c) { return c >= 0x80; }, '?');
  return text;
}

std::unexpected<schema::Problem> NoSchemaId(schema::Part part) {
  const std::string header(part == schema::Part::kKey ? schema::kKeyIdHeader
                                                      : schema::kValueIdHeader);
  return schema::Reject("", "it has no schema id",
                        "use a serializer for the schema registry, which writes a zero byte and "
                        "the id first, or the header " +
                            header);
}

}  // namespace

BatchCheck::BatchCheck(RulesPtr rules, Bytes batch, RecordBuffers buffers)
    : rules_(std::move(rules)),
      batch_(std::move(batch)),
      header_(HeaderToCheck(batch_)),
      buffers_(buffers) {}

bool BatchCheck::is_compressed() const {
  return header_ && header_->compression() != records::Compression::kNone;
}

void BatchCheck::Advance(const State& state, ParsedSchemas& parsed, int64_t& budget) {
  if (!header_) return Finish();
  if (needs_shared_buffer_) return;
  if (!reading_) {
    reading_ = std::make_unique<Reading>(
        header_->compression(), batch_.view().substr(records::kHeaderBytes), buffer_bytes_);
  }
  const auto parse = [&](const SchemaKey& key) -> schema::Checked<schema::SchemaPtr> {
    if (schema::SchemaPtr known = parsed.Find(state, key)) return known;
    // Parsing may take as long as a whole slice.
    budget -= kSliceBytes / 4;
    return parsed.Get(state, key);
  };
  const SchemaResolver::Sources sources{*rules_, state, parse};
  bool has_more = true;
  while (has_more && budget > 0) has_more = Step(*reading_, sources, budget);
  // Otherwise it would keep parsed schemas beyond their memory budget.
  resolver_.Clear();
  if (needs_shared_buffer_) return reading_.reset();
  if (!has_more) Finish();
}

void BatchCheck::Restart() {
  reading_.reset();
  findings_ = {};
  is_done_ = false;
  needs_shared_buffer_ = false;
  buffer_bytes_ = buffers_.own_bytes;
}

void BatchCheck::UseSharedBuffer() {
  Restart();
  buffer_bytes_ = buffers_.shared_bytes;
}

bool BatchCheck::Step(Reading& reading, const SchemaResolver::Sources& sources, int64_t& budget) {
  if (const SplitRecord* record = reading.splitter.Next()) {
    budget -= kRecordOverheadBytes + static_cast<int64_t>(record->bytes);
    CheckRecord(reading.index++, *record, sources);
    return true;
  }
  if (reading.splitter.failure() == RecordSplitter::Failure::kNone) {
    const Answer<std::string_view> piece = reading.decompressor.Next();
    if (piece && piece->empty() && reading.splitter.is_drained()) return false;
    if (piece && !piece->empty()) {
      reading.splitter.Feed(*piece);
      return true;
    }
  }
  needs_shared_buffer_ = reading.splitter.failure() == RecordSplitter::Failure::kTooLarge &&
                         buffer_bytes_ < buffers_.shared_bytes;
  if (!needs_shared_buffer_) AddUnreadable(reading);
  return false;
}

template <class Describe>
void BatchCheck::AddError(int32_t index, Describe describe) {
  if (++findings_.invalid_count > kRecordErrorsMax) return;
  std::string& message = findings_.errors[index];
  if (findings_.invalid_count > kRecordMessagesMax) return;
  message = "record " + std::to_string(index) + " of the batch " + describe();
}

void BatchCheck::CheckRecord(int32_t index, const SplitRecord& record,
                             const SchemaResolver::Sources& sources) {
  bool is_unchecked = false;
  for (const schema::Part part : {schema::Part::kKey, schema::Part::kValue}) {
    const schema::Checked<void> valid = CheckField(record, part, sources);
    is_unchecked |= !valid;
    if (valid || valid.error().is_undecidable) continue;
    return AddError(index, [&] {
      const std::string what =
          valid.error().is_over_limit ? "exceeds a limit of validation in its " : "has an invalid ";
      return what + PartName(part) + ": " + ProblemText(valid.error());
    });
  }
  if (is_unchecked) ++findings_.unchecked_count;
}

schema::Checked<void> BatchCheck::CheckField(const SplitRecord& record, schema::Part part,
                                             const SchemaResolver::Sources& sources) {
  const PartRule& rule = rules_->Of(part);
  const std::optional<std::string_view>& field = record.Field(part);
  if (!rule.is_validated || !field) return {};
  const std::optional<schema::Frame> frame = schema::FrameOf(*field, record.id_headers, part);
  if (!frame) return NoSchemaId(part);
  Resolution& resolution = resolver_.Resolve(ClaimOf(*frame, part, rule.strategy), sources);
  findings_.has_miss = findings_.has_miss || resolution.is_miss;
  if (resolution.problem) return std::unexpected(*resolution.problem);
  if (!std::exchange(resolution.is_recorded, true) && findings_.uses.size() < kUsesOfBatchMax) {
    findings_.uses.insert({part, resolution.key});
  }
  if (resolution.is_unchecked) return std::unexpected(schema::Problem{.is_undecidable = true});
  if (!rules_->checks_payloads) return {};
  const auto body = schema::BodyOf(*frame, resolution.parsed->format());
  if (!body) return std::unexpected(body.error());
  schema::Checked<void> valid = resolution.parsed->Validate(body->payload, body->indexes);
  if (valid || !resolution.is_hidden || valid.error().is_undecidable) return valid;
  return std::unexpected(schema::Problem{
      "", "it does not pass the schema " + std::to_string(resolution.key.id),
      "the details are withheld, because that schema is not under the topic's own subject",
      valid.error().is_over_limit});
}

void BatchCheck::AddUnreadable(const Reading& reading) {
  // Bytes after the last record are blamed on that, because clients look the index up.
  const int32_t index = std::max(0, std::min(reading.index, record_count() - 1));
  findings_.unchecked_count += std::max(0, record_count() - index - 1);
  AddError(index, [&]() -> std::string {
    if (reading.splitter.failure() != RecordSplitter::Failure::kTooLarge) return "is malformed";
    return "has more than " + std::to_string(buffer_bytes_) +
           " bytes, which is the most that schema validation decompresses; send it uncompressed, "
           "or send a smaller one";
  });
}

void BatchCheck::Finish() {
  reading_.reset();
  is_done_ = true;
  // A client retries a batch that was corrupted on its way.
  if (findings_.invalid_count > 0 && !records::ParseBatch(batch_.view())) findings_ = {};
}

void CheckSlice(std::span<const std::shared_ptr<BatchCheck>> checks, const State& state,
                ParsedSchemas& parsed) {
  int64_t budget = kSliceBytes;
  checks.front()->Advance(state, parsed, budget);
  for (const std::shared_ptr<BatchCheck>& check : checks.subspan(1)) {
    // With less, the next would often be started in vain.
    if (budget <= kSliceBytes / 2) return;
    if (!check->is_done()) check->Advance(state, parsed, budget);
    if (!check->is_done()) check->Restart();
  }
}

}  // namespace weir::registry
