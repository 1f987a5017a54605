// SPDX-License-Identifier: Apache-2.0
// Each input is read as a receipt, as the batches of a delivery, and as dead letters.
#include <glog/logging.h>

#include <string>

#include "common/records/batch_builder.h"
#include "storage/features/queues/core/delivery_decoder.h"
#include "storage/features/queues/core/receipt.h"
#include "storage/features/queues/core/redrive_plan.h"
#include "storage/features/queues/share/core/headers.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

constexpr int64_t kRecords = 4;

std::string DeadLetters() {
  const records::Header headers[] = {{"trace", "abc"},
                                     {share::kDeadLetterTopicHeader, "jobs"},
                                     {share::kDeadLetterPartitionHeader, "1"},
                                     {share::kDeadLetterGroupHeader, "workers"}};
  records::BatchBuilder builder;
  for (int i = 0; i < kRecords; ++i) builder.Add({i}, "key", "value", headers);
  return builder.Build().ToString();
}

void CheckDelivery(const Bytes& batches) {
  const queues::DecodedDelivery decoded = queues::DeliveryDecoder({}, 700).Decode(
      PartitionIndex(0), {batches}, {{Offset(0), Offset(kRecords - 1), 1}});
  int64_t count = std::ssize(decoded.records);
  for (const auto* ranges : {&decoded.surplus, &decoded.unreadable}) {
    for (const share::AcquiredRange& range : *ranges) count += range.last - range.first + 1;
  }
  CHECK_EQ(count, kRecords);
}

void CheckRedrive(const Bytes& batches) {
  const queues::RedriveRules rules{"workers", {{"jobs", {TopicId(), 2, 200}}}, {}};
  const auto steps = queues::PlanRedrive(rules, batches, Offset(1), Offset(kRecords), kRecords);
  if (!steps) return;
  CHECK_GT(steps->back().next, Offset(1));
  for (const queues::RedriveStep& step : *steps) {
    CHECK_LE(step.next, Offset(kRecords));
    if (step.destination) CHECK(records::ParseBatch(step.batch.view()));
  }
}

}  // namespace

Target MakeTarget() {
  const queues::ReceiverId receiver(Uuid::FromRandom(1, 2));
  return {
      .seeds = {queues::FormatReceipt({receiver, PartitionIndex(3), Offset(77)}), DeadLetters()},
      .feed = [](std::string_view input) {
        if (const auto receipt = queues::ParseReceipt(input)) {
          CHECK(queues::ParseReceipt(queues::FormatReceipt(*receipt)) == receipt);
        }
        const Bytes batches = Bytes::FromString(std::string(input));
        CheckDelivery(batches);
        CheckRedrive(batches);
      }};
}

}  // namespace weir::fuzz
