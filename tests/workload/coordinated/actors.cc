// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/coordinated/actors.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

namespace weir::workload {
namespace {

using checker::Commits;
using checker::Tenure;
using checker::Transactions;
using coordinated::Fetched;
using coordinated::Member;
using coordinated::Standing;
using coordinated::Topic;
using coordinated::Transactor;
using host::Task;
using std::chrono::milliseconds;

constexpr Duration kTransactionTimeout = milliseconds(1500);
constexpr int kStallMaxMs = 2500;
constexpr int kPauseMaxMs = 250;
constexpr int kKeys = 40;
// A backlog must not become one batch that is larger than a segment.
constexpr std::ptrdiff_t kBatchRecordsMax = 50;

PartitionIndex DrawPartition(Witness& agent, const Topic& topic) {
  return PartitionIndex(agent.Draw(0, topic.partitions - 1));
}

// A transactor for one topic, whose transactions the checkers overhear.
class Scribe {
 public:
  // For each record what it is a copy of; empty for one that is new.
  using Originals = std::vector<Transactions::Value>;

  Scribe(Stage& stage, Witness& agent, std::string id, Topic topic)
      : stage_(stage),
        agent_(agent),
        topic_(std::move(topic)),
        transactor_(agent, std::move(id), kTransactionTimeout) {}

  Task<void> Begin() {
    if (!transactor_.is_ready()) co_await Init();
    number_ = stage_.transactions.Begin(transactor_.id(), initialised_);
    offsets_.clear();
  }

  // One batch, to any partition.
  Task<bool> Write(Originals originals) {
    const checker::Place place{topic_.name, DrawPartition(agent_, topic_)};
    std::vector<coordinated::Keyed> batch;
    for (const Transactions::Value& original : originals) {
      const std::string key = "key-" + std::to_string(agent_.Draw(1, kKeys));
      batch.push_back({key, stage_.transactions.Sent(number_, key, original)});
    }
    const auto first = co_await transactor_.Produce(topic_, place.partition, batch);
    if (!first) co_return false;
    for (int index = 0; const auto& [key, value] : batch) {
      stage_.transactions.Acknowledged(value, place, *first + index++);
    }
    co_return true;
  }

  Task<bool> CommitOffset(const Member& member, Tenure tenure, Offset offset) {
    const Instant sent = agent_.now();
    offsets_.push_back(stage_.commits.Sent(tenure.place, offset, sent));
    stage_.transactions.SentOffset(number_, offsets_.back());
    const coordinated::Bookmark bookmark{tenure.place.partition, offset, offsets_.back()};
    if (!co_await transactor_.CommitOffset(member, bookmark)) co_return false;
    stage_.owners.Confirmed(tenure, sent);
    co_return true;
  }

  // False leaves it open: an attempt before the refusal may have committed.
  Task<bool> Commit() {
    stage_.transactions.Committing(number_);
    if (!co_await transactor_.Commit()) co_return false;
    stage_.transactions.Committed(number_);
    for (const Commits::Label& label : offsets_) stage_.commits.Acknowledged(label, agent_.now());
    co_return true;
  }

  Task<void> Abort() {
    for (const Commits::Label& label : offsets_) stage_.commits.Voided(label);
    co_await transactor_.Abort();
  }

  // The batch that KIP-890 is about: it arrives when its transaction is over.
  Task<void> AbortAndWriteLate() {
    Scribe late = *this;
    co_await Abort();
    co_await agent_.Sleep(milliseconds(agent_.Draw(0, 20)));
    co_await late.Write(Originals(1));
    co_await Init();
  }

 private:
  Task<void> Init() {
    const Instant sent = agent_.now();
    co_await transactor_.Init();
    stage_.transactions.Fenced(transactor_.id(), sent);
    initialised_ = agent_.now();
  }

  Stage& stage_;
  Witness& agent_;
  const Topic topic_;
  Transactor transactor_;
  Instant initialised_;
  Transactions::Number number_;
  std::vector<Commits::Label> offsets_;
};

class Writer final : public Actor {
 public:
  Writer(Stage& stage, std::string id, Topic topic)
      : Actor(stage), scribe_(stage, agent_, std::move(id), std::move(topic)) {}

 private:
  Task<void> Step() override {
    co_await scribe_.Begin();
    if (!co_await WriteSome() || MisbehavesOneIn(6)) {
      co_await scribe_.Abort();
    } else if (MisbehavesOneIn(15)) {
      co_await scribe_.AbortAndWriteLate();
    } else {
      co_await scribe_.Commit();
    }
  }

  Task<bool> WriteSome() {
    for (int batches = agent_.Draw(1, 3); batches > 0; --batches) {
      const auto count = static_cast<size_t>(agent_.Draw(1, 4));
      if (!co_await scribe_.Write(Scribe::Originals(count))) co_return false;
      co_await agent_.Sleep(milliseconds(agent_.Draw(0, 100)));
    }
    co_await Stall();
    co_return true;
  }

  Scribe scribe_;
};

class Browser final : public Actor {
 public:
  Browser(Stage& stage, Topic topic) : Actor(stage), topic_(std::move(topic)) {}

 private:
  Task<void> Step() override {
    const PartitionIndex partition = DrawPartition(agent_, topic_);
    Offset& end = ends_[partition];
    const Offset from =
        agent_.OneIn(4) ? Offset(agent_.Draw(0, static_cast<int>(end.value()))) : end;
    const auto fetched = co_await agent_.Read(topic_, partition, from);
    if (fetched) end = std::max(end, fetched->next);
  }

  const Topic topic_;
  std::map<PartitionIndex, Offset> ends_;
};

// What members have in common: they poll, and work on what they own.
class Sharer : public Actor {
 protected:
  struct Share {
    Tenure tenure;
    // As which the member had it last.
    Standing standing;
    // None: the coordinator is to say.
    std::optional<Offset> position;
  };

  Sharer(Stage& stage, Membership membership)
      : Actor(stage),
        member_(Member::Make(agent_, std::move(membership.config))),
        may_repeat_generations_(membership.may_repeat_generations) {}

  // There is a share.
  virtual Task<void> Work() = 0;
  virtual void Lost(const Share&) {}

  Share& NextShare() { return std::next(shares_.begin(), ++turn_ % std::ssize(shares_))->second; }

  Task<void> Recall(Share& share) {
    const auto& [group, partition] = share.tenure.place;
    share.position = co_await agent_.Recall(group, member_->config().topic, partition);
  }

  // Moves its position past what is read.
  Task<std::optional<Fetched>> ReadOn(Share& share) {
    if (!share.position) co_await Recall(share);
    if (!share.position) co_return std::nullopt;
    const PartitionIndex partition = share.tenure.place.partition;
    auto fetched = co_await agent_.Read(member_->config().topic, partition, *share.position);
    if (fetched) share.position = fetched->next;
    co_return fetched;
  }

  const std::unique_ptr<Member> member_;
  std::map<PartitionIndex, Share> shares_;

 private:
  Task<void> Step() final {
    co_await member_->Poll();
    std::erase_if(shares_, [this](const auto& each) {
      if (member_->owned().contains(each.first)) return false;
      Lost(each.second);
      return true;
    });
    for (PartitionIndex partition : member_->owned()) Hold(partition);
    if (!shares_.empty()) co_await Work();
  }

  Task<void> Leave() final { return member_->Leave(); }

  void Hold(PartitionIndex partition) {
    const Standing& standing = member_->standing();
    const Tenure tenure{{member_->config().group, partition}, standing.member, agent_.now()};
    shares_.try_emplace(partition, Share{tenure}).first->second.standing = standing;
    if (may_repeat_generations_) return;
    const std::string owner = member_->config().instance.value_or(standing.member);
    stage_.owners.Assigned(tenure.place, standing.generation, owner);
  }

  const bool may_repeat_generations_;
  int turn_ = 0;
};

class Subscriber final : public Sharer {
 public:
  Subscriber(Stage& stage, Membership membership) : Sharer(stage, std::move(membership)) {}

 private:
  Task<void> Work() override {
    if (lost_ && lost_->standing.generation < member_->standing().generation) co_await CommitLate();
    Share& share = NextShare();
    if (!co_await ReadOn(share)) co_return;
    co_await Stall();
    if (!co_await Commit(share) || agent_.OneIn(4)) share.position.reset();
  }

  void Lost(const Share& share) override {
    if (share.position) lost_ = share;
  }

  // As a thread would that has not heard of the rebalance.
  Task<void> CommitLate() {
    const Share lost = *std::exchange(lost_, std::nullopt);
    if (!shares_.contains(lost.tenure.place.partition)) co_await Commit(lost);
  }

  Task<bool> Commit(const Share& share) {
    return agent_.Commit(*member_, share.standing, share.tenure, *share.position);
  }

  std::optional<Share> lost_;
};

class Copier final : public Sharer {
 public:
  Copier(Stage& stage, Membership membership, std::string id, Topic into)
      : Sharer(stage, std::move(membership)),
        scribe_(stage, agent_, std::move(id), std::move(into)) {}

 private:
  using Unwritten = std::map<PartitionIndex, Scribe::Originals>;

  Task<void> Work() override {
    co_await scribe_.Begin();
    const Unwritten unwritten = co_await ReadSome();
    if (unwritten.empty()) co_return;
    const bool has_committed = co_await Transact(unwritten);
    // At once, while the markers may be under way.
    for (const auto& [partition, originals] : unwritten) {
      if (!has_committed || agent_.OneIn(3)) co_await Recall(shares_.at(partition));
    }
  }

  Task<Unwritten> ReadSome() {
    Unwritten unwritten;
    for (int reads = agent_.Draw(1, 2); reads > 0; --reads) {
      Share& share = NextShare();
      const Fetched fetched = (co_await ReadOn(share)).value_or(Fetched());
      for (const auto& [offset, value] : fetched.values) {
        unwritten[share.tenure.place.partition].push_back(value);
      }
    }
    co_return unwritten;
  }

  Task<bool> Transact(const Unwritten& unwritten) {
    if (co_await Copy(unwritten) && !MisbehavesOneIn(8)) co_return co_await scribe_.Commit();
    co_await scribe_.Abort();
    co_return false;
  }

  Task<bool> Copy(const Unwritten& unwritten) {
    co_await Stall();
    for (const auto& [partition, originals] : unwritten) {
      const Share& share = shares_.at(partition);
      for (auto from = originals.begin(); from != originals.end();) {
        const auto to = from + std::min(kBatchRecordsMax, originals.end() - from);
        if (!co_await scribe_.Write(Scribe::Originals(from, to))) co_return false;
        from = to;
      }
      if (!co_await scribe_.CommitOffset(*member_, share.tenure, *share.position)) co_return false;
    }
    co_await Stall();
    co_return true;
  }

  Scribe scribe_;
};

}  // namespace

Task<std::optional<Fetched>> Witness::Read(Topic topic, PartitionIndex partition, Offset from) {
  auto fetched = co_await FetchCommitted(*this, topic, partition, from);
  if (!fetched) co_return std::nullopt;
  stage_.transactions.Read({topic.name, partition}, from, fetched->next, fetched->values);
  co_return fetched;
}

Task<std::optional<Offset>> Witness::Recall(std::string group, Topic topic,
                                            PartitionIndex partition) {
  const checker::Place place{group, partition};
  const Commits::Label newest = stage_.commits.Newest(place);
  const auto told = co_await FetchBookmark(*this, group, topic, partition);
  if (!told) co_return std::nullopt;
  stage_.commits.Told(place, told->offset, told->metadata, newest, now());
  stage_.transactions.ReadOffset(told->metadata);
  co_return std::max(told->offset, Offset(0));
}

Task<bool> Witness::Commit(Member& member, Standing as, Tenure tenure, Offset offset) {
  const Instant sent = now();
  const Commits::Label label = stage_.commits.Sent(tenure.place, offset, sent);
  const ErrorCode code = co_await member.Commit(as, {tenure.place.partition, offset, label});
  if (code == ErrorCode::kNone) {
    stage_.commits.Acknowledged(label, now());
    stage_.owners.Confirmed(tenure, sent);
  } else if (!coordinated::IsPassing(code)) {
    stage_.commits.Voided(label);
  }
  co_return code == ErrorCode::kNone;
}

Task<void> Actor::Run() {
  while (!is_dismissed_) {
    co_await Step();
    // Without a pause, a transaction meets the markers of the one before.
    if (!agent_.OneIn(4)) co_await agent_.Sleep(milliseconds(agent_.Draw(1, kPauseMaxMs)));
  }
  co_await Leave();
}

Task<void> Actor::Stall() {
  if (MisbehavesOneIn(60)) co_await agent_.Sleep(milliseconds(agent_.Draw(1, kStallMaxMs)));
}

std::unique_ptr<Actor> MakeWriter(Stage& stage, std::string id, Topic topic) {
  return std::make_unique<Writer>(stage, std::move(id), std::move(topic));
}

std::unique_ptr<Actor> MakeBrowser(Stage& stage, Topic topic) {
  return std::make_unique<Browser>(stage, std::move(topic));
}

std::unique_ptr<Actor> MakeSubscriber(Stage& stage, Membership membership) {
  return std::make_unique<Subscriber>(stage, std::move(membership));
}

std::unique_ptr<Actor> MakeCopier(Stage& stage, Membership membership, std::string id, Topic into) {
  return std::make_unique<Copier>(stage, std::move(membership), std::move(id), std::move(into));
}

}  // namespace weir::workload
