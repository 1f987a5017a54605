// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/route_records.h"
#include "controller/features/routes/core/decisions.h"

namespace weir::decide {

// An index of the old cluster could identify another route here.
Answer<void> RestoreRoute(Restoration& entry, metadata::v1::Record record) {
  if (entry.record_count() > 1) return RefuseRecord("a route needs a request of its own");
  if (entry.image().routes.Contains(record.route().name())) return {};
  // New records will take the offsets that the restore leaves out.
  record.mutable_route()->clear_skips();
  record.mutable_route()->set_created_in(metadata::NextIndex(entry.image()).value());
  return entry.Add(record);
}

}  // namespace weir::decide
