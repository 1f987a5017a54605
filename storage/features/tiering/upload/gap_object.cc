// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/gap_object.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::tier {
namespace {

using FoundObject = Result<std::optional<UnlistedObject>>;

// The last one that was written of those that begin at `base` and have the offset `wanted`.
host::Task<FoundObject> ReadCovering(host::Host host, PartitionKeys keys, Root root, Offset base,
                                     Offset wanted) {
  const auto listed = co_await ListDataObjects(host, keys, std::move(root), base);
  if (!listed) co_return std::unexpected(listed.error());
  for (const UnlistedKey& key : *listed) {
    FoundObject object = co_await ReadUnlisted(host, keys, key);
    if (!object || (*object && (*object)->entry.end > wanted)) co_return object;
  }
  co_return std::nullopt;
}

Result<CutObject> CopyWithin(const UnlistedObject& source, OffsetRange gap,
                             const log::Producers& after_gap) {
  const Offset end = std::min(source.entry.end, gap.end);
  CutObject cut;
  cut.producers = std::make_shared<const log::Producers>(
      end == source.entry.end ? source.content.producers : after_gap);
  auto slice = SliceObject(source.content, gap.start, end, *cut.producers, source.entry.created_at);
  if (!slice) return std::unexpected(slice.error());
  cut.object = *std::move(slice);
  return cut;
}

}  // namespace

host::Task<FoundObject> FindGapSource(host::Host host, PartitionKeys keys, Root root,
                                      OffsetRange& gap) {
  FoundObject object = co_await ReadCovering(host, keys, root, gap.start, gap.start);
  if (!object || *object) co_return object;
  const auto listed = co_await ListDataObjects(host, keys, root, std::nullopt);
  if (!listed) co_return std::unexpected(listed.error());
  // Compaction may have merged it into an object that begins earlier.
  Offset earlier(-1);
  for (const UnlistedKey& key : *listed) {
    if (key.base < gap.start) earlier = std::max(earlier, key.base);
  }
  if (earlier >= Offset(0)) object = co_await ReadCovering(host, keys, root, earlier, gap.start);
  if (!object || *object) co_return object;
  for (const UnlistedKey& key : *listed) {
    if (key.base > gap.start) gap.end = std::min(gap.end, key.base);
  }
  co_return std::nullopt;
}

host::Task<Result<CutObject>> CutGapObject(host::Host host, PartitionKeys keys,
                                           metadata::RemoteLog remote, OffsetRange gap,
                                           log::Producers after_gap) {
  FoundObject source;
  if (!PLANTED_BUG("tier: a gap is not looked for in the bucket")) {
    source = co_await FindGapSource(host, keys, DecodeRoot(remote.root).value_or(Root()), gap);
  }
  if (!source) co_return std::unexpected(source.error());
  if (*source) {
    co_return co_await host::Computed(host.work,
                                      [&] { return CopyWithin(**source, gap, after_gap); });
  }
  CutObject cut;
  cut.object = BuiltObject{MissingEntry(gap.start, gap.end, host.clock.WallNow()), {}};
  cut.producers = std::make_shared<const log::Producers>(std::move(after_gap));
  co_return cut;
}

}  // namespace weir::tier
