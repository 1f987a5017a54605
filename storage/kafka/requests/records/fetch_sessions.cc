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
// What a session takes for each partition, beside its topic's name.
constexpr size_t kPartitionBytes = 256;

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

  Wanted wanted;
  int64_t high_watermark = -1;
  int64_t log_start = -1;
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
      return *known->second;
    }
    const bool is_named = !partitions.empty() && partitions.back().wanted.topic == wanted.topic;
    Bytes name = is_named ? partitions.back().wanted.topic
                          : Bytes::FromString(std::string(wanted.topic.view()));
    Known& added = partitions.emplace_back(
        Known{.wanted = {std::move(name), wanted.topic_id, wanted.partition}});
    places.emplace(PlaceOf(added.wanted), std::prev(partitions.end()));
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
      partitions.erase(place);
    }
  }

  // Which of them are news. What brought records is read last the next time.
  std::vector<bool> Learn(const std::vector<Read>& read) {
    CHECK_EQ(read.size(), partitions.size());
    std::vector<bool> news;
    auto next = partitions.begin();
    for (const Read& each : read) {
      const auto known = next++;
      news.push_back(known->Learn(each));
      if (each.records && SizeOf(*each.records) > 0) {
        partitions.splice(partitions.end(), partitions, known);
      }
    }
    return news;
  }

  int32_t id = 0;
  std::string owner;
  // Of the next request.
  int32_t epoch = SessionEpochAfter(kOpens);
  bool by_id = false;
  Instant opened_at;
  Instant used_at;
  std::list<Known> partitions;
  // Names point into `partitions`.
  std::map<Place, std::list<Known>::iterator> places;
  size_t bytes = 0;
};

Answer<FetchSessions::Round> FetchSessions::Begin(const FetchRequest& request, int version,
                                                  Instant now, std::string_view principal) {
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
  return GoOn(session, request, now);
}

Answer<FetchSessions::Round> FetchSessions::GoOn(Session& session, const FetchRequest& request,
                                                 Instant now) {
  // From here on no earlier round fits it.
  session.epoch = SessionEpochAfter(session.epoch);
  const size_t before = session.bytes;
  ForEachWanted(request, [&](const Wanted& wanted) { session.Put(wanted); });
  for (const auto& topic : request.forgotten_topics_data) session.Forget(topic);
  bytes_ += session.bytes - before;
  const int32_t id = session.id;
  if (session.partitions.empty()) {
    Close(id);
    return Round{};
  }
  if (bytes_ > bounds_.bytes && session.bytes > before) {
    Close(id);
    return Refuse(ErrorCode::kFetchSessionIdNotFound, "the session has grown too large");
  }
  session.used_at = now;
  Round round{.by_id = session.by_id, .session = sessions_.at(id), .epoch = session.epoch};
  for (const Known& known : session.partitions) round.wanted.push_back(known.wanted);
  return round;
}

FetchResponse FetchSessions::Respond(const Round& round, std::vector<Read> read, Instant now) {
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
    news = round.session->Learn(read);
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
    const size_t size = each->second->partitions.size();
    if (each->second->opened_at + kIdleMost >= now || size >= session.partitions.size()) continue;
    if (smallest == sessions_.end() || size < smallest->second->partitions.size()) smallest = each;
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
