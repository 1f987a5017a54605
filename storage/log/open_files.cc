// SPDX-License-Identifier: Apache-2.0
#include "storage/log/open_files.h"

#include <glog/logging.h>

#include <algorithm>
#include <deque>
#include <list>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace weir::log {

using FilePointer = std::shared_ptr<host::File>;

// All files that were handed out and are still held.
class OpenFiles::Table : public std::enable_shared_from_this<OpenFiles::Table> {
 public:
  using OpenDone = Callback<void(Result<FilePointer>)>;

  struct Entry : std::enable_shared_from_this<Entry> {
    // Closed, it would never hear that the kernel failed to write what it still has of it.
    bool MayBeClosed() const { return synced == changes || failure; }

    std::string path;
    host::OpenMode mode = host::OpenMode::kRead;
    // Null while it is closed.
    FilePointer file;
    int under_way = 0;
    // Changes that have ended, and how many of them were synced.
    uint64_t changes = 0;
    uint64_t synced = 0;
    // Of a sync. Opened again, the file would know nothing of it.
    std::optional<Error> failure;
    // Its name is another file's, or nobody's: it cannot be opened again.
    bool is_gone = false;
    bool is_opening = false;
    // Nobody holds it any more.
    bool is_dropped = false;
    std::vector<OpenDone> waiting;
    // Its place in ListOf(it), while it is open.
    std::list<Entry*>::iterator place;
  };

  Table(host::Disk& disk, host::Strand& strand, size_t files_max)
      : disk_(disk), strand_(strand), files_max_(files_max) {}

  size_t size() const { return counted() + gone_.size(); }

  void SetFilesMax(size_t files_max) {
    files_max_ = files_max;
    ServeLine();
  }

  // A file that is not known here yet; where it can be opened, Add follows.
  void Open(std::string path, host::OpenMode mode, OpenDone done) {
    StandInLine([this, path = std::move(path), mode, done = std::move(done)]() mutable {
      BeginOpening(path, mode, std::move(done));
    });
  }

  std::shared_ptr<Entry> Add(std::string path, host::OpenMode mode, FilePointer file) {
    auto entry = std::make_shared<Entry>();
    entry->path = std::move(path);
    // It is there now, and is not to be made again.
    entry->mode = Creates(mode) ? host::OpenMode::kWrite : mode;
    by_path_.emplace(entry->path, entry.get());
    Keep(*entry, std::move(file));
    return entry;
  }

  void Drop(Entry& entry) {
    entry.is_dropped = true;
    if (entry.under_way == 0) Close(entry);
    auto [at, end] = by_path_.equal_range(entry.path);
    while (at != end && at->second != &entry) ++at;
    if (at != end) by_path_.erase(at);
    ServeLine();
  }

  // Calls `use` with the file, which stays open for as long as that is held.
  void Use(std::shared_ptr<Entry> entry, OpenDone use) {
    if (entry->file) return use(InUse(entry));
    entry->waiting.push_back(std::move(use));
    if (std::exchange(entry->is_opening, true)) return;
    StandInLine([this, entry = std::move(entry)] { OpenAgain(entry); });
  }

  // Of a file that is held open meanwhile.
  void Sync(std::shared_ptr<Entry> entry, host::File& file, Callback<void(Result<void>)> done) {
    if (entry->failure) return TellFailure(*entry, std::move(done));
    const uint64_t changes = entry->changes;
    file.Sync([entry = std::move(entry), changes, done = std::move(done)](auto synced) mutable {
      if (synced) entry->synced = std::max(entry->synced, changes);
      if (!synced) entry->failure = synced.error();
      done(std::move(synced));
    });
  }

  void WriteSynced(std::shared_ptr<Entry> entry, host::File& file, uint64_t offset, Pieces data,
                   Callback<void(Result<void>)> done) {
    if (entry->failure) return TellFailure(*entry, std::move(done));
    file.WriteSynced(offset, std::move(data),
                     [entry = std::move(entry), done = std::move(done)](auto wrote) mutable {
                       if (!wrote) entry->failure = wrote.error();
                       done(std::move(wrote));
                     });
  }

  void Renamed(const std::string& from, const std::string& to) {
    Gone(to);
    auto [at, end] = by_path_.equal_range(from);
    std::vector<Entry*> moved;
    for (auto it = at; it != end; ++it) moved.push_back(it->second);
    by_path_.erase(at, end);
    for (Entry* entry : moved) {
      entry->path = to;
      by_path_.emplace(to, entry);
    }
  }

  // The file, or what is in the folder.
  void Gone(const std::string& path) {
    const auto mark = [](Entry& entry) { entry.is_gone = true; };
    auto [first, last] = by_path_.equal_range(path);
    for (auto at = first; at != last; ++at) Change(*at->second, mark);
    const std::string within = path + "/";
    for (auto at = by_path_.lower_bound(within);
         at != by_path_.end() && at->first.starts_with(within); ++at) {
      Change(*at->second, mark);
    }
    ServeLine();
  }

  // The disk goes: nothing is opened any more.
  void Leave() {
    has_left_ = true;
    auto dropped = std::exchange(line_, {});
  }

 private:
  std::list<Entry*>& ListOf(const Entry& entry) {
    if (entry.is_gone) return gone_;
    if (entry.under_way > 0) return in_use_;
    return entry.MayBeClosed() ? idle_ : unsynced_;
  }

  template <class What>
  void Change(Entry& entry, What what) {
    std::list<Entry*>& before = ListOf(entry);
    what(entry);
    std::list<Entry*>& after = ListOf(entry);
    if (entry.file) after.splice(after.end(), before, entry.place);
  }

  void TellFailure(const Entry& entry, Callback<void(Result<void>)> done) {
    strand_.Post([done = std::move(done), failure = *entry.failure]() mutable {
      done(std::unexpected(std::move(failure)));
    });
  }

  FilePointer InUse(const std::shared_ptr<Entry>& entry) {
    Change(*entry, [](Entry& used) { ++used.under_way; });
    return FilePointer(entry->file.get(), [table = shared_from_this(), entry](host::File*) {
      table->Change(*entry, [](Entry& used) { --used.under_way; });
      if (entry->under_way == 0 && entry->is_dropped) table->Close(*entry);
      table->ServeLine();
    });
  }

  void Keep(Entry& entry, FilePointer file) {
    --opening_;
    entry.file = std::move(file);
    std::list<Entry*>& list = ListOf(entry);
    entry.place = list.insert(list.end(), &entry);
  }

  void Close(Entry& entry) {
    if (!entry.file) return;
    ListOf(entry).erase(entry.place);
    entry.file = nullptr;
  }

  // Of those that the disk has names for.
  size_t counted() const { return opening_ + idle_.size() + unsynced_.size() + in_use_.size(); }

  // One more may be open; for that, the one that rests longest is closed.
  bool MakeRoom() {
    while (counted() >= files_max_) {
      if (idle_.empty()) {
        SyncForRoom();
        return false;
      }
      Close(*idle_.front());
    }
    return true;
  }

  // Above zero only after the limit was lowered.
  size_t excess() const { return counted() - std::min(counted(), files_max_); }

  // One for each that waits, and for each that is too many.
  void SyncForRoom() {
    while (!unsynced_.empty() && syncing_for_room_ < line_.size() + excess()) {
      const std::shared_ptr<Entry> entry = unsynced_.front()->shared_from_this();
      ++syncing_for_room_;
      FilePointer held = InUse(entry);
      host::File& file = *held;
      Sync(entry, file, [table = shared_from_this(), held = std::move(held)](auto) mutable {
        --table->syncing_for_room_;
        // Whoever holds the file hears of a failure when it syncs. This serves the line.
        held = nullptr;
      });
    }
  }

  void StandInLine(Callback<void()> open) {
    if (has_left_) return;
    line_.push_back(std::move(open));
    ServeLine();
  }

  void ServeLine() {
    while (excess() > 0 && !idle_.empty()) Close(*idle_.front());
    if (excess() > 0 && !has_left_) SyncForRoom();
    while (!line_.empty() && MakeRoom()) {
      Callback<void()> open = std::move(line_.front());
      line_.pop_front();
      open();
    }
  }

  // Keep follows where it is opened.
  void BeginOpening(const std::string& path, host::OpenMode mode, OpenDone done) {
    ++opening_;
    disk_.Open(
        path, mode,
        [table = shared_from_this(), done = std::move(done)](Result<FilePointer> file) mutable {
          if (!file) --table->opening_;
          done(std::move(file));
          // One that nobody uses yet may be closed for the next.
          table->ServeLine();
        });
  }

  void OpenAgain(const std::shared_ptr<Entry>& entry) {
    const auto is_gone = [entry] {
      return Error{Error::Kind::kNotFound, entry->path + " was removed"};
    };
    if (entry->is_gone) {
      return strand_.Post(
          [table = shared_from_this(), entry, is_gone] { table->Refuse(*entry, is_gone()); });
    }
    BeginOpening(entry->path, entry->mode, [this, entry, is_gone](Result<FilePointer> opened) {
      if (!opened) return Refuse(*entry, opened.error());
      if (!entry->is_gone) return Reopened(entry, std::move(*opened));
      // What has its name by now may be another.
      --opening_;
      Refuse(*entry, is_gone());
    });
  }

  void Refuse(Entry& entry, const Error& error) {
    entry.is_opening = false;
    for (OpenDone& use : std::exchange(entry.waiting, {})) use(std::unexpected(error));
  }

  void Reopened(const std::shared_ptr<Entry>& entry, FilePointer file) {
    entry->is_opening = false;
    Keep(*entry, std::move(file));
    // Whoever is first to end does not close it under the others.
    const FilePointer held = InUse(entry);
    for (OpenDone& use : std::exchange(entry->waiting, {})) use(InUse(entry));
  }

  host::Disk& disk_;
  host::Strand& strand_;
  size_t files_max_;
  std::multimap<std::string, Entry*> by_path_;
  // Open files: that nobody uses now, the one that rests longest first, and those among them that
  // must be synced before they are closed; in use; and without a name.
  std::list<Entry*> idle_;
  std::list<Entry*> unsynced_;
  std::list<Entry*> in_use_;
  std::list<Entry*> gone_;
  size_t opening_ = 0;
  size_t syncing_for_room_ = 0;
  bool has_left_ = false;
  // What waits until there may be one more.
  std::deque<Callback<void()>> line_;
};

class OpenFiles::Named : public host::File {
 public:
  Named(std::shared_ptr<Table> table, std::shared_ptr<Table::Entry> entry)
      : table_(std::move(table)), entry_(std::move(entry)) {}
  ~Named() override { table_->Drop(*entry_); }
  Named(const Named&) = delete;
  Named& operator=(const Named&) = delete;

  void Read(uint64_t offset, size_t length, Callback<void(Result<Bytes>)> done) override {
    Use<Bytes>(std::move(done), [offset, length](host::File& file, auto told) {
      file.Read(offset, length, std::move(told));
    });
  }
  void ReadUncached(uint64_t offset, size_t length, Callback<void(Result<Bytes>)> done) override {
    Use<Bytes>(std::move(done), [offset, length](host::File& file, auto told) {
      file.ReadUncached(offset, length, std::move(told));
    });
  }
  void Write(uint64_t offset, Pieces data, Callback<void(Result<void>)> done) override {
    WriteHinted(offset, std::move(data), host::WriteHint::kNone, std::move(done));
  }
  void WriteHinted(uint64_t offset, Pieces data, host::WriteHint hint,
                   Callback<void(Result<void>)> done) override {
    Use<void>(std::move(done), [entry = entry_, offset, data = std::move(data), hint](
                                   host::File& file, auto told) mutable {
      file.WriteHinted(offset, std::move(data), hint, Changed(std::move(entry), std::move(told)));
    });
  }
  void WriteSynced(uint64_t offset, Pieces data, Callback<void(Result<void>)> done) override {
    Use<void>(std::move(done), [table = table_, entry = entry_, offset, data = std::move(data)](
                                   host::File& file, auto told) mutable {
      table->WriteSynced(std::move(entry), file, offset, std::move(data), std::move(told));
    });
  }
  void Sync(Callback<void(Result<void>)> done) override {
    Use<void>(std::move(done), [table = table_, entry = entry_](host::File& file, auto told) {
      table->Sync(entry, file, std::move(told));
    });
  }
  void Truncate(uint64_t size, Callback<void(Result<void>)> done) override {
    Use<void>(std::move(done), [entry = entry_, size](host::File& file, auto told) mutable {
      file.Truncate(size, Changed(std::move(entry), std::move(told)));
    });
  }
  void Size(Callback<void(Result<uint64_t>)> done) override {
    Use<uint64_t>(std::move(done), [](host::File& file, auto told) { file.Size(std::move(told)); });
  }

 private:
  template <class T, class Operation>
  void Use(Callback<void(Result<T>)> done, Operation operation) {
    table_->Use(entry_, [done = std::move(done),
                         operation = std::move(operation)](Result<FilePointer> file) mutable {
      if (!file) return done(std::unexpected(std::move(file.error())));
      host::File& used = **file;
      operation(used, [held = std::move(*file), done = std::move(done)](Result<T> result) mutable {
        held = nullptr;
        done(std::move(result));
      });
    });
  }

  // Counts what was changed, in whole or in part.
  static Callback<void(Result<void>)> Changed(std::shared_ptr<Table::Entry> entry,
                                              Callback<void(Result<void>)> done) {
    return [entry = std::move(entry), done = std::move(done)](Result<void> changed) mutable {
      ++entry->changes;
      done(std::move(changed));
    };
  }

  std::shared_ptr<Table> table_;
  std::shared_ptr<Table::Entry> entry_;
};

OpenFiles::OpenFiles(host::Disk& disk, host::Strand& strand, size_t files_max)
    : disk_(disk), table_(std::make_shared<Table>(disk, strand, files_max)) {
  CHECK_GT(files_max, 0u);
}

OpenFiles::~OpenFiles() { table_->Leave(); }

size_t OpenFiles::size() const { return table_->size(); }

void OpenFiles::SetFilesMax(size_t files_max) {
  CHECK_GT(files_max, 0u);
  table_->SetFilesMax(files_max);
}

void OpenFiles::Open(std::string path, host::OpenMode mode,
                     Callback<void(Result<std::shared_ptr<host::File>>)> done) {
  table_->Open(
      path, mode,
      [table = table_, path, mode, done = std::move(done)](Result<FilePointer> file) mutable {
        if (!file) return done(std::move(file));
        auto entry = table->Add(std::move(path), mode, std::move(*file));
        done(std::make_shared<Named>(std::move(table), std::move(entry)));
      });
}

void OpenFiles::MakeFolder(std::string path, Callback<void(Result<void>)> done) {
  disk_.MakeFolder(std::move(path), std::move(done));
}

void OpenFiles::List(std::string path, Callback<void(Result<std::vector<std::string>>)> done) {
  disk_.List(std::move(path), std::move(done));
}

void OpenFiles::Rename(std::string from, std::string to, Callback<void(Result<void>)> done) {
  disk_.Rename(from, to, [table = table_, from, to, done = std::move(done)](auto renamed) mutable {
    if (renamed) table->Renamed(from, to);
    done(std::move(renamed));
  });
}

void OpenFiles::Remove(std::string path, Callback<void(Result<void>)> done) {
  disk_.Remove(path, [table = table_, path, done = std::move(done)](auto removed) mutable {
    if (removed) table->Gone(path);
    done(std::move(removed));
  });
}

void OpenFiles::SyncFolder(std::string path, Callback<void(Result<void>)> done) {
  disk_.SyncFolder(std::move(path), std::move(done));
}

void OpenFiles::Measure(Callback<void(Result<host::Space>)> done) {
  disk_.Measure(std::move(done));
}

}  // namespace weir::log
