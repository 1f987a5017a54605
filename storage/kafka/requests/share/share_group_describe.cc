// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/share_group_describe.h"

#include <memory>

#include "storage/kafka/requests/groups/member_requests.h"

namespace weir::kafka {
namespace {

ShareGroupDescribeResponse::Member ShareConsumerOf(const metadata::Image& image,
                                                   const group::Description::Member& member) {
  using Response = ShareGroupDescribeResponse;
  const group::Subscription& subscription = member.subscription;
  Response::Member out{
      .member_id = member.id,
      .member_epoch = member.epoch,
      .client_id = subscription.client.id,
      .client_host = subscription.client.host,
      .subscribed_topic_names = {subscription.topics.begin(), subscription.topics.end()},
      .assignment = NamedAssignment<Response>(image, member.assigned)};
  if (!subscription.rack.empty()) out.rack_id = subscription.rack;
  return out;
}

}  // namespace

void ShareGroupDescribeApi::Serve(Broker& broker,
                                  std::shared_ptr<Call<ShareGroupDescribeApi>> call) {
  DescribeGroupsOfType(broker, call, group::GroupType::kShare, ShareConsumerOf);
}

}  // namespace weir::kafka
