// SPDX-License-Identifier: Apache-2.0
// The findings that come from the storage nodes' health reports. A report may be some seconds old,
// so each entry is checked against the current metadata. Pure.
#pragma once

#include "controller/service/findings.h"

namespace weir::service {

// "hanging_transaction" and "last_stable_offset_stuck".
void FindStuckStableOffsets(const HealthFacts& facts, Findings& findings);
// "handover_slow".
void FindSlowHandovers(const HealthFacts& facts, Findings& findings);
// "damaged_replica".
void FindDamagedReplicas(const HealthFacts& facts, Findings& findings);
// "records_may_be_lost", from the metadata.
void FindUnacceptedLosses(const HealthFacts& facts, Findings& findings);
// "leader_lacks_records".
void FindSuspectedLosses(const HealthFacts& facts, Findings& findings);
// "compaction_failing".
void FindFailedCompactions(const HealthFacts& facts, Findings& findings);
// "missing_topic".
void FindMissingTopics(const HealthFacts& facts, Findings& findings);
// "outdated_client".
void FindOutdatedClients(const HealthFacts& facts, Findings& findings);
// "open_files_low".
void FindDescriptorShortages(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
