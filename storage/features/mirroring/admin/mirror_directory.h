// SPDX-License-Identifier: Apache-2.0
// What the methods of weir.admin.v1.Mirrors share: finding a mirror, changing it at the controller,
// and a link to a source for one call. It is a value on the shard's strand, and its tasks borrow
// it.
#pragma once

#include <google/protobuf/message.h>

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "common/consent/plan.h"
#include "common/host/task.h"
#include "proto/node/mirror_changes.pb.h"
#include "storage/features/mirroring/admin/core/definition.h"
#include "storage/features/mirroring/admin/core/description.h"
#include "storage/features/mirroring/link/link.h"
#include "storage/kafka/client/client.h"
#include "storage/shard/shard_core.h"

namespace weir::mirror {

template <class Response>
using AdminCall = host::Task<Answer<Response>>;

// The part after "mirrors/".
Answer<std::string> MirrorNameIn(const std::string& name);
Answer<Definition> StoredDefinition(const metadata::Mirror& mirror);
// Without a change yet.
node::v1::ChangeMirrorRequest ChangeOf(const metadata::Mirror& mirror);

// A source's error as the admin API returns it. With its own code, a client would take it for an
// error of this cluster, and log in again or try another node.
Refusal AsSourceError(const Refusal& refusal);

class MirrorDirectory {
 public:
  // `core` outlives it.
  explicit MirrorDirectory(const storage::ShardCore& core);

  const storage::ShardCore& core() const { return *core_; }
  const metadata::Image& image() const { return core_->image(); }

  // Waits until the image has all that the active controller has.
  AdminCall<void> CatchUp() const;
  Answer<metadata::Mirror> Find(const std::string& name) const;
  AdminCall<metadata::Mirror> FindLatest(std::string name) const;
  // Asks the leaders and the node that runs the rounds. It always waits.
  host::Task<MirrorObservation> Observe(metadata::Mirror mirror) const;

  // Whether the controller has carried out a request with this id.
  bool IsRepeated(const std::string& request_id) const;
  // As Plan::Settle, except that a repeated request needs no new consent.
  Answer<admin::v1::Effect> Settle(const consent::Plan& plan, const std::string& request_id) const {
    return !plan.is_preview() && IsRepeated(request_id) ? admin::v1::Effect() : plan.Settle();
  }
  // Returns when the image has the change.
  AdminCall<LogIndex> Change(node::v1::ChangeMirrorRequest change) const;
  // The same on behalf of a client's request, whose id and validate_only it takes.
  template <class Request>
  AdminCall<LogIndex> Submit(const Request& request, node::v1::ChangeMirrorRequest change) const {
    change.set_request_id(request.request_id());
    change.set_request_fingerprint(FingerprintOf(request));
    change.set_validate_only(request.validate_only());
    return Change(std::move(change));
  }

  // Runs `use` with a link of its own, which is closed when `use` ends or `time_max` is over.
  // Only a few such calls run at once. Without a `cluster_id`, any cluster is accepted.
  template <class T>
  AdminCall<T> WithSource(Definition definition, std::string cluster_id, Duration time_max,
                          std::function<AdminCall<T>(Link)> use) const {
    const auto visit = BeginVisit(definition, std::move(cluster_id), time_max);
    if (!visit) co_return std::unexpected(visit.error());
    Answer<T> result = co_await use((*visit)->link);
    (*visit)->link.client.Close();
    if (!result && (*visit)->is_overdue) co_return std::unexpected(Overdue(time_max));
    co_return result;
  }

  // The source's metadata. This cluster itself is refused.
  AdminCall<kafka::client::MetadataPtr> LogIn(kafka::client::Client client) const;

 private:
  struct Visit {
    std::shared_ptr<const void> slot;
    Link link;
    bool is_overdue = false;
  };

  static uint32_t FingerprintOf(const google::protobuf::Message& request);
  static Refusal Overdue(Duration time_max);
  Answer<std::shared_ptr<Visit>> BeginVisit(const Definition& definition, std::string cluster_id,
                                            Duration time_max) const;

  const storage::ShardCore* core_;
  storage::ConcurrencyLimit visits_;
};

}  // namespace weir::mirror
