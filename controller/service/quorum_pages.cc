// SPDX-License-Identifier: Apache-2.0
#include "controller/service/quorum_pages.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "controller/service/names.h"

namespace weir::service {
namespace {

using admin::v1::InspectLogRequest;
using admin::v1::InspectLogResponse;
using admin::v1::InspectSnapshotRequest;
using admin::v1::InspectSnapshotResponse;

// Of what is stored, unless one entry alone has more. As JSON it is several times as much, and
// still less than the 4 MB that gRPC clients take by default.
constexpr size_t kPageBytes = size_t{256} << 10;
// How long a snapshot is held for who may ask for its next page.
constexpr Duration kHeldFor = std::chrono::seconds(10);

inspect::Format FormatOf(bool json) {
  return json ? inspect::Format::kJson : inspect::Format::kText;
}

std::unexpected<Refusal> ForeignToken() {
  return Refuse(ErrorCode::kInvalidRequest, "page_token is not one that this call gave out");
}

// A number in a page token, small enough to count on from.
std::optional<int64_t> NumberIn(std::string_view text) {
  int64_t number = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  bool is_whole = error == std::errc() && end == text.data() + text.size();
  if (!is_whole || number < 0 || number == std::numeric_limits<int64_t>::max()) return std::nullopt;
  return number;
}

std::string Text(LogIndex index) { return std::to_string(index.value()); }

// Entries [first, last]; none where `last` comes before `first`.
struct Entries {
  LogIndex first;
  LogIndex last;

  bool empty() const { return last < first; }
  bool Has(LogIndex index) const { return first <= index && index <= last; }
};

std::unexpected<Refusal> Lacks(const Entries& there, LogIndex asked) {
  std::string words = "the log has no entry " + Text(asked) + ": ";
  if (there.empty()) {
    words += "all up to " + Text(there.last) + " is in the snapshot, and nothing came after it";
  } else {
    words += "it has " + Text(there.first) + " to " + Text(there.last);
    if (asked < there.first) words += ", and what was before is in the snapshot";
  }
  return Refuse(ErrorCode::kOffsetOutOfRange, std::move(words));
}

// What is asked for of what is there. `after` is the last entry of the page before, if there was
// one.
Answer<Entries> Chosen(const InspectLogRequest& request, const std::string& after,
                       const Entries& there) {
  Entries chosen = there;
  if (!after.empty()) {
    auto last = NumberIn(after);
    if (!last) return ForeignToken();
    chosen.first = LogIndex(*last) + 1;
  } else if (request.from_index() != 0) {
    chosen.first = LogIndex(request.from_index());
  }
  if (chosen.first != there.first && !there.Has(chosen.first)) return Lacks(there, chosen.first);
  if (request.to_index() == 0) return chosen;
  if (LogIndex(request.to_index()) < chosen.first) {
    return Refuse(ErrorCode::kInvalidRequest, "to_index is " + std::to_string(request.to_index()) +
                                                  ", and comes before the first entry to print, " +
                                                  Text(chosen.first));
  }
  chosen.last = std::min(there.last, LogIndex(request.to_index()));
  return chosen;
}

// Where a page of a snapshot begins: the first page in the newest there is.
struct Place {
  std::optional<LogIndex> snapshot;
  size_t record = 0;
};

// `after` is the snapshot and the last record of the page before, "120/999".
Answer<Place> PlaceAfter(const std::string& after) {
  if (after.empty()) return Place();
  const size_t slash = std::min(after.find('/'), after.size() - 1);
  auto snapshot = NumberIn(std::string_view(after).substr(0, slash));
  auto record = NumberIn(std::string_view(after).substr(slash + 1));
  if (!snapshot || !record) return ForeignToken();
  return Place{LogIndex(*snapshot), static_cast<size_t>(*record) + 1};
}

// The log may have been shortened since it was looked at.
std::unexpected<Refusal> Unread(const Error& error) {
  bool is_gone = error.kind == Error::Kind::kNotFound;
  return Refuse(is_gone ? ErrorCode::kOffsetOutOfRange : ErrorCode::kKafkaStorageError,
                error.message);
}

std::string Printed(const std::vector<quorum::LogEntry>& entries, inspect::Format format) {
  std::ostringstream out;
  for (const quorum::LogEntry& entry : entries) inspect::List(entry, format, out);
  return std::move(out).str();
}

struct PrintedPart {
  std::string text;
  std::optional<inspect::PartEnd> end;
};

PrintedPart Printed(const inspect::IndexedSnapshot& snapshot, const inspect::Part& part,
                    inspect::Format format) {
  std::ostringstream out;
  auto end = inspect::List(snapshot, part, format, out);
  return {std::move(out).str(), end};
}

}  // namespace

host::Task<void> QuorumPages::ServeLine() {
  while (!line_.empty()) {
    host::Task<void> first = std::move(line_.front());
    line_.pop_front();
    co_await first;
  }
  is_serving_ = false;
}

host::Task<Answer<InspectLogResponse>> QuorumPages::Print(quorum::Quorum& quorum,
                                                          InspectLogRequest request) {
  auto page = PageOf(request.page_size(), request.page_token());
  if (!page) co_return std::unexpected(page.error());
  const Entries there{quorum.Describe().begin + 1, quorum.commit()};
  auto chosen = Chosen(request, page->after, there);
  if (!chosen) co_return std::unexpected(chosen.error());
  InspectLogResponse response;
  response.set_metadata_index(there.last.value());
  if (chosen->empty()) co_return response;

  auto entries = co_await host::Await<Result<std::vector<quorum::LogEntry>>>(
      [&](auto done) { quorum.ReadEntries(chosen->first, kPageBytes, std::move(done)); });
  if (!entries) co_return Unread(entries.error());
  auto wanted = static_cast<size_t>(chosen->last - chosen->first) + 1;
  entries->resize(std::min({entries->size(), page->size, wanted}));
  const LogIndex last = entries->back().index;
  if (last < chosen->last) response.set_next_page_token(TokenAfter(Text(last)));
  response.set_text(co_await host::Computed(
      host_.work, [entries = *std::move(entries), format = FormatOf(request.json())] {
        return Printed(entries, format);
      }));
  co_return response;
}

host::Task<Answer<InspectSnapshotResponse>> QuorumPages::Print(quorum::Quorum& quorum,
                                                               InspectSnapshotRequest request) {
  auto page = PageOf(request.page_size(), request.page_token());
  if (!page) co_return std::unexpected(page.error());
  auto place = PlaceAfter(page->after);
  if (!place) co_return std::unexpected(place.error());
  auto snapshot = co_await Hold(quorum, place->snapshot);
  if (!snapshot) co_return std::unexpected(snapshot.error());

  const LogIndex last = (*snapshot)->stored.last.index;
  const inspect::Part part{
      .from = place->record, .records_max = page->size, .bytes_max = kPageBytes};
  PrintedPart printed = co_await host::Computed(
      host_.work, [snapshot = *std::move(snapshot), part, format = FormatOf(request.json())] {
        return Printed(*snapshot, part, format);
      });
  InspectSnapshotResponse response;
  response.set_metadata_index(last.value());
  response.set_text(std::move(printed.text));
  if (printed.end && printed.end->next < printed.end->records) {
    response.set_next_page_token(
        TokenAfter(Text(last) + "/" + std::to_string(printed.end->next - 1)));
  }
  co_return response;
}

host::Task<Answer<QuorumPages::HeldSnapshot>> QuorumPages::Hold(quorum::Quorum& quorum,
                                                                std::optional<LogIndex> wanted) {
  const LogIndex newest = quorum.Describe().snapshot;
  bool is_held = held_ && held_->stored.last.index == wanted.value_or(newest);
  // The disk has the newest alone.
  if (!is_held && wanted.value_or(newest) == newest) {
    auto read = co_await host::Await<Result<std::optional<quorum::StoredSnapshot>>>(
        [&](auto done) { quorum.ReadSnapshot(std::move(done)); });
    if (!read) co_return Unread(read.error());
    auto index = [stored = *std::move(read)]() -> HeldSnapshot {
      return stored ? std::make_shared<inspect::IndexedSnapshot>(*stored) : nullptr;
    };
    held_ = co_await host::Computed(host_.work, std::move(index));
  }
  if (wanted && (!held_ || held_->stored.last.index != *wanted)) {
    co_return Refuse(ErrorCode::kSnapshotNotFound,
                     "the snapshot up to entry " + Text(*wanted) +
                         " is not here: a newer one has taken its place, or another controller is "
                         "active; begin anew, without a page_token");
  }
  if (!held_) co_return Refuse(ErrorCode::kSnapshotNotFound, "there is no snapshot yet");
  unused_.Set(host_.clock.Now() + kHeldFor);
  co_return held_;
}

}  // namespace weir::service
