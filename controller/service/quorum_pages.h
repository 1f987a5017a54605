// SPDX-License-Identifier: Apache-2.0
// The quorum's log and its snapshot a page at a time, as controller/inspect prints them. However
// many ask, one page is read and printed at once, beside the strand, and one snapshot is held: so
// that who looks on costs those at work little time, and a bounded amount of memory. One strand;
// lives as long as the process.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <utility>

#include "common/edge/methods.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "controller/inspect/listing.h"
#include "controller/quorum/quorum.h"
#include "proto/admin/admin.pb.h"

namespace weir::service {

class QuorumPages {
 public:
  explicit QuorumPages(host::Host host)
      : host_(host), unused_(host.strand, [this] { held_.reset(); }) {}

  // `quorum` knows all that was committed when it was asked, and outlives the answer.
  template <class Request, class Response>
  void Give(quorum::Quorum& quorum, Request request, edge::Respond<Response> respond) {
    line_.push_back(Answered(quorum, std::move(request), std::move(respond)));
    if (!std::exchange(is_serving_, true)) host::Spawn(ServeLine());
  }

 private:
  using HeldSnapshot = std::shared_ptr<const inspect::IndexedSnapshot>;

  template <class Request, class Response>
  host::Task<void> Answered(quorum::Quorum& quorum, Request request,
                            edge::Respond<Response> respond) {
    edge::RespondWith(respond, co_await Print(quorum, std::move(request)));
  }
  host::Task<void> ServeLine();

  host::Task<Answer<admin::v1::InspectLogResponse>> Print(quorum::Quorum& quorum,
                                                          admin::v1::InspectLogRequest request);
  host::Task<Answer<admin::v1::InspectSnapshotResponse>> Print(
      quorum::Quorum& quorum, admin::v1::InspectSnapshotRequest request);
  // The snapshot that ends with `wanted`, or the newest; from then on it is held for a while.
  host::Task<Answer<HeldSnapshot>> Hold(quorum::Quorum& quorum, std::optional<LogIndex> wanted);

  host::Host host_;
  // Who waits; each begins when the one before has its answer.
  std::deque<host::Task<void>> line_;
  bool is_serving_ = false;
  HeldSnapshot held_;
  host::DeadlineTimer unused_;
};

}  // namespace weir::service
