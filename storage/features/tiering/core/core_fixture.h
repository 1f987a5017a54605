// SPDX-License-Identifier: Apache-2.0
// Batches for the tests and the fuzz target of this folder.
#pragma once

#include <cstdint>
#include <string>

#include "common/records/batch.h"
#include "common/records/batch_builder.h"

namespace weir::tier {

inline constexpr ProducerId kTestProducer{7};

// Two records of kTestProducer, whose sequences are their offsets.
inline Bytes BatchAt(int32_t offset, int64_t timestamp = 1000, int32_t epoch = 0) {
  records::BatchBuilder builder;
  builder.Add({timestamp}, "a", "first");
  builder.Add({timestamp}, "b", "second");
  builder.SetProducer(kTestProducer, ProducerEpoch(0), offset);
  std::string batch = builder.Build().ToString();
  records::Stamp(batch.data(), Offset(offset), LeaderEpoch(epoch));
  return Bytes::FromString(std::move(batch));
}

}  // namespace weir::tier
