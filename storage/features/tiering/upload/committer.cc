// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/committer.h"

#include <chrono>
#include <cstddef>
#include <utility>

#include "common/metadata/remote_log_records.h"
#include "proto/node/remote_logs.pb.h"

namespace weir::tier {
namespace {

constexpr size_t kCommitsPerRequest = 1000;
// Each request becomes an entry of the metadata log, which every shard of every node applies.
constexpr Duration kRequestInterval = std::chrono::milliseconds(50);

Result<void> OutcomeOf(const node::v1::CommitRemoteLogsResponse::Result& result) {
  if (result.error_code() == 0) return {};
  return Fail(Error::Kind::kInvalid, "the controller refused the commit: " + result.message());
}

}  // namespace

Committer::Committer(host::Host host, NodeId self, CallController call)
    : clock_(host.clock),
      self_(self),
      call_(std::move(call)),
      timer_(host.strand, [this] { Send(); }) {}

void Committer::Commit(const PartitionId& id, LeaderEpoch epoch, metadata::RemoteLog log,
                       Callback<void(Result<void>)> done) {
  queued_.push_back({id, epoch, std::move(log), std::move(done)});
  SendSoon();
}

void Committer::SendSoon() {
  if (in_flight_.empty() && !queued_.empty()) timer_.Set(next_send_);
}

void Committer::Send() {
  node::v1::CommitRemoteLogsRequest request;
  request.set_node_id(self_.value());
  for (; !queued_.empty() && in_flight_.size() < kCommitsPerRequest; queued_.pop_front()) {
    Queued& queued = queued_.front();
    node::v1::CommitRemoteLogsRequest::Commit& commit = *request.add_commits();
    commit.set_leader_epoch(queued.epoch.value());
    *commit.mutable_log() = metadata::ToRecord(queued.id, queued.log).remote_log();
    in_flight_.push_back(std::move(queued.done));
  }
  next_send_ = clock_.Now() + kRequestInterval;
  call_(node::v1::RemoteLogs::kCommit, Bytes::FromString(request.SerializeAsString()),
        lifetime_.Bind([this](const host::CallStatus& status, const Pieces& response) {
          Answered(status, response);
        }));
}

void Committer::Answered(const host::CallStatus& status, const Pieces& response) {
  auto callbacks = std::exchange(in_flight_, {});
  SendSoon();
  node::v1::CommitRemoteLogsResponse answer;
  const bool is_answered = status.ok() && answer.ParseFromString(Join(response).ToString()) &&
                           std::cmp_equal(answer.results_size(), callbacks.size());
  const Result<void> unknown =
      Fail(Error::Kind::kUnavailable,
           "committing at the controller: " +
               (status.ok() ? std::string("its response is invalid") : status.message));
  for (size_t i = 0; i < callbacks.size(); ++i) {
    callbacks[i](is_answered ? OutcomeOf(answer.results(static_cast<int>(i))) : unknown);
  }
}

}  // namespace weir::tier
