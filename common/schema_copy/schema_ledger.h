// SPDX-License-Identifier: Apache-2.0
// What is known of a source's schemas: which versions are here, and which subjects a mirror reads
// next. It holds no schema's text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/schema/import/registry_copy.h"

namespace weir::schema {

class SchemaLedger {
 public:
  // The ids of one context.
  struct Ids {
    // The subjects of all ids up to this one have been read, or are due.
    int32_t checked_to = 0;
    // The higher ids that were met in a subject.
    std::set<int32_t> met = {};
    // An id that the source had lately.
    std::optional<int32_t> known = {};
    // This registry has been told of the ids up to this one.
    int32_t reserved_to = 0;
  };

  // Forgets the subjects that are not listed, and makes the new ones due.
  void SetSubjects(const std::set<std::string>& listed);
  void MarkDue(const std::string& subject);
  void MarkAllDue();
  // The subjects with a reported conflict, and the next `count` in turn.
  void MarkSomeDue(size_t count);
  std::optional<std::string> NextDue() const;
  size_t due_count() const { return due_.size(); }
  // `versions` are those that the source has. An empty `conflict` means that all are here.
  void FinishSubject(const std::string& subject, const std::set<int32_t>& versions,
                     const std::string& conflict);

  bool IsCopied(const SubjectVersion& key) const;
  // It was copied, had the same digest when it was last read, and needs only its id compared.
  bool IsUnchanged(const SubjectVersion& key, size_t digest) {
    Subject& entry = Entry(key.subject);
    return entry.revisited == key.version && entry.latest_digest == digest;
  }
  void SetLatestDigest(const std::string& subject, size_t digest) {
    Entry(subject).latest_digest = digest;
  }
  // A later version than the source's `latest` was copied.
  bool HasShrunk(const SubjectVersion& latest) {
    return Entry(latest.subject).revisited > latest.version;
  }
  void MarkCopied(const SubjectVersion& key);
  // It is compared with the source's again.
  void Doubt(const SubjectVersion& key);
  void DoubtAll(const std::string& subject);

  void MeetId(const std::string& context, int32_t id);
  std::map<std::string, Ids>& ids() { return ids_; }

  // An upper estimate of its memory.
  size_t bytes() const { return listed_bytes_ + added_bytes_; }
  // The number of versions that are here, or the conflicts.
  Answer<int32_t> Summary() const;

  // What the ledger and a listing need for a subject.
  static size_t BytesOf(const std::string& subject) { return 256 + 3 * subject.size(); }

 private:
  struct Subject {
    // Ascending.
    std::vector<int32_t> copied;
    bool has_conflict = false;
    int32_t revisited = 0;
    size_t latest_digest = 0;
  };

  void Revisit(const std::string& subject);
  Subject& Entry(const std::string& subject);

  std::map<std::string, Subject> subjects_;
  std::set<std::string> due_;
  // The subject that had the last turn.
  std::string turn_;
  // Those of a few subjects.
  std::map<std::string, std::string> conflicts_;
  std::map<std::string, Ids> ids_;
  size_t listed_bytes_ = 0;
  // Since the last listing.
  size_t added_bytes_ = 0;
};

}  // namespace weir::schema
