// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/records/fetch_sessions.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <list>
#include <numeric>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "storage/kafka/requests/records/session_epoch.h"

namespace weir::kafka {
namespace {

using Read = FetchResponse::Partition;
using Wanted = FetchSessions::Wanted;

// A request of one of these epochs says everything: it opens a session, or has none.
constexpr int32_t kOpens = 0;
constexpr int32_t kHasNone = -1;
// From this version on topics are named by their ids.
constexpr int kByTopicId = 13;
// Who was not used for so long makes room for others; who is younger keeps its place.
constexpr Duration kIdleMost = std::chrono::minutes(2);
// What a session takes for each partition and its watch, beside its topic's name.
constexpr size_t kPartitionBytes = 384;
// Waking a partition costs about as much as inspecting it in so many requests.
constexpr int kEmptyRoundsUntilIdle = 16;
// Each addition inspects the round's partitions again. After so many, all are added.
constexpr int kAdditionsMax = 4;

// visit(const Wanted&) for each partition of the request.
template <class Visit>
void ForEachWanted(const FetchRequest& request, Visit visit) {
  for (const FetchRequest::Topic& topic : request.topics) {
    for (const FetchRequest::Partition& partition : topic.partitions) {
      visit(Wanted{Bytes(nullptr, topic.topic), topic.topic_id, partition});
    }
  }
}

// As in Kafka, a partition that is named twice is read once: at its first position in the request,
// and with the values of its last.
std::vector<Wanted> DistinctWanted(const FetchRequest& request) {
  std::vector<Wanted> all;
  ForEachWanted(request, [&](const Wanted& wanted) { all.push_back(wanted); });
  const auto key = [&all](size_t place) {
    const Wanted& wanted = all[place];
    return std::tuple(wanted.partition.partition, wanted.topic_id, wanted.topic.view());
  };
  std::vector<size_t> sorted(all.size());
  std::iota(sorted.begin(), sorted.end(), 0);
  std::ranges::sort(sorted, {}, [&key](size_t place) { return std::pair(key(place), place); });
  std::vector<bool> is_repeat(all.size());
  for (size_t i = sorted.size(); i-- > 1;) {
    if (key(sorted[i]) != key(sorted[i - 1])) continue;
    all[sorted[i - 1]].partition = all[sorted[i]].partition;
    is_repeat[sorted[i]] = true;
  }
  size_t kept = 0;
  for (size_t place = 0; place < all.size(); ++place) {
    if (!is_repeat[place]) all[kept++] = all[place];
  }
  all.resize(kept);
  return all;
}

// A partition of a session, and what its client was told of it last.
struct Known {
  // Whether the client has yet to hear what was read.
  bool Learn(const Read& read) {
    const bool has_failed = read.error_code != 0;
    const bool is_news = has_failed || (read.records && SizeOf(*read.records) > 0) ||
                         read.high_watermark != high_watermark ||
                         read.log_start_offset != log_start || read.preferred_read_replica >= 0 ||
                         read.diverging_epoch != FetchResponse::DivergingEpoch();
    // It is to hear when the failure is over.
    high_watermark = has_failed ? -1 : read.high_watermark;
    log_start = read.log_start_offset;
    return is_news;
  }

  // The client has read all that there is, and has been told so.
  bool IsAtEnd(const Read& read, bool is_news) const {
    const int64_t offset = wanted.partition.fetch_offset;
    return !is_news && read.high_watermark == offset && read.last_stable_offset == offset;
  }

  Wanted wanted;
  int64_t high_watermark = -1;
  int64_t log_start = -1;
  // Invariant: it is the session's list that has this.
  std::list<Known>* list = nullptr;
  // For how many requests in a row it has been at its end.
  int empty_rounds = 0;
  // Null unless its watch may still fire. Invariant: an idle one has a watch.
  std::shared_ptr<Task0> changed = nullptr;
};

void Add(const Wanted& wanted, Read read, FetchResponse* response) {
  auto& topics = response->responses;
  const bool is_next = topics.empty() || topics.back().topic != wanted.topic.view() ||
                       topics.back().topic_id != wanted.topic_id;
  if (is_next) {
    topics.push_back({.topic = wanted.topic.view(), .topic_id = wanted.topic_id});
  }
  topics.back().partitions.push_back(std::move(read));
}

}  // namespace

struct FetchSessions::Session {
  using Place = std::tuple<Uuid, std::string_view, int32_t>;

  static Place PlaceOf(const Wanted& wanted) {
    return {wanted.topic_id, wanted.topic.view(), wanted.partition.partition};
  }
  static size_t BytesOf(const Wanted& wanted) { return kPartitionBytes + wanted.topic.size(); }

  Known& Put(const Wanted& wanted) {
    if (auto known = places.find(PlaceOf(wanted)); known != places.end()) {
      known->second->wanted.partition = wanted.partition;
      known->second->empty_rounds = 0;
      if (known->second->list != &active) MoveTo(active, known->second);
      return *known->second;
    }
    const bool is_named = !active.empty() && active.back().wanted.topic == wanted.topic;
    Bytes name =
        is_named ? active.back().wanted.topic : Bytes::FromString(std::string(wanted.topic.view()));
    Known& added = active.emplace_back(
        Known{.wanted = {std::move(name), wanted.topic_id, wanted.partition}, .list = &active});
    places.emplace(PlaceOf(added.wanted), std::prev(active.end()));
    bytes += BytesOf(wanted);
    return added;
  }

  void Forget(const FetchRequest::ForgottenTopic& topic) {
    for (int32_t partition : topic.partitions) {
      auto known = places.find({topic.topic_id, topic.topic, partition});
      if (known == places.end()) continue;
      const auto place = known->second;
      places.erase(known);
      bytes -= BytesOf(place->wanted);
      place->list->erase(place);
    }
  }

  // Which of them are news. What brought records is read last the next time.
  std::vector<bool> Learn(const std::vector<Read>& read, std::vector<Idle>* unwatched) {
    CHECK_EQ(read.size(), active.size());
    std::vector<bool> news;
    auto next = active.begin();
    for (const Read& each : read) {
      const auto known = next++;
      news.push_back(known->Learn(each));
      if (each.records && SizeOf(*each.records) > 0) MoveTo(active, known);
      if (unwatched == nullptr || !known->IsAtEnd(each, news.back())) {
        known->empty_rounds = 0;
      } else if (known->empty_rounds < kEmptyRoundsUntilIdle) {
        ++known->empty_rounds;
      } else {
        MakeIdle(known, news.size() - 1, *unwatched);
      }
    }
    return news;
  }

  void MakeIdle(std::list<Known>::iterator known, size_t place, std::vector<Idle>& unwatched) {
    MoveTo(idle, known);
    if (known->changed) return;
    known->changed = std::make_shared<Task0>([this, known] { Changed(known); });
    unwatched.push_back(
        {place, Offset(known->log_start), Offset(known->high_watermark), known->changed});
  }

  // An active one needs nothing more. If a round has missed the change, the next watch finds it.
  void Changed(std::list<Known>::iterator known) {
    known->changed = nullptr;
    if (known->list != &idle) return;
    MoveTo(ready, known);
    if (ready.size() == 1 && on_ready) on_ready();
  }

  static void MoveTo(std::list<Known>& to, std::list<Known>::iterator known) {
    to.splice(to.end(), *std::exchange(known->list, &to), known);
  }

  // Lists what `round` reads: the active ones, the ready ones, and perhaps the idle ones too.
  void Fill(Round& round, bool with_idle) {
    while (!ready.empty()) MoveTo(active, ready.begin());
    while (with_idle && !idle.empty()) MoveTo(active, idle.begin());
    round.omits_idle = !idle.empty();
    round.wanted.clear();
    round.wanted.reserve(active.size());
    for (const Known& known : active) round.wanted.push_back(known.wanted);
  }

  int32_t id = 0;
  std::string owner;
  // Of the next request.
  int32_t epoch = SessionEpochAfter(kOpens);
  bool by_id = false;
  Instant opened_at;
  Instant used_at;
  LogIndex metadata;
  // The current round reads the active ones, in this order. The ready ones wait for the next.
  std::list<Known> active;
  std::list<Known> ready;
  std::list<Known> idle;
  Task0 on_ready;
  // Names point into the lists.
  std::map<Place, std::list<Known>::iterator> places;
  size_t bytes = 0;
};

bool FetchSessions::Round::HasReady() const {
  return omits_idle && session->epoch == epoch && !session->ready.empty();
}

void FetchSessions::Round::WhenReady(Task0 ready) const {
  if (session->epoch == epoch) session->on_ready = std::move(ready);
}

void FetchSessions::Round::AddReady() {
  CHECK(HasReady());
  session->Fill(*this, ++additions > kAdditionsMax);
}

Answer<FetchSessions::Round> FetchSessions::Begin(const FetchRequest& request, int version,
                                                  Instant now, std::string_view principal,
                                                  LogIndex metadata) {
  const bool by_id = version >= kByTopicId;
  const auto known = sessions_.find(request.session_id);
  const bool is_own = known != sessions_.end() && known->second->owner == principal;
  if (request.session_epoch == kOpens || request.session_epoch == kHasNone) {
    // Whoever names one has no use for it any more.
    if (is_own) Close(request.session_id);
    Round round{.wanted = DistinctWanted(request),
                .by_id = by_id,
                .opens = request.session_epoch == kOpens};
    if (round.opens) round.owner = principal;
    return round;
  }
  if (!is_own) {
    return Refuse(ErrorCode::kFetchSessionIdNotFound, "there is no such session: open another");
  }
  Session& session = *known->second;
  if (session.epoch != request.session_epoch) {
    return Refuse(ErrorCode::kInvalidFetchSessionEpoch,
                  "the session goes on with epoch " + std::to_string(session.epoch) + ", not " +
                      std::to_string(request.session_epoch));
  }
  if (session.by_id != by_id) {
    return Refuse(ErrorCode::kFetchSessionTopicIdError,
                  "the session names topics the other way, by id or by name: open another");
  }
  return GoOn(session, request, now, metadata);
}

Answer<FetchSessions::Round> FetchSessions::GoOn(Session& session, const FetchRequest& request,
                                                 Instant now, LogIndex metadata) {
  // From here on no earlier round fits it.
  session.epoch = SessionEpochAfter(session.epoch);
  const size_t before = session.bytes;
  ForEachWanted(request, [&](const Wanted& wanted) { session.Put(wanted); });
  for (const auto& topic : request.forgotten_topics_data) session.Forget(topic);
  bytes_ += session.bytes - before;
  const int32_t id = session.id;
  if (session.places.empty()) {
    Close(id);
    return Round{};
  }
  if (bytes_ > bounds_.bytes && session.bytes > before) {
    Close(id);
    return Refuse(ErrorCode::kFetchSessionIdNotFound, "the session has grown too large");
  }
  session.used_at = now;
  Round round{.by_id = session.by_id, .session = sessions_.at(id), .epoch = session.epoch};
  // A request that does not wait must see what was committed before it, and a watch takes a moment.
  // One that waits for more bytes would read its records again for each partition that is added.
  round.allows_idle = request.min_bytes == 1 && request.max_wait_ms > 0;
  session.Fill(round, std::exchange(session.metadata, metadata) != metadata || !round.allows_idle);
  return round;
}

FetchResponse FetchSessions::Respond(const Round& round, std::vector<Read> read, Instant now,
                                     std::vector<Idle>* idle) {
  CHECK_EQ(read.size(), round.wanted.size());
  FetchResponse response;
  std::vector<bool> news(read.size(), true);
  if (round.session) {
    response.session_id = round.session->id;
    // Its client went on before it had this answer.
    if (round.session->epoch != round.epoch) {
      response.error_code = static_cast<int16_t>(ErrorCode::kInvalidFetchSessionEpoch);
      return response;
    }
    news = round.session->Learn(read, round.allows_idle ? idle : nullptr);
  } else if (round.opens) {
    response.session_id = Open(round, read, now);
  }
  for (size_t i = 0; i < read.size(); ++i) {
    if (news[i]) Add(round.wanted[i], std::move(read[i]), &response);
  }
  return response;
}

// 0, which is no session, where there is no room for one.
int32_t FetchSessions::Open(const Round& round, const std::vector<Read>& read, Instant now) {
  if (round.wanted.empty()) return 0;
  auto session = std::make_shared<Session>();
  session->owner = round.owner;
  session->by_id = round.by_id;
  session->opened_at = session->used_at = now;
  for (size_t i = 0; i < read.size(); ++i) session->Put(round.wanted[i]).Learn(read[i]);
  if (!MakeRoom(*session, now)) return 0;
  while (session->id == 0 || sessions_.contains(session->id)) {
    session->id = static_cast<int32_t>(random_() >> 33);
  }
  bytes_ += session->bytes;
  return sessions_.emplace(session->id, std::move(session)).first->first;
}

bool FetchSessions::HasRoom(const Session& session) const {
  return sessions_.size() < bounds_.sessions && bytes_ + session.bytes <= bounds_.bytes;
}

// One that is not used any more goes first; then one that saves less than this will.
bool FetchSessions::MakeRoom(const Session& session, Instant now) {
  if (HasRoom(session) || sessions_.empty()) return HasRoom(session);
  auto idlest = std::ranges::min_element(sessions_, {},
                                         [](const auto& each) { return each.second->used_at; });
  if (idlest->second->used_at + kIdleMost < now) {
    Close(idlest->first);
    return HasRoom(session);
  }
  auto smallest = sessions_.end();
  for (auto each = sessions_.begin(); each != sessions_.end(); ++each) {
    const size_t size = each->second->places.size();
    if (each->second->opened_at + kIdleMost >= now || size >= session.places.size()) continue;
    if (smallest == sessions_.end() || size < smallest->second->places.size()) smallest = each;
  }
  if (smallest != sessions_.end()) Close(smallest->first);
  return HasRoom(session);
}

void FetchSessions::Close(int32_t id) {
  auto session = sessions_.find(id);
  if (session == sessions_.end()) return;
  bytes_ -= session->second->bytes;
  sessions_.erase(session);
}

}  // namespace weir::kafka
