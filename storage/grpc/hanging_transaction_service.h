// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Transactions/AbortHangingTransactions: any node routes it, and partition leaders
// carry it out.
#pragma once

#include <vector>

#include "common/consent/plan.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/coordinator/stable_offset_monitor.h"
#include "storage/grpc/coordination_service.h"

namespace weir::grpc_edge {

// Asks the leader of the partition, or all active nodes where the request names none.
host::Task<Answer<admin::v1::AbortHangingTransactionsResponse>> RouteAbortHanging(
    coordinator::Peers* peers, admin::v1::AbortHangingTransactionsRequest request);

// Finds those that `request` would abort, and adds them to `plan` without naming their topics.
host::Task<Answer<admin::v1::AbortHangingTransactionsResponse>> PlanAbortHanging(
    coordinator::Peers* peers, admin::v1::AbortHangingTransactionsRequest request,
    consent::Plan* plan);

// The method, for clients.
host::Task<Answer<admin::v1::AbortHangingTransactionsResponse>> AbortHangingWithConsent(
    coordinator::Peers* peers, admin::v1::AbortHangingTransactionsRequest request);

struct ShardMonitor {
  host::Strand* strand = nullptr;
  coordinator::StableOffsetMonitor* monitor = nullptr;
};

// At the internal port, for what this node leads. `shards` are all of the node's.
host::Methods HangingTransactionMethods(Coordination with, std::vector<ShardMonitor> shards);

}  // namespace weir::grpc_edge
