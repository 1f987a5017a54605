// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/core/manifest_edit.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

namespace weir::tier {
namespace {

using Entries = std::vector<ManifestEntry>;

// Carries out one edit. After a step has set `failure_`, the later ones have no effect on the
// outcome.
class ManifestEditor {
 public:
  ManifestEditor(const ManifestPages& pages, const std::function<ObjectId()>& next_id,
                 size_t page_entries)
      : pages_(pages), next_id_(next_id), page_entries_(page_entries) {}

  EditOutcome Apply(Entries entries, const ManifestEdit& edit) {
    if (edit.replacement && !edit.replacement->replaced.empty()) {
      entries = Replace(entries, *edit.replacement);
      if (!failure_ && replaced_count_ != edit.replacement->replaced.size()) {
        failure_ = StaleReplacement{};
      }
    }
    for (const ManifestEntry& object : edit.appended) {
      CHECK(entries.empty() || entries.back().end <= object.base);
      entries.push_back(object);
    }
    EditedManifest edited;
    if (!failure_) edited.start = Expire(entries, edit.expiry);
    if (!failure_) CountDirty(entries, edit.clean_end, edited);
    if (failure_) return *failure_;
    while (PackOnce(entries)) continue;
    CollectNewPages(entries, edited.new_pages);
    edited.root.entries = std::move(entries);
    return edited;
  }

 private:
  // Empty if the page is missing.
  std::span<const ManifestEntry> Children(const ManifestEntry& page) {
    for (const ManifestPages* pages : {&pages_, &std::as_const(written_)}) {
      if (auto found = pages->find(page.id); found != pages->end()) return found->second->entries;
    }
    if (!failure_) failure_ = MissingPage{page};
    return {};
  }

  ManifestEntry WritePage(std::span<const ManifestEntry> entries) {
    const ObjectId id = next_id_();
    written_[id] = std::make_shared<Manifest>(Entries(entries.begin(), entries.end()));
    return Summarize(id, entries);
  }

  Entries WritePages(const Entries& children) {
    Entries pages;
    for (std::span rest(children); !rest.empty();) {
      const size_t count = std::min(rest.size(), page_entries_);
      pages.push_back(WritePage(rest.first(count)));
      rest = rest.subspan(count);
    }
    return pages;
  }

  Entries Replace(std::span<const ManifestEntry> entries, const Replacement& replacement) {
    const Entries& replaced = replacement.replaced;
    Entries result;
    for (const ManifestEntry& entry : entries) {
      if (failure_) break;
      if (entry.end <= replaced.front().base || entry.base >= replaced.back().end) {
        result.push_back(entry);
      } else if (entry.is_page() && entry.id != replaced.front().id) {
        const Entries pages = WritePages(Replace(Children(entry), replacement));
        result.insert(result.end(), pages.begin(), pages.end());
      } else if (replaced_count_ == replaced.size() || replaced[replaced_count_].id != entry.id) {
        failure_ = StaleReplacement{};
      } else if (replaced_count_++ == 0) {
        Entries added = replacement.objects;
        for (int32_t level = 0; level < entry.level; ++level) added = WritePages(added);
        result.insert(result.end(), added.begin(), added.end());
      }
    }
    return result;
  }

  // A page at the front that does not expire as a whole is dissolved into the root. So the root
  // always begins with a data object, and expiry writes no page.
  Offset Expire(Entries& entries, Expiry expiry) {
    std::ranges::reverse(entries);
    while (!entries.empty()) {
      const ManifestEntry oldest = entries.back();
      if (expiry.Covers(oldest.end, oldest.bytes, oldest.retention_time())) {
        entries.pop_back();
        expiry.start = std::max(expiry.start, oldest.end);
        expiry.excess_bytes -= oldest.bytes;
        continue;
      }
      if (!oldest.is_page()) break;
      const auto children = Children(oldest);
      if (failure_) break;
      entries.pop_back();
      entries.insert(entries.end(), children.rbegin(), children.rend());
    }
    std::ranges::reverse(entries);
    return expiry.start;
  }

  void CountDirty(std::span<const ManifestEntry> entries, Offset clean_end,
                  EditedManifest& edited) {
    for (const ManifestEntry& entry : entries) {
      if (entry.end <= clean_end) continue;
      if (entry.is_page() && entry.base < clean_end) {
        CountDirty(Children(entry), clean_end, edited);
        continue;
      }
      if (edited.dirty_bytes == 0) edited.dirty_since = entry.first_timestamp;
      edited.dirty_bytes += entry.bytes;
    }
  }

  // Moves the older entries of a long run of one level into a page. The root's first entries stay,
  // because retention would dissolve their page again.
  bool PackOnce(Entries& entries) {
    for (size_t begin = 0, end = 0; begin < entries.size(); begin = end) {
      while (end < entries.size() && entries[end].level == entries[begin].level) ++end;
      const size_t first = begin == 0 ? page_entries_ : begin;
      if (end <= first + page_entries_) continue;
      entries[first] = WritePage(std::span(entries).subspan(first, page_entries_));
      const auto page = entries.begin() + static_cast<ptrdiff_t>(first);
      entries.erase(page + 1, page + static_cast<ptrdiff_t>(page_entries_));
      return true;
    }
    return false;
  }

  // Leaves out the pages that a later step of this edit has dissolved or dropped.
  void CollectNewPages(const Entries& entries, ManifestPages& reachable) const {
    for (const ManifestEntry& entry : entries) {
      const auto found = entry.is_page() ? written_.find(entry.id) : written_.end();
      if (found == written_.end()) continue;
      reachable.insert(*found);
      CollectNewPages(found->second->entries, reachable);
    }
  }

  const ManifestPages& pages_;
  const std::function<ObjectId()>& next_id_;
  const size_t page_entries_;
  ManifestPages written_;
  size_t replaced_count_ = 0;
  std::optional<EditOutcome> failure_;
};

}  // namespace

EditOutcome EditManifest(const Manifest& root, const ManifestEdit& edit, const ManifestPages& pages,
                         const std::function<ObjectId()>& next_id, size_t page_entries) {
  CHECK_GE(page_entries, 2u);
  if (edit.replacement && !edit.replacement->objects.empty()) {
    const Replacement& replacement = *edit.replacement;
    CHECK(!replacement.replaced.empty());
    CHECK_GE(replacement.objects.front().base, replacement.replaced.front().base);
    CHECK_LE(replacement.objects.back().end, replacement.replaced.back().end);
  }
  return ManifestEditor(pages, next_id, page_entries).Apply(root.entries, edit);
}

}  // namespace weir::tier
