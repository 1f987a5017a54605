// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/stored_backup/topic_restore_marker.h"

#include <optional>
#include <string_view>

#include "common/base/concat.h"
#include "common/base/strings.h"
#include "common/metadata/config_definition.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

// A larger one would overflow a Duration.
constexpr int64_t kMarkerTimeMsMax = int64_t{1} << 43;

std::string TopicRestoresFolder(const ClusterId& origin) {
  return origin.ToString() + "/topic-restores/";
}

std::optional<TopicRestoreMarker> ParseMarker(std::string_view text) {
  const std::vector<std::string_view> fields = SplitAt(text, '/');
  if (fields.size() != 5) return std::nullopt;
  const auto copy = TopicId::Parse(fields[0]);
  const auto source = TopicId::Parse(fields[1]);
  const auto backup = ParseBackupName(fields[2]);
  const int64_t ms = metadata::ParseNumber(fields[3]).value_or(-1);
  if (!copy || !source || !backup || ms < 0 || ms > kMarkerTimeMsMax) return std::nullopt;
  return TopicRestoreMarker{*copy, *source, *backup, {ms}, std::string(fields[4])};
}

}  // namespace

std::string TopicRestoreMarker::Key(const ClusterId& origin) const {
  return Concat(TopicRestoresFolder(origin), copy, '/', source, '/', TextOf(backup), '/',
                written_at.ms, '/', name);
}

host::Task<Result<std::vector<TopicRestoreMarker>>> ListTopicRestores(host::ObjectStore& store,
                                                                      ClusterId origin) {
  const std::string folder = TopicRestoresFolder(origin);
  std::vector<TopicRestoreMarker> markers;
  for (ListingPages pages(store, {.prefix = folder}); pages.has_more();) {
    const auto page = co_await pages.Next();
    if (!page) co_return std::unexpected(page.error().While("listing the restores of topics"));
    for (const host::ListedObject& object : page->objects) {
      if (!object.key.starts_with(folder)) continue;
      const auto marker = ParseMarker(std::string_view(object.key).substr(folder.size()));
      if (marker) markers.push_back(*marker);
    }
  }
  co_return markers;
}

}  // namespace weir::tier
