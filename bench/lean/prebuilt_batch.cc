// SPDX-License-Identifier: Apache-2.0
#include "bench/lean/prebuilt_batch.h"

#include <glog/logging.h>
#include <sys/mman.h>
#include <unistd.h>

#include <chrono>
#include <utility>

#include "common/records/batch.h"
#include "common/records/batch_builder.h"

namespace weir::bench {
namespace {

Bytes BuildBatch(Values values, size_t batch_bytes) {
  const auto since_epoch = std::chrono::system_clock::now().time_since_epoch();
  const WallTime now(std::chrono::duration_cast<std::chrono::milliseconds>(since_epoch).count());
  records::BatchBuilder builder;
  std::string_view value = values.Next();
  do {
    builder.Add(now, std::nullopt, value);
    value = values.Next();
  } while (builder.SizeWith(std::nullopt, value) <= batch_bytes);
  return builder.Build();
}

}  // namespace

PrebuiltBatch::PrebuiltBatch(Values values, size_t batch_bytes, codec::Compression compression) {
  const bool is_compressed = compression != codec::Compression::kNone;
  bytes_ = BuildBatch(std::move(values), batch_bytes);
  records::BatchHeader header = records::ParseHeader(bytes()).value();
  records_ = header.count;
  if (is_compressed) {
    header.attributes = static_cast<int16_t>(compression);
    bytes_ = records::AssembleBatch(
        header, codec::Compress(compression, bytes().substr(records::kHeaderBytes)));
  }
  file_ = memfd_create("batch", 0);
  PCHECK(file_ >= 0);
  PCHECK(write(file_, bytes_.data(), bytes_.size()) == static_cast<ssize_t>(bytes_.size()));
}

PrebuiltBatch::~PrebuiltBatch() { close(file_); }

}  // namespace weir::bench
