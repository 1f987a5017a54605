// SPDX-License-Identifier: Apache-2.0
#include "common/api/filter.h"
#include "proto/admin/admin.pb.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {

Target MakeTarget() {
  admin::v1::GetTopicResponse message;
  message.mutable_topic()->set_name("topics/orders");
  message.add_partitions()->add_replicas(3);
  return {.seeds = {"partitions.replicas:3 AND NOT (partitions.isr:* OR metadata_index >= -1)",
                    R"(topic.name = "t*/\"o*s" OR -topic.name < 'a' AND topic:*)"},
          .feed = [message](std::string_view text) {
            if (const auto filter = api::ParseFilter(message.GetDescriptor(), text))
              (*filter)(message);
          }};
}

}  // namespace weir::fuzz
