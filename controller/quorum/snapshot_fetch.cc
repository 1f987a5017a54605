// SPDX-License-Identifier: Apache-2.0
#include "controller/quorum/snapshot_fetch.h"

#include <glog/logging.h>

#include <limits>
#include <utility>

#include "common/codec/crc32c.h"
#include "common/codec/payload.h"
#include "proto/raft/raft.pb.h"

namespace weir::quorum {
namespace {

using weir::raft::v1::ReadSnapshotResponse;

constexpr Duration kPatience = std::chrono::seconds(5);
// What Protobuf can read.
constexpr int64_t kStateBytesMax = std::numeric_limits<int32_t>::max();

}  // namespace

SnapshotFetch::SnapshotFetch(host::Host host, ClusterId cluster,
                             Callback<void(StoredSnapshot)> done)
    : host_(host), cluster_(cluster), done_(std::move(done)) {}

void SnapshotFetch::Offered(const raft::LogPosition& last, const host::Endpoint& from) {
  if (asking_ || !done_) return;
  // Two controllers may have the same one: whether it is, the next piece tells.
  bool goes_on = whole_ && (from == from_ || last == last_);
  if (!goes_on) {
    LOG(INFO) << "fetching the snapshot up to " << last << " from " << from;
    Forget();
    last_ = last;
  }
  from_ = from;
  Ask();
}

void SnapshotFetch::Ask() {
  asking_ = true;
  weir::raft::v1::ReadSnapshotRequest request;
  request.set_cluster_id(cluster_.ToBytes());
  request.set_last_index(last_.index.value());
  request.set_last_term(last_.term.value());
  request.set_offset(static_cast<int64_t>(state_.size()));
  host_.network.Call(from_, raft::v1::Peers::kReadSnapshot,
                     {Bytes::FromString(request.SerializeAsString())}, kPatience,
                     lifetime_.Bind([this](host::CallStatus status, Bytes answer) {
                       Answered(std::move(status), answer);
                     }));
}

void SnapshotFetch::Answered(host::CallStatus status, const Bytes& answer) {
  asking_ = false;
  if (status.code == host::StatusCode::kNotFound) return GiveUp(status.message);
  ReadSnapshotResponse response;
  auto piece = status.ok()
                   ? codec::SplitPayload(answer, ReadSnapshotResponse::kPieceFieldNumber, &response)
                   : std::nullopt;
  if (!piece) {
    LOG(WARNING) << "the snapshot up to " << last_ << " stops at byte " << state_.size()
                 << ", and goes on from there: " << status;
    return;
  }
  Take({response.size(), response.crc32c()}, piece->view());
}

void SnapshotFetch::Take(const Whole& whole, std::string_view piece) {
  if (whole_ && whole != *whole_) return GiveUp("its first part is of another one");
  whole_ = whole;
  state_ += piece;
  crc32c_ = codec::Crc32c(piece, crc32c_);
  auto size = static_cast<int64_t>(state_.size());
  if (size < whole.size && whole.size <= kStateBytesMax && !piece.empty()) return Ask();
  if (size != whole.size || crc32c_ != whole.crc32c) return GiveUp("its bytes were spoiled");
  std::exchange(done_, {})(StoredSnapshot{last_, Bytes::FromString(std::move(state_))});
}

// It begins anew with the next offer.
void SnapshotFetch::GiveUp(const std::string& why) {
  LOG(WARNING) << "the snapshot up to " << last_ << " from " << from_ << " is given up at byte "
               << state_.size() << ": " << why;
  Forget();
}

void SnapshotFetch::Forget() {
  whole_.reset();
  state_.clear();
  crc32c_ = 0;
}

}  // namespace weir::quorum
