// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/shard_directories.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "storage/log/index_budget.h"

namespace weir::storage {
namespace {

constexpr Duration kCheckpointPatience = std::chrono::seconds(5);

host::Task<Result<void>> OpenJournal(broker::Directory& directory,
                                     journal::JournalOptions options) {
  co_return co_await host::Await<Result<void>>(
      [&](auto done) { directory.OpenJournal(options, std::move(done)); });
}

host::Task<bool> JoinDirectory(broker::Directory* directory,
                               std::vector<broker::Directory*> shards) {
  co_await host::AwaitDone([&](auto done) { directory->Join(std::move(shards), std::move(done)); });
  co_return true;
}

host::Task<bool> CloseJournal(broker::Directory& directory) {
  auto closed = co_await host::Await<Result<void>>(
      [&](auto done) { directory.journal()->Close(std::move(done)); });
  // The partitions' own files have all of it.
  if (!closed)
    LOG(ERROR) << "closing the journal of " << directory.path() << ": " << closed.error();
  co_return closed.has_value();
}

host::Task<bool> Read(broker::HighWatermarks& marks) {
  co_await host::AwaitDone([&marks](auto done) { marks.Read(std::move(done)); });
  co_return true;
}

// A stop does not wait for space on a full disk, because an older checkpoint is valid too.
host::Task<bool> Write(host::Host host, broker::HighWatermarks& marks) {
  host::Strand::TimerId timer = 0;
  co_await host::AwaitDone([&](auto done) {
    const auto finish = [first = std::make_shared<Callback<void()>>(std::move(done))] {
      if (*first) std::exchange(*first, nullptr)();
    };
    timer = host.strand.RunAt(host.clock.Now() + kCheckpointPatience, finish);
    marks.Write(finish);
  });
  host.strand.Cancel(timer);
  co_return true;
}

}  // namespace

ShardDirectories::ShardDirectories(host::Host host, const NodeLink& node,
                                   const KeepingConfig& config, Failed failed)
    : host_(host),
      node_(node),
      config_(config),
      failed_(std::move(failed)),
      recent_(config.recent_bytes / node.shard_count()),
      index_budget_(config.index_bytes == 0 ? nullptr
                                            : std::make_shared<log::IndexBudget>(
                                                  config.index_bytes / node.shard_count())) {}

host::Task<void> ShardDirectories::Open(std::vector<Folder> folders, size_t files_max) {
  for (Folder& folder : folders) {
    const DirectoryId id = folder.id;
    directories_.push_back(std::make_unique<broker::Directory>(
        host_, *folder.disk, std::move(folder.path), id, config_.room, config_.cleaning,
        [this, id](const Error& error) { Fail(id, error); }, files_max, &recent_,
        broker::DirectoryShare{{node_.shard(), node_.shard_count()}, folder.owner}, index_budget_));
  }
  return OpenJournals();
}

void ShardDirectories::SetFilesMax(size_t files_max) {
  for (const auto& directory : directories_) directory->SetFilesMax(files_max);
}

host::Task<void> ShardDirectories::OpenJournals() {
  std::vector<DirectoryId> owned;
  std::vector<host::Task<Result<void>>> openings;
  for (const auto& directory : directories_) {
    if (!directory->is_owner()) continue;
    owned.push_back(directory->id());
    openings.push_back(OpenJournal(*directory, config_.journal));
  }
  auto opened = co_await host::All(std::move(openings));
  for (size_t i = 0; i < owned.size(); ++i) {
    if (!opened[i]) Fail(owned[i], opened[i].error());
  }
  // A journal that was made takes room which nobody asked for: only what is measured after it
  // counts that.
  for (const auto& directory : directories_) {
    directory->Watch([this, watched = directory.get()](const broker::RoomLeft& left) {
      if (!watched->is_owner()) return;
      node_.TellNode([id = watched->id(), left](ShardEvents& node) { node.RoomChanged(id, left); });
    });
  }
  std::vector<host::Task<bool>> reads;
  for (broker::Directory* directory : Working()) {
    reads.push_back(Read(directory->high_watermarks()));
  }
  co_await host::All(std::move(reads));
}

host::Task<void> ShardDirectories::Join(std::vector<const ShardDirectories*> shards) {
  std::vector<host::Task<bool>> joins;
  for (size_t i = 0; i < directories_.size(); ++i) {
    std::vector<broker::Directory*> same;
    for (const ShardDirectories* shard : shards) same.push_back(shard->directories_[i].get());
    joins.push_back(JoinDirectory(directories_[i].get(), std::move(same)));
  }
  co_await host::All(std::move(joins));
}

std::vector<broker::Directory*> ShardDirectories::Working() const {
  std::vector<broker::Directory*> working;
  for (const auto& directory : directories_) {
    if (directory->works()) working.push_back(directory.get());
  }
  return working;
}

void ShardDirectories::Fail(const DirectoryId& id, const Error& error) {
  if (!given_up_.insert(id).second) return;
  auto failed = std::ranges::find(directories_, id, [](const auto& d) { return d->id(); });
  CHECK(failed != directories_.end());
  broker::Directory& directory = **failed;
  directory.Fail(error);
  failed_(directory, error);
  node_.TellNode([id, error](ShardEvents& node) { node.DirectoryFailed(id, error); });
}

void ShardDirectories::ReportFailures() {
  for (const auto& directory : directories_) {
    if (!directory->works()) Fail(directory->id(), *directory->failure());
  }
}

host::Task<void> ShardDirectories::CloseJournals(bool owned) {
  std::vector<host::Task<bool>> closings;
  for (broker::Directory* directory : Working()) {
    if (directory->is_owner() != owned || directory->journal() == nullptr) continue;
    closings.push_back(CloseJournal(*directory));
  }
  co_await host::All(std::move(closings));
}

host::Task<void> ShardDirectories::Close() {
  co_await CloseJournals(/*owned=*/true);
  std::vector<host::Task<bool>> writes;
  for (broker::Directory* directory : Working()) {
    if (directory->is_owner()) writes.push_back(Write(host_, directory->high_watermarks()));
  }
  co_await host::All(std::move(writes));
}

}  // namespace weir::storage
