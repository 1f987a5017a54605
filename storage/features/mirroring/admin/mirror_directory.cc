// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/admin/mirror_directory.h"

#include <chrono>
#include <vector>

#include "common/codec/crc32c.h"
#include "common/host/sleep.h"
#include "common/metadata/topic_name.h"
#include "common/mirroring/sync_node.h"
#include "common/security/admin/redaction.h"
#include "common/text/utf8.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/internal_client/lookups.h"

namespace weir::mirror {
namespace {

// On one shard.
constexpr int kConcurrentVisitsMax = 4;

host::Task<bool> ObserveCopies(const storage::ShardCore* core, std::string mirror,
                               MirrorObservation* observed) {
  co_await host::Yield(core->host.strand);
  observed->copies = co_await ReadCopies(core, std::move(mirror), {});
  co_return true;
}

host::Task<bool> ObserveSync(const storage::ShardCore* core, metadata::Mirror mirror,
                             MirrorObservation* observed) {
  co_await host::Yield(core->host.strand);
  const NodeId sync_node = SyncNodeOf(core->image(), mirror);
  if (sync_node == kNoNode) co_return false;
  node::v1::ReadSyncRequest request;
  request.set_mirror(mirror.name);
  auto response = co_await core->peers->Ask(sync_node, node::v1::MirrorStatus::kReadSync, request,
                                            coordinator::Peers::kPollPatience);
  if (response) observed->sync = *std::move(response);
  co_return observed->sync.has_value();
}

}  // namespace

Answer<std::string> MirrorNameIn(const std::string& name) {
  if (name.starts_with(kMirrorCollection)) {
    std::string rest = name.substr(kMirrorCollection.size());
    if (metadata::ValidateTopicName(rest)) return rest;
  }
  return Refuse(ErrorCode::kInvalidRequest,
                "name must look like mirrors/old-cluster, with 1 to 249 of a-z, A-Z, 0-9, '.', '_' "
                "and '-' after the slash");
}

Answer<Definition> StoredDefinition(const metadata::Mirror& mirror) {
  Definition definition;
  if (definition.spec.ParseFromString(mirror.spec) &&
      definition.secrets.ParseFromString(mirror.secrets)) {
    return definition;
  }
  return Refuse(ErrorCode::kUnknownServerError,
                "the definition of mirror " + mirror.name + " cannot be decoded");
}

node::v1::ChangeMirrorRequest ChangeOf(const metadata::Mirror& mirror) {
  node::v1::ChangeMirrorRequest change;
  change.set_name(mirror.name);
  change.set_created_in(mirror.created_in.value());
  return change;
}

Refusal AsSourceError(const Refusal& refusal) {
  const std::string message = PrintableExcerpt(refusal.message);
  switch (SourceProblem(refusal).cause) {
    case Causes::CAUSE_ACCESS_DENIED:
      return {ErrorCode::kInvalidConfig, "the source refuses access: " + message};
    case Causes::CAUSE_OTHER_CLUSTER:
      return {ErrorCode::kInconsistentClusterId,
              "a mirror's source must stay the same cluster: " + message};
    default:
      return {ErrorCode::kOperationNotAttempted, "the source cannot be read: " + message};
  }
}

MirrorDirectory::MirrorDirectory(const storage::ShardCore& core)
    : core_(&core), visits_(kConcurrentVisitsMax) {}

AdminCall<void> MirrorDirectory::CatchUp() const {
  const auto response = co_await ChangeMirror(core_, {});
  if (!response) co_return std::unexpected(response.error());
  co_return Answer<void>();
}

Answer<metadata::Mirror> MirrorDirectory::Find(const std::string& name) const {
  const auto short_name = MirrorNameIn(name);
  if (!short_name) return std::unexpected(short_name.error());
  RETURN_IF_ERROR(storage::CheckHasMetadata(image()));
  if (const metadata::Mirror* mirror = image().mirrors.Find(*short_name)) return *mirror;
  return Refuse(ErrorCode::kResourceNotFound, "mirror " + *short_name + " does not exist");
}

AdminCall<metadata::Mirror> MirrorDirectory::FindLatest(std::string name) const {
  CO_RETURN_IF_ERROR(MirrorNameIn(name));
  const auto caught_up = co_await CatchUp();
  if (!caught_up) co_return std::unexpected(caught_up.error());
  co_return Find(name);
}

host::Task<MirrorObservation> MirrorDirectory::Observe(metadata::Mirror mirror) const {
  MirrorObservation observed;
  std::vector<host::Task<bool>> calls;
  calls.push_back(ObserveCopies(core_, mirror.name, &observed));
  calls.push_back(ObserveSync(core_, mirror, &observed));
  co_await host::All(std::move(calls));
  observed.at = core_->host.clock.WallNow();
  co_return observed;
}

bool MirrorDirectory::IsRepeated(const std::string& request_id) const {
  const auto id = RequestId::FromBytes(request_id);
  return id && image().requests.Find(*id) != nullptr;
}

AdminCall<LogIndex> MirrorDirectory::Change(node::v1::ChangeMirrorRequest change) const {
  // The node itself retries while controllers fail over.
  if (change.request_id().empty()) {
    change.set_request_id(RequestId(core_->host.random.NextUuid()).ToBytes());
  }
  const auto response = co_await ChangeMirror(core_, std::move(change));
  if (!response) co_return std::unexpected(response.error());
  co_return LogIndex(response->metadata_index());
}

AdminCall<kafka::client::MetadataPtr> MirrorDirectory::LogIn(kafka::client::Client client) const {
  auto source = co_await client.Metadata(std::nullopt);
  if (!source) co_return std::unexpected(AsSourceError(source.error()));
  const std::string& id = (*source)->cluster_id;
  if (id == image().cluster_id.ToString()) {
    co_return Refuse(ErrorCode::kInvalidConfig,
                     "the bootstrap servers are this cluster's own; give those of the cluster to "
                     "copy from, and run the command at the one to copy to");
  }
  if (id.empty() || id.size() > metadata::kTopicNameMax || !IsAscii(id) ||
      PrintableExcerpt(id) != id) {
    co_return Refuse(ErrorCode::kInvalidConfig,
                     "the source has no valid cluster id, so another cluster could take its place "
                     "unnoticed; a source must be Kafka 2.8 or later, or compatible with it");
  }
  co_return source;
}

// The metadata keeps fingerprints, so no secret goes into one.
uint32_t MirrorDirectory::FingerprintOf(const google::protobuf::Message& request) {
  const std::unique_ptr<google::protobuf::Message> redacted(request.New());
  redacted->CopyFrom(request);
  security::Redact(*redacted);
  return codec::Crc32c(redacted->SerializeAsString(), codec::Crc32c(request.GetTypeName()));
}

Refusal MirrorDirectory::Overdue(Duration time_max) {
  return {ErrorCode::kOperationNotAttempted,
          "the source has not responded within " +
              std::to_string(time_max / std::chrono::seconds(1)) +
              " seconds; check its addresses, the network to it, and whether it uses TLS"};
}

Answer<std::shared_ptr<MirrorDirectory::Visit>> MirrorDirectory::BeginVisit(
    const Definition& definition, std::string cluster_id, Duration time_max) const {
  auto slot = visits_.Acquire();
  if (!slot) {
    return Refuse(slot.error().code,
                  "the node is serving too many calls that read a source; try again in a moment");
  }
  const host::Host& host = core_->host;
  Link link = OpenLink(*core_, definition.spec, definition.secrets, std::move(cluster_id));
  auto visit = std::make_shared<Visit>(Visit{*std::move(slot), std::move(link)});
  // The client's own timeouts begin again with each byte, so a source could keep the slot for ever.
  host.strand.RunAt(host.clock.Now() + time_max, [weak = std::weak_ptr(visit)] {
    const auto running = weak.lock();
    if (!running) return;
    running->is_overdue = true;
    running->link.client.Close();
  });
  return visit;
}

}  // namespace weir::mirror
