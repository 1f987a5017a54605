// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/consumer_group_describe.h"

#include <memory>

#include "storage/kafka/requests/groups/member_requests.h"

namespace weir::kafka {
namespace {

ConsumerGroupDescribeResponse::Member ConsumerOf(const metadata::Image& image,
                                                 const group::Description::Member& member) {
  using Response = ConsumerGroupDescribeResponse;
  const group::Subscription& its = member.subscription;
  Response::Member out{.member_id = member.id,
                       .instance_id = its.instance,
                       .member_epoch = member.epoch,
                       .client_id = its.client.id,
                       .client_host = its.client.host,
                       .subscribed_topic_names = {its.topics.begin(), its.topics.end()},
                       .subscribed_topic_regex = its.regex,
                       .assignment = NamedAssignment<Response>(image, member.assigned),
                       .target_assignment = NamedAssignment<Response>(image, member.target),
                       .member_type = static_cast<int8_t>(its.is_classic() ? 0 : 1)};
  if (!its.rack.empty()) out.rack_id = its.rack;
  return out;
}

}  // namespace

void ConsumerGroupDescribeApi::Serve(Broker& broker,
                                     std::shared_ptr<Call<ConsumerGroupDescribeApi>> call) {
  DescribeGroupsOfType(broker, call, group::GroupType::kConsumer, ConsumerOf);
}

}  // namespace weir::kafka
