// SPDX-License-Identifier: Apache-2.0
// Where the members of one consumer group are to come to: its epoch, and a target for each. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/coordinator/group/assignors.h"
#include "storage/coordinator/group/commands.h"

namespace weir::coordinator::group {

class Targets {
 public:
  explicit Targets(std::string group) : group_(std::move(group)) {}

  // A member has come or gone, or wants something else.
  void Outdate() { is_outdated_ = true; }
  // Writes the next epoch where members or topics have changed, and the targets for it.
  void Refresh(Turn& turn);

  // By whose ACLs the member's regular expression is resolved.
  void Identify(const MemberId& member, const Requester& requester);
  void Forget(const MemberId& member) { requesters_.erase(member); }

  // Of those that exist, whatever the ACLs say.
  std::set<TopicId> TopicsOf(const metadata::Image& image, const Subscription& subscription);
  // The one that most ask for.
  static std::string AssignorOf(const Consumers& consumers);

 private:
  // What only the member's regular expression matches, and the member may not describe.
  std::set<TopicId> HiddenFrom(Turn& turn, const MemberId& member, const Subscription& subscription,
                               const std::set<TopicId>& targeted);
  const std::set<TopicId>& Matching(const metadata::Image& image, const std::string& regex);
  void Assign(Turn& turn, const Layout& layout, std::vector<Subscriber> subscribers);

  std::string group_;
  bool is_outdated_ = false;
  // Of the image whose topics were looked at last.
  LogIndex seen_{-1};
  // A large group is not assigned anew for each member of a crowd that joins.
  Instant rests_until_;
  PersistentMap<std::string, TopicId> matched_in_;
  std::map<std::string, std::set<TopicId>> matches_;
  std::map<MemberId, Requester> requesters_;
};

}  // namespace weir::coordinator::group
