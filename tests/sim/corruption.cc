// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/corruption.h"

#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/records/batch.h"

namespace weir::sim {
namespace {

constexpr size_t kSectorBytes = 512;
constexpr size_t kBlockBytes = 4096;
constexpr int kDrawsMax = 20;
// The lowest bytes of a batch's offset, length and leader epoch. Its checksum does not cover them,
// and a wrong value there looks plausible.
constexpr std::array<size_t, 4> kUncheckedBytes = {7, 7, 11, 15};

constexpr auto kKindNames =
    std::to_array<std::string_view>({"flipped bit", "zeroed sector", "random sector", "lost write",
                                     "misdirected write", "short file", "missing file"});

template <class Range>
auto DrawOne(Chance& chance, const Range& range) {
  return range[chance.Below(range.size())];
}

// One of the last three in half of the draws.
template <class Range>
auto DrawLate(Chance& chance, const Range& range) {
  const size_t among = chance.Coin() ? std::min<size_t>(3, range.size()) : range.size();
  return range[range.size() - 1 - chance.Below(among)];
}

std::string_view ContentsOf(const FileTree& files, const std::string& path) {
  const std::shared_ptr<Node> node = files.Find(path);
  return node == nullptr ? std::string_view() : node->content.now();
}

// Without the offset in its name: "partitions/x-0/.log".
std::string SeriesOf(const std::string& path) {
  const size_t name = path.rfind('/') + 1;
  const size_t rest = std::min(path.find_first_not_of("0123456789", name), path.size());
  return path.substr(0, name) + path.substr(rest);
}

// Each kind of file has its share, however many files there are of the others.
std::string DrawPath(Chance& chance, std::span<const std::string> paths) {
  std::map<std::string, std::map<std::string, std::vector<std::string>>> kinds;
  for (const std::string& path : paths) {
    const std::string series = SeriesOf(path);
    kinds[series.substr(series.rfind('/') + 1)][series].push_back(path);
  }
  std::vector<std::string> lots;
  for (const auto& [kind, series] : kinds) {
    const bool has_batches = kind == ".log" || kind == "journal";
    lots.insert(lots.end(), has_batches ? 6 : 1 + static_cast<size_t>(kind == ".batchindex"), kind);
  }
  const auto& series = kinds[DrawOne(chance, lots)];
  const auto drawn = std::next(series.begin(), static_cast<ptrdiff_t>(chance.Below(series.size())));
  if (chance.Coin()) return DrawOne(chance, drawn->second);
  // The log start offset lies in the first segment.
  return chance.Happens(0.3) ? drawn->second.front() : drawn->second.back();
}

std::vector<size_t> BatchPositions(std::string_view segment) {
  std::vector<size_t> positions;
  size_t position = 0;
  records::BatchRun run(Bytes::FromString(std::string(segment)));
  for (auto batch = run.Next(); batch && *batch; batch = run.Next()) {
    positions.push_back(position);
    position += (*batch)->bytes.size();
  }
  return positions;
}

// With the size of `now`. What was not written yet reads as zeros.
std::string Padded(std::string_view earlier, std::string_view now) {
  std::string padded(earlier);
  padded.resize(now.size());
  return padded;
}

// The bytes that differ, at most one of each sector.
std::vector<size_t> Changes(Chance& chance, std::string_view now, std::string_view earlier) {
  const std::string padded = Padded(earlier, now);
  std::vector<size_t> changes;
  for (size_t sector = 0; sector < now.size(); sector += kSectorBytes) {
    const std::string_view bytes = now.substr(sector, kSectorBytes);
    if (padded.compare(sector, bytes.size(), bytes) == 0) continue;
    size_t at = chance.Below(bytes.size());
    while (bytes[at] == padded[sector + at]) at = (at + 1) % bytes.size();
    changes.push_back(sector + at);
  }
  return changes;
}

// A journal is mostly zeros, and its last frame may be anywhere, so this looks for what changed.
size_t DrawPosition(Chance& chance, const std::string& path, std::string_view now,
                    std::string_view earlier) {
  if (IsSegment(path) && chance.Coin()) {
    const std::vector<size_t> batches = BatchPositions(now);
    const size_t byte =
        chance.Coin() ? DrawOne(chance, kUncheckedBytes) : chance.Below(records::kHeaderBytes);
    if (!batches.empty()) return DrawLate(chance, batches) + byte;
  }
  std::vector<size_t> changes;
  if (chance.Coin()) changes = Changes(chance, now, earlier);
  if (changes.empty()) changes = Changes(chance, now, "");
  return changes.empty() ? chance.Below(now.size()) : DrawLate(chance, changes);
}

// The file keeps its size.
void Overwrite(std::string& contents, size_t position, std::string_view bytes) {
  bytes = bytes.substr(0, contents.size() - position);
  contents.replace(position, bytes.size(), bytes);
}

std::string RandomSector(Chance& chance) {
  std::string sector(kSectorBytes, '\0');
  std::ranges::generate(sector, [&] { return static_cast<char>(chance.Next()); });
  return sector;
}

// A sector of the same file looks more plausible than one of another.
std::string_view OtherSector(Chance& chance, const FileTree& files, const std::string& path) {
  const std::string source = chance.Coin() ? path : DrawOne(chance, files.Files());
  const std::string_view contents = ContentsOf(files, source);
  if (contents.empty()) return {};
  const size_t position = DrawPosition(chance, source, contents, "");
  return contents.substr(position - (position % kSectorBytes), kSectorBytes);
}

std::string Corrupted(Chance& chance, CorruptionKind kind, const std::string& path,
                      const FileTree& files, std::string_view earlier) {
  std::string contents(ContentsOf(files, path));
  if (contents.empty()) return contents;
  const size_t position = DrawPosition(chance, path, contents, earlier);
  const size_t sector = position - (position % kSectorBytes);
  const size_t block = position - (position % kBlockBytes);
  switch (kind) {
    case CorruptionKind::kFlippedBit:
      contents[position] = static_cast<char>(contents[position] ^ (1 << chance.Below(8)));
      break;
    case CorruptionKind::kZeroedSector:
      Overwrite(contents, sector, std::string(kSectorBytes, '\0'));
      break;
    case CorruptionKind::kRandomSector:
      Overwrite(contents, sector, RandomSector(chance));
      break;
    case CorruptionKind::kLostWrite:
      if (chance.Coin()) return std::string(earlier);
      Overwrite(contents, block, Padded(earlier, contents).substr(block, kBlockBytes));
      break;
    case CorruptionKind::kMisdirectedWrite:
      Overwrite(contents, sector, OtherSector(chance, files, path));
      break;
    case CorruptionKind::kShortFile: {
      // At the end of a batch, nothing in the segment itself shows that more had followed.
      const std::vector<size_t> batches = BatchPositions(contents);
      contents.resize(!batches.empty() && chance.Coin() ? DrawLate(chance, batches) : position);
      break;
    }
    case CorruptionKind::kMissingFile:
      return "";
  }
  return contents;
}

void Store(const Corruption& corruption, FileTree& files) {
  if (corruption.kind == CorruptionKind::kMissingFile) {
    CHECK(files.Remove(corruption.path));
    return;
  }
  Content& content = files.Find(corruption.path)->content;
  content.Truncate(0);
  content.Write(0, corruption.after);
}

}  // namespace

size_t Corruption::from() const {
  return static_cast<size_t>(std::ranges::mismatch(before, after).in1 - before.begin());
}

size_t Corruption::to() const {
  if (before.size() != after.size()) return std::max(before.size(), after.size());
  return static_cast<size_t>(before.rend() -
                             std::mismatch(before.rbegin(), before.rend(), after.rbegin()).first);
}

std::ostream& operator<<(std::ostream& out, const Corruption& corruption) {
  return out << kKindNames.at(static_cast<size_t>(corruption.kind)) << " in " << corruption.path
             << ", bytes [" << corruption.from() << ", " << corruption.to() << ") of "
             << corruption.before.size();
}

bool IsSegment(std::string_view path) { return path.ends_with(".log"); }

std::optional<Corruption> CorruptFile(Chance& chance, FileTree& files, const FileTree& earlier,
                                      std::span<const std::string> paths) {
  for (int draw = 0; draw < kDrawsMax && !paths.empty(); ++draw) {
    const std::string path = DrawPath(chance, paths);
    const auto kind = chance.Happens(0.2)
                          ? CorruptionKind::kFlippedBit
                          : static_cast<CorruptionKind>(chance.Below(kKindNames.size()));
    Corruption corruption{.kind = kind,
                          .path = path,
                          .before = std::string(ContentsOf(files, path)),
                          .after = Corrupted(chance, kind, path, files, ContentsOf(earlier, path))};
    if (corruption.after == corruption.before && kind != CorruptionKind::kMissingFile) continue;
    Store(corruption, files);
    return corruption;
  }
  return std::nullopt;
}

std::optional<Corruption> CorruptOpenSegment(Chance& chance, SimDisk& disk,
                                             std::span<const std::string> paths) {
  std::vector<std::string> segments;
  std::ranges::copy_if(paths, std::back_inserter(segments), IsSegment);
  if (segments.empty()) return std::nullopt;
  Corruption corruption{.path = DrawOne(chance, segments)};
  corruption.before = disk.Contents(corruption.path);
  if (corruption.before.empty()) return std::nullopt;
  const size_t position = DrawPosition(chance, corruption.path, corruption.before, "");
  disk.CorruptByte(corruption.path, position);
  if (chance.Coin()) {
    corruption.kind = CorruptionKind::kRandomSector;
    const size_t sector = position - (position % kSectorBytes);
    for (size_t at = sector; at < std::min(sector + kSectorBytes, corruption.before.size()); ++at) {
      if (at != position && chance.Coin()) disk.CorruptByte(corruption.path, at);
    }
  }
  corruption.after = disk.Contents(corruption.path);
  return corruption;
}

}  // namespace weir::sim
