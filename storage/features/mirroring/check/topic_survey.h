// SPDX-License-Identifier: Apache-2.0
// Reads the offsets, settings and sizes of a source's topics, and samples of their records. On the
// client's strand.
#pragma once

#include "storage/features/mirroring/check/core/survey.h"
#include "storage/features/mirroring/compare/source_log.h"

namespace weir::mirror {

// Fills in the topics that `survey` has, and its sample's rate. It borrows `survey`.
host::Task<void> SurveyTopics(SourceCluster source, SourceSurvey* survey);

}  // namespace weir::mirror
