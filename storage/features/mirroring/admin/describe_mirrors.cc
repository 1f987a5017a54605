// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/features/mirroring/admin/methods.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/internal_client/lookups.h"

namespace weir::mirror {
namespace {

constexpr size_t kListBytesMax = 1 << 20;
// Bounds the reports that one call holds at a time.
constexpr int64_t kListPartitionsMax = 20'000;

// The leaders of a writable topic no longer report on it.
host::Task<void> AddHighWatermarks(const storage::ShardCore& core, std::string topic,
                                   v1::GetMirrorResponse& response) {
  const auto selection = core.client.Select("topics/" + topic, {});
  if (!selection || core.image().IsMirrored(selection->topic)) co_return;
  const auto found = co_await core.client.AskOffsets(*selection, std::nullopt);
  for (const auto& each : found.partitions()) {
    const int32_t index = each.offsets().partition();
    if (index < 0 || index >= response.partitions_size()) continue;
    response.mutable_partitions(index)->set_high_watermark(each.offsets().high_watermark());
  }
}

struct MirrorPage {
  std::vector<metadata::Mirror> mirrors;
  bool has_more = false;
};

// A page token is the last name of its page.
MirrorPage SelectPage(const metadata::Image& image, const v1::ListMirrorsRequest& request) {
  const int size = request.page_size() == 0 ? 100 : std::min(request.page_size(), 1000);
  MirrorPage page;
  size_t bytes = 0;
  int64_t partitions = 0;
  for (auto at = image.mirrors.LowerBound(request.page_token()); at != image.mirrors.end(); ++at) {
    const metadata::Mirror& mirror = at->second;
    if (mirror.name == request.page_token()) continue;
    page.has_more = std::ssize(page.mirrors) == size || bytes >= kListBytesMax ||
                    partitions >= kListPartitionsMax;
    if (page.has_more) break;
    page.mirrors.push_back(mirror);
    bytes += mirror.spec.size();
    for (const TopicId& id : TopicsOf(image, mirror.name)) partitions += image.PartitionCount(id);
  }
  return page;
}

}  // namespace

AdminCall<v1::GetMirrorResponse> GetMirror(MirrorDirectory mirrors, v1::GetMirrorRequest request) {
  std::ignore = co_await mirrors.CatchUp();
  auto mirror = mirrors.Find(request.name());
  if (!mirror) co_return std::unexpected(mirror.error());
  const MirrorObservation observed = co_await mirrors.Observe(*mirror);
  mirror = mirrors.Find(request.name());
  if (!mirror) co_return std::unexpected(mirror.error());
  const std::string& topic = request.topic();
  v1::GetMirrorResponse response = DescribeMirror(mirrors.image(), *mirror, observed, topic);
  if (topic.empty()) co_return response;
  auto& topics = *response.mutable_topics();
  const auto found = std::ranges::find(std::as_const(topics), topic, &v1::MirrorTopic::topic);
  if (found == topics.cend()) {
    co_return Refuse(ErrorCode::kUnknownTopicOrPartition,
                     "mirror " + mirror->name + " has no topic " + PrintableExcerpt(topic) +
                         "; weir mirror describe " + mirror->name + " lists its topics");
  }
  v1::MirrorTopic only = *found;
  topics.Clear();
  topics.Add(std::move(only));
  co_await AddHighWatermarks(mirrors.core(), topic, response);
  co_return response;
}

AdminCall<v1::ListMirrorsResponse> ListMirrors(MirrorDirectory mirrors,
                                               v1::ListMirrorsRequest request) {
  if (request.page_size() < 0) {
    co_return Refuse(ErrorCode::kInvalidRequest, "page_size must be 0 to 1000");
  }
  std::ignore = co_await mirrors.CatchUp();
  const auto ready = storage::CheckHasMetadata(mirrors.image());
  if (!ready) co_return std::unexpected(ready.error());
  const MirrorPage page = SelectPage(mirrors.image(), request);
  std::vector<host::Task<MirrorObservation>> calls;
  for (const metadata::Mirror& mirror : page.mirrors) calls.push_back(mirrors.Observe(mirror));
  const std::vector<MirrorObservation> observed = co_await host::All(std::move(calls));
  const metadata::Image& image = mirrors.image();
  v1::ListMirrorsResponse response;
  response.set_metadata_index(image.index.value());
  if (page.has_more) response.set_next_page_token(page.mirrors.back().name);
  for (size_t i = 0; i < observed.size(); ++i) {
    const metadata::Mirror* mirror = image.mirrors.Find(page.mirrors[i].name);
    if (mirror == nullptr) continue;
    *response.add_mirrors() = DescribeMirror(image, *mirror, observed[i]).mirror();
  }
  co_return response;
}

}  // namespace weir::mirror
