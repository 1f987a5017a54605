// SPDX-License-Identifier: Apache-2.0
#include "common/identity/folder_marks.h"

#include <glog/logging.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <utility>

#include "common/identity/checksummed_file.h"

namespace weir::identity {
namespace {

constexpr char kFile[] = "marks";

std::optional<Marks::value_type> MarkOn(std::string_view line) {
  const size_t space = line.find(' ');
  if (space == std::string_view::npos) return std::nullopt;
  auto folder = DirectoryId::Parse(std::string(line.substr(0, space)));
  const std::string_view number = line.substr(space + 1);
  int64_t mark = 0;
  auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), mark);
  const bool is_mark = error == std::errc() && end == number.data() + number.size() && mark > 0;
  if (!folder || !is_mark) return std::nullopt;
  return Marks::value_type(*folder, LogIndex(mark));
}

LogIndex MarkOf(const Marks& marks, const DirectoryId& folder) {
  auto known = marks.find(folder);
  return known == marks.end() ? LogIndex(0) : known->second;
}

}  // namespace

std::string TextOf(const Marks& marks) {
  std::string text;
  for (const auto& [folder, mark] : marks) {
    text += folder.ToString() + " " + std::to_string(mark.value()) + "\n";
  }
  return text;
}

Result<Marks> MarksIn(std::string_view text) {
  Marks marks;
  while (!text.empty()) {
    const size_t end = text.find('\n');
    auto mark = end == std::string_view::npos ? std::nullopt : MarkOn(text.substr(0, end));
    if (!mark || !marks.insert(*mark).second) {
      return Fail(Error::Kind::kCorrupt, "the file 'marks' cannot be understood");
    }
    text.remove_prefix(end + 1);
  }
  return marks;
}

host::Task<Result<void>> FolderMarks::Read(Folder folder) {
  const auto text = co_await ReadChecksummedFile(folder.disk, kFile);
  auto marks = text ? MarksIn(*text) : std::unexpected(text.error());
  if (!marks && marks.error().kind == Error::Kind::kNotFound) co_return Result<void>();
  if (!marks && marks.error().kind == Error::Kind::kCorrupt) {
    LOG(ERROR) << "directory " << folder.id << ": " << marks.error()
               << ", so this start cannot tell whether the directory was restored from a backup";
    co_return Result<void>();
  }
  if (!marks) co_return std::unexpected(marks.error().While("reading the marks of a data folder"));
  for (const auto& [known, mark] : *marks) known_[known] = std::max(MarkOf(known_, known), mark);
  found_[folder.id] = std::move(*marks);
  co_return Result<void>();
}

LogIndex FolderMarks::LowestFound() const {
  LogIndex lowest = found_.empty() ? LogIndex(0) : LogIndex::Max();
  for (const auto& [folder, marks] : found_) {
    lowest = std::min(lowest, MarkOf(marks, folder));
  }
  return lowest;
}

LogIndex FolderMarks::ShownBy(const DirectoryId& folder) const {
  auto found = found_.find(folder);
  const LogIndex own = found == found_.end() ? LogIndex(0) : MarkOf(found->second, folder);
  LogIndex shown = own;
  if (own == LogIndex(0)) return shown;
  for (const auto& [sibling, marks] : found_) {
    if (!marks.contains(folder) || marks.at(folder) > own) continue;
    shown = std::max(shown, MarkOf(marks, sibling));
  }
  return shown;
}

host::Task<std::vector<Result<void>>> FolderMarks::Write(std::vector<Folder> folders,
                                                         LogIndex above) {
  LogIndex mark = above + 1;
  for (const auto& [folder, known] : known_) mark = std::max(mark, known + 1);
  // Of the others each says what is on their disks already: a crash may leave this one on some.
  std::vector<host::Task<Result<void>>> writes;
  for (const Folder& folder : folders) {
    Marks marks = known_;
    marks[folder.id] = mark;
    writes.push_back(ReplaceChecksummedFile(folder.disk, kFile, TextOf(marks)));
  }
  auto written = co_await host::All(std::move(writes));
  lowest_ = mark;
  bool is_news = false;
  for (size_t i = 0; i < folders.size(); ++i) {
    is_news = is_news || (written[i] && !known_.contains(folders[i].id));
    if (written[i]) known_[folders[i].id] = mark;
    lowest_ = std::min(lowest_, MarkOf(known_, folders[i].id));
  }
  // The others do not know of a new folder yet: if it went away now, it would come back as a copy.
  if (is_news && folders.size() > 1) co_return co_await Write(std::move(folders), mark);
  co_return written;
}

}  // namespace weir::identity
