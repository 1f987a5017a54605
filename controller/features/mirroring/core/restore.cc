// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/mirror_records.h"
#include "common/metadata/topic_name.h"
#include "common/mirroring/fingerprints.h"
#include "controller/features/mirroring/core/decisions.h"

namespace weir::decide {
namespace {

Answer<void> RestoreMirror(Restoration& entry, metadata::Mirror mirror) {
  const metadata::Image& image = entry.image();
  if (image.mirrors.Contains(mirror.name)) return {};
  if (!metadata::ValidateTopicName(mirror.name) || mirror.copied_acls.size() > kMirrorAclsMax ||
      mirror.copied_members.size() > kMirrorMembersMax ||
      mirror.copied_quotas.size() > kMirrorQuotasMax ||
      mirror.acl_echoes.size() > mirror::kEchoesMax ||
      mirror.quota_echoes.size() > mirror::kEchoesMax ||
      mirror.spec.size() > kMirrorDefinitionBytesMax ||
      mirror.source_cluster_id.size() > kWordBytesMax) {
    return RefuseRecord("it has a mirror that is too large, or has an invalid name");
  }
  mirror.created_in = metadata::NextIndex(image);
  mirror.secrets.clear();
  mirror.is_paused = true;
  return entry.Add(metadata::ToRecord(mirror));
}

}  // namespace

// Only in the entry of its topic or partition: later, an operator may have changed its phase.
Answer<void> RestoreMirroring(Restoration& entry, metadata::v1::Record record) {
  const metadata::v1::MirroringRecord& stored = record.mirroring();
  if (stored.has_mirror()) return RestoreMirror(entry, metadata::FromRecord(stored.mirror()));
  if (stored.has_topic()) {
    const TopicId id(metadata::UuidOf(stored.topic().topic_id()));
    return entry.IsNew(id) ? entry.Add(record) : Answer<void>();
  }
  if (!stored.has_partition()) return RefuseRecord("it removes a mirror");
  const PartitionId id{TopicId(metadata::UuidOf(stored.partition().topic_id())),
                       PartitionIndex(stored.partition().partition())};
  return entry.IsNew(id) ? entry.Add(record) : Answer<void>();
}

}  // namespace weir::decide
