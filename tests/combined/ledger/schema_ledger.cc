// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/ledger/schema_ledger.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace weir::combined {
namespace {

class SchemaLedger {
 public:
  explicit SchemaLedger(const History& history)
      : history_(history), offers_(history.schemas.offers) {}

  std::vector<std::string> Judge() && {
    for (OfferId offer = 0; offer < offers_.size(); ++offer) {
      if (offers_[offer].registered_at != kNever) NoteOwner(offers_[offer].id, offer);
    }
    for (const SchemaLookup& lookup : history_.schemas.lookups) {
      lookup.found ? NoteOwner(lookup.id, *lookup.found) : CheckMiss(lookup);
    }
    for (const SchemaListing& listing : history_.schemas.listings) {
      for (const auto& [subject, versions] : listing.subjects) CheckVersions(subject, versions);
      if (listing.is_final) CheckComplete(listing);
    }
    return {violations_.begin(), violations_.end()};
  }

 private:
  using Versions = std::map<int32_t, SchemaListing::Version>;

  void Report(const std::string& kind, OfferId offer, const std::string& what) {
    violations_.insert(kind + ": schema " + std::to_string(offer) + " of " +
                       offers_.at(offer).subject + " " + what);
  }

  // Whether a restore before `now` may have undone what was acknowledged at `at`.
  bool MayBeUndone(WallTime at, WallTime now) const {
    return std::ranges::any_of(history_.restores, [&](const Restore& restore) {
      return restore.backed_up_at <= at && at <= restore.at && restore.at < now;
    });
  }

  bool IsSameCluster(WallTime one, WallTime other) const {
    return std::ranges::none_of(history_.restores, [&](const Restore& restore) {
      return (one <= restore.at) != (other <= restore.at);
    });
  }

  // It holds across restores too, because clients cache ids.
  void NoteOwner(const SchemaId& id, OfferId offer) {
    const OfferId owner = owners_.try_emplace(id, offer).first->second;
    if (owner == offer) return;
    Report("id reused", offer,
           "has the id " + std::to_string(id.id) + ", as has schema " + std::to_string(owner));
    const auto is_written_with_it = [&](const auto& record) { return record.schema == owner; };
    if (std::ranges::any_of(history_.records, is_written_with_it))
      Report("record misread", offer, "decodes the records of schema " + std::to_string(owner));
  }

  bool HasRecordOf(OfferId offer, WallTime now) const {
    const auto is_of_offer = [&](const auto& each) {
      return history_.records.at(each.second.id).schema == offer;
    };
    for (const auto* reads :
         {&history_.reads, &history_.route_target_reads, &history_.dead_letter_reads}) {
      for (const Read& read : *reads) {
        if (!IsSameCluster(read.began_at, now)) continue;
        if (std::ranges::any_of(read.records, is_of_offer)) return true;
      }
    }
    return false;
  }

  void CheckMiss(const SchemaLookup& lookup) {
    const auto owner = owners_.find(lookup.id);
    if (owner == owners_.end()) return;
    const SchemaOffer& offer = offers_.at(owner->second);
    if (offer.registered_at > lookup.began_at) return;
    if (offer.destruction_requested_at <= lookup.ended_at) return;
    if (!MayBeUndone(offer.registered_at, lookup.began_at)) {
      Report("schema lost", owner->second, "is not found by its id");
    } else if (HasRecordOf(owner->second, lookup.began_at)) {
      Report("schema not restored", owner->second, "is gone, and a record of it is back");
    }
  }

  // A version that is not deleted now was the latest when the next one was accepted.
  void CheckVersions(const std::string& subject, const Versions& versions) {
    for (const auto& [number, version] : versions) {
      NoteOwner(version.id, version.offer);
      const SchemaOffer& offer = offers_.at(version.offer);
      if (offer.subject != subject) Report("version changed", version.offer, "is in " + subject);
      if (version.is_deleted && offer.deletion_requested_at == kNever) {
        Report("version changed", version.offer, "is deleted, which nobody asked for");
      }
      const auto earlier = versions.find(number - 1);
      if (earlier == versions.end() || earlier->second.is_deleted) continue;
      if (offer.CanRead(offers_.at(earlier->second.offer))) continue;
      Report("incompatible", version.offer, "follows a version that it cannot read");
    }
  }

  void CheckComplete(const SchemaListing& listing) {
    for (OfferId id = 0; id < offers_.size(); ++id) {
      const SchemaOffer& offer = offers_[id];
      if (!IsLasting(offer.registered_at) || offer.destruction_requested_at != kNever) continue;
      const SchemaListing::Version* listed = FindListed(listing, offer);
      if (listed == nullptr || listed->offer != id) {
        Report("schema lost", id, "is not version " + std::to_string(offer.version));
      } else if (IsLasting(offer.deleted_at) && !listed->is_deleted) {
        Report("version changed", id, "is back after its deletion");
      }
    }
  }

  bool IsLasting(WallTime acknowledged_at) const {
    return acknowledged_at != kNever && !MayBeUndone(acknowledged_at, kNever);
  }

  static const SchemaListing::Version* FindListed(const SchemaListing& listing,
                                                  const SchemaOffer& offer) {
    const auto subject = listing.subjects.find(offer.subject);
    if (subject == listing.subjects.end()) return nullptr;
    const auto version = subject->second.find(offer.version);
    return version == subject->second.end() ? nullptr : &version->second;
  }

  const History& history_;
  const std::deque<SchemaOffer>& offers_;
  std::map<SchemaId, OfferId> owners_;
  std::set<std::string> violations_;
};

}  // namespace

std::vector<std::string> SchemaViolations(const History& history) {
  return SchemaLedger(history).Judge();
}

}  // namespace weir::combined
