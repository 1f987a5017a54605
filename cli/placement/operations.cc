// SPDX-License-Identifier: Apache-2.0
#include "cli/placement/operations.h"

#include <iostream>

#include "cli/output/progress_bar.h"
#include "cli/placement/partition_words.h"
#include "cli/words/moment.h"
#include "cli/words/quantity.h"
#include "common/host/sleep.h"

namespace weir::cli {
namespace {

using admin::v1::Operation;

constexpr Duration kLookAgain = std::chrono::milliseconds(250);

void Show(ProgressBar& bar, Instant now, const Operation& operation) {
  const admin::v1::OperationProgress& progress = operation.progress();
  const bool has_bytes = progress.total_bytes() > 0;
  bar.Show(now, has_bytes ? progress.done_bytes() : progress.done_count(),
           has_bytes ? progress.total_bytes() : progress.total_count(), ProgressOf(operation));
}

}  // namespace

Json NumberOf(const std::string& operation) {
  const Json number =
      Json::parse(operation.substr(operation.find('/') + 1), nullptr, /*allow_exceptions=*/false);
  return number.is_number() ? number : Json();
}

Json BytesFor(const Common& common, int64_t bytes) {
  return common.for_programs() ? Json(bytes) : Json(FormatBytes(bytes));
}

std::string ProgressOf(const Operation& operation) {
  const admin::v1::OperationProgress& progress = operation.progress();
  if (progress.total_count() == 0) return "";
  std::string words = std::to_string(progress.done_count()) + " of " +
                      std::to_string(progress.total_count()) + " partitions";
  if (progress.total_bytes() > 0)
    words +=
        ", " + FormatBytes(progress.done_bytes()) + " of " + FormatBytes(progress.total_bytes());
  if (progress.skipped_count() > 0)
    words += ", " + std::to_string(progress.skipped_count()) + " skipped";
  if (progress.failed_count() > 0)
    words += ", " + std::to_string(progress.failed_count()) + " failed";
  return words;
}

Json ObjectOf(const Common& common, const Operation& operation) {
  const admin::v1::OperationProgress& progress = operation.progress();
  const Json counts = {
      {"total", progress.total_count()},       {"done", progress.done_count()},
      {"skipped", progress.skipped_count()},   {"failed", progress.failed_count()},
      {"total_bytes", progress.total_bytes()}, {"done_bytes", progress.done_bytes()}};
  Json object = {
      {"operation", NumberOf(operation.name())},
      {"kind", operation.kind()},
      {"state", operation.state()},
      {"description", operation.description()},
      {"progress", common.for_programs() ? counts : Json(ProgressOf(operation))},
      {"started", FormatMoment({operation.start_time_ms()})},
      {"ended", operation.done() ? Json(FormatMoment({operation.end_time_ms()})) : Json()},
      {"note", operation.note()}};
  if (operation.has_pace()) {
    object["throttle"] = BytesFor(common, operation.pace().bytes_per_second());
    object["moves_per_node"] = operation.pace().moves_per_node();
  }
  return object;
}

Listing ListingOf(const Common& common,
                  const google::protobuf::RepeatedPtrField<admin::v1::PartitionMove>& moves) {
  Listing listing({"partition", "from", "to", "copy_bytes"});
  for (const auto& move : moves) {
    listing.Add({ShortName(move.name()), ListOf(move.origin()), ListOf(move.target()),
                 BytesFor(common, move.copy_bytes())});
  }
  return listing;
}

Result<int64_t> ParseThrottle(const std::string& text) {
  auto rate = ParseBytes(text);
  if (!rate || *rate >= 1024) return rate;
  return Fail(
      Error::Kind::kInvalid,
      "a throttle of '" + text + "' would copy next to nothing: give 1KiB or more, as in 50MB");
}

host::Task<client::Outcome<Operation>> Follow(Cluster& cluster, std::string name,
                                              Instant deadline) {
  admin::v1::GetOperationRequest request;
  request.set_name(name);
  request.mutable_read_mask()->add_paths("operation");
  ProgressBar bar("Operation " + TextOf(NumberOf(name)));
  std::string note;
  while (true) {
    auto answer =
        co_await Ask<admin::v1::GetOperationResponse>(cluster, "Operations/GetOperation", request);
    if (!answer) co_return std::unexpected(answer.error());
    const Operation& operation = answer->operation();
    if (operation.done() || cluster.host.clock.Now() >= deadline) co_return operation;
    if (std::exchange(note, operation.note()) != operation.note() && !note.empty()) {
      bar.End();
      std::cerr << note << std::endl;
    }
    Show(bar, cluster.host.clock.Now(), operation);
    co_await host::Sleep(cluster.host, kLookAgain);
  }
}

int ExitCodeOf(const Operation& operation) {
  if (operation.state() == "succeeded") return kOk;
  const std::string number = TextOf(NumberOf(operation.name()));
  if (!operation.done())
    return Complain("operation " + number + " goes on; see: weir operation wait " + number);
  if (operation.state() == "cancelled") return Complain("operation " + number + " was cancelled");
  return Complain("operation " + number + " has failed: " + operation.note());
}

}  // namespace weir::cli
