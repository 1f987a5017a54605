// SPDX-License-Identifier: Apache-2.0
#include "controller/features/mirroring/core/decisions.h"

#include <string>
#include <utility>

#include "common/base/excerpt.h"
#include "common/metadata/mirror_records.h"
#include "common/metadata/topic_name.h"
#include "common/mirroring/settings.h"
#include "controller/features/mirroring/core/changes.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::Mirror;

Answer<void> CheckDefinition(const MirrorRequest::Definition& definition) {
  if (definition.spec().size() + definition.secret().size() > kMirrorDefinitionBytesMax) {
    return Refuse(ErrorCode::kPolicyViolation,
                  "a mirror's filters, certificates and secrets can have at most " +
                      std::to_string(kMirrorDefinitionBytesMax >> 10) +
                      " KiB: use patterns, and only the certificates that the source needs");
  }
  if (definition.source_cluster_id().size() <= kWordBytesMax) return {};
  return Refuse(ErrorCode::kInvalidRequest, "the source's cluster id has more than " +
                                                std::to_string(kWordBytesMax) + " bytes");
}

Answer<void> CheckNewMirror(const Image& tip, const std::string& name, const std::string& source) {
  if (!metadata::ValidateTopicName(name)) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "\"" + Excerpt(name, metadata::kTopicNameMax) +
                      "\" cannot name a mirror; use 1 to 249 of a-z, A-Z, 0-9, '.', '_' and '-'");
  }
  if (tip.mirrors.Contains(name)) {
    return Refuse(ErrorCode::kDuplicateResource,
                  "mirror " + name + " already exists; choose another name, or delete it first");
  }
  if (source == tip.cluster_id.ToString()) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "the source is this cluster itself; give the address of another one");
  }
  if (tip.mirrors.size() < kClusterMirrorsMax) return {};
  return Refuse(ErrorCode::kPolicyViolation, "a cluster can have at most " +
                                                 std::to_string(kClusterMirrorsMax) +
                                                 " mirrors; delete one first");
}

Answer<void> CreateMirror(MirrorDraft& draft, const std::string& name,
                          const MirrorRequest::Definition& definition) {
  const std::string& source = definition.source_cluster_id();
  RETURN_IF_ERROR(CheckNewMirror(draft.image(), name, source));
  RETURN_IF_ERROR(CheckDefinition(definition));
  draft.SetMirror({.name = name,
                   .created_in = metadata::NextIndex(draft.image()),
                   .created_at = draft.now(),
                   .spec = definition.spec(),
                   .secrets = definition.secret(),
                   .source_cluster_id = source});
  return {};
}

Answer<void> UpdateMirror(MirrorDraft& draft, const MirrorRequest::Definition& definition) {
  RETURN_IF_ERROR(CheckDefinition(definition));
  Mirror mirror = draft.mirror();
  mirror.spec = definition.spec();
  mirror.secrets = definition.secret();
  draft.SetMirror(mirror);
  return {};
}

Answer<void> SetMirrorPaused(MirrorDraft& draft, bool is_paused) {
  Mirror mirror = draft.mirror();
  mirror.is_paused = is_paused;
  draft.SetMirror(mirror);
  return {};
}

// Its topics would become writable with the source's producers and open transactions.
Answer<void> RemoveMirror(MirrorDraft& draft) {
  const std::string name = draft.mirror().name;
  for (const auto& [id, topic] : draft.image().mirrored_topics) {
    if (topic.mirror != name || !topic.is_read_only()) continue;
    return Refuse(ErrorCode::kPolicyViolation,
                  "topic " + draft.image().topics.Find(id)->name + " of mirror " + name +
                      " is not promoted yet; first run weir mirror promote " + name +
                      " or weir mirror failover " + name +
                      ", or pause the mirror and delete its topics");
  }
  // No manifest has these topics, so weir apply must still be able to tell them.
  const Image tip = draft.image();
  for (const auto& [id, topic] : tip.mirrored_topics) {
    const metadata::ConfigKey key{metadata::ConfigScope::kTopic, id.ToString(),
                                  std::string(mirror::kFormerMirrorKey)};
    if (topic.mirror != name || tip.configs.Contains(key)) continue;
    const Answer<void> marked = draft.AddStep([&](Draft& step) {
      step.Add(metadata::ToRecord(key, &name));
      return Answer<void>();
    });
    if (!marked) return marked;
  }
  return draft.AddStep([&](Draft& step) {
    step.Add(metadata::ToRemoveMirrorRecord(name));
    return Answer<void>();
  });
}

Answer<void> AddMirrorChange(MirrorDraft& draft, const MirrorRequest& request, uint64_t seed) {
  if (request.has_create()) return CreateMirror(draft, request.name(), request.create());
  const Mirror* mirror = draft.image().mirrors.Find(request.name());
  if (mirror == nullptr || mirror->created_in != LogIndex(request.created_in())) {
    return Refuse(ErrorCode::kResourceNotFound,
                  "mirror " + Excerpt(request.name(), metadata::kTopicNameMax) + " does not exist");
  }
  switch (request.change_case()) {
    case MirrorRequest::kUpdate:
      return UpdateMirror(draft, request.update());
    case MirrorRequest::kSetPaused:
      return SetMirrorPaused(draft, request.set_paused());
    case MirrorRequest::kRemove:
      return request.remove() ? RemoveMirror(draft) : Answer<void>();
    case MirrorRequest::kSyncTopics:
      SyncTopics(draft, request.sync_topics(), seed);
      return {};
    case MirrorRequest::kHoldTopics:
      return HoldTopics(draft, request.hold_topics(), seed);
    case MirrorRequest::kTruncate:
      return TruncateHeld(draft, request.truncate());
    case MirrorRequest::kSyncAcls:
      return SyncAcls(draft, request.sync_acls());
    case MirrorRequest::kSyncQuotas:
      return SyncQuotas(draft, request.sync_quotas());
    case MirrorRequest::kAdopt:
      return Adopt(draft, request.adopt());
    case MirrorRequest::kSetPhase:
      return SetPhase(draft, request.set_phase());
    case MirrorRequest::kFinishPromotion:
      return FinishPromotion(draft, request.finish_promotion());
    case MirrorRequest::kFindings:
      return RecordFindings(draft, request.findings());
    case MirrorRequest::kCaughtUp:
      return RecordCaughtUp(draft, request.caught_up());
    case MirrorRequest::kCreate:
    case MirrorRequest::CHANGE_NOT_SET:
      break;
  }
  return {};
}

}  // namespace

Answer<TopicId> MirroredTopicIdIn(const std::string& bytes) {
  if (const auto id = TopicId::FromBytes(bytes)) return *id;
  return Refuse(ErrorCode::kInvalidRequest, "a topic id must have 16 bytes");
}

Decision Decide(const Image& tip, const ChangeMirror& command, Now now) {
  const MirrorRequest& request = command.request;
  MirrorDraft draft(tip, request.name(), now.wall);
  const Answer<void> added = AddMirrorChange(draft, request, command.seed);
  if (!added) return {std::nullopt, std::unexpected(added.error())};
  if (request.has_sync_topics() || request.has_sync_acls() || request.has_sync_quotas())
    return std::move(draft).FinishSync();
  return std::move(draft).Finish();
}

}  // namespace weir::decide
