// SPDX-License-Identifier: Apache-2.0
// Shows the groups, queues and routes of a restore's preview.
#pragma once

#include "cli/command/commands.h"
#include "proto/admin/restore.pb.h"

namespace weir::cli {

using RestoredReaders = google::protobuf::RepeatedPtrField<admin::v1::RestoredReader>;

Json ReadersAsJson(const RestoredReaders& readers);
// One section for those that have records to process, and one for those with an empty topic.
void PrintRestoredReaders(const Common& common, const RestoredReaders& readers);

}  // namespace weir::cli
