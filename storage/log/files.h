// SPDX-License-Identifier: Apache-2.0
// The disk's operations as this folder's coroutines await them; errors name the file.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/host/disk.h"
#include "common/host/strand.h"
#include "common/host/task.h"

namespace weir::log {

using FilePointer = std::shared_ptr<host::File>;

inline host::Task<Result<FilePointer>> OpenFile(host::Disk& disk, std::string path,
                                                host::OpenMode mode) {
  auto opened = co_await host::Await<Result<FilePointer>>(
      [&](auto done) { disk.Open(path, mode, std::move(done)); });
  if (!opened) co_return std::unexpected(opened.error().While("opening " + path));
  co_return std::move(*opened);
}

// Returns null if the file is missing.
inline host::Task<Result<FilePointer>> OpenIfPresent(host::Disk& disk, std::string path) {
  auto opened = co_await OpenFile(disk, std::move(path), host::OpenMode::kRead);
  if (!opened && opened.error().kind == Error::Kind::kNotFound) co_return FilePointer();
  co_return std::move(opened);
}

enum class PageCache : uint8_t { kUse, kBypass };

// A file that is null, or has vanished since it was opened, has no bytes.
inline host::Task<Result<Bytes>> ReadIfPresent(FilePointer file, uint64_t offset, size_t length,
                                               PageCache cache) {
  if (!file) co_return Bytes();
  auto read = co_await host::Await<Result<Bytes>>([&](auto done) {
    if (cache == PageCache::kBypass) return file->ReadUncached(offset, length, std::move(done));
    file->Read(offset, length, std::move(done));
  });
  if (!read && read.error().kind == Error::Kind::kNotFound) co_return Bytes();
  co_return std::move(read);
}

inline host::Task<Result<uint64_t>> SizeOfFile(FilePointer file) {
  co_return co_await host::Await<Result<uint64_t>>([&](auto done) { file->Size(std::move(done)); });
}

inline host::Task<Result<Bytes>> ReadFile(FilePointer file, uint64_t offset, size_t length) {
  co_return co_await host::Await<Result<Bytes>>(
      [&](auto done) { file->Read(offset, length, std::move(done)); });
}

inline host::Task<Result<void>> WriteFile(FilePointer file, uint64_t offset, Pieces pieces,
                                          host::WriteHint hint = host::WriteHint::kNone) {
  co_return co_await host::Await<Result<void>>(
      [&](auto done) { file->WriteHinted(offset, std::move(pieces), hint, std::move(done)); });
}

inline host::Task<Result<void>> WriteFileSynced(FilePointer file, uint64_t offset, Pieces pieces) {
  co_return co_await host::Await<Result<void>>(
      [&](auto done) { file->WriteSynced(offset, std::move(pieces), std::move(done)); });
}

inline host::Task<Result<void>> SyncFile(FilePointer file) {
  co_return co_await host::Await<Result<void>>([&](auto done) { file->Sync(std::move(done)); });
}

inline host::Task<Result<void>> TruncateFile(FilePointer file, uint64_t size) {
  co_return co_await host::Await<Result<void>>(
      [&](auto done) { file->Truncate(size, std::move(done)); });
}

inline host::Task<Result<void>> RemovePath(host::Disk& disk, std::string path) {
  auto removed =
      co_await host::Await<Result<void>>([&](auto done) { disk.Remove(path, std::move(done)); });
  if (!removed) co_return std::unexpected(removed.error().While("removing " + path));
  co_return Result<void>();
}

inline host::Task<Result<void>> RenamePath(host::Disk& disk, std::string from, std::string to) {
  auto renamed = co_await host::Await<Result<void>>(
      [&](auto done) { disk.Rename(from, to, std::move(done)); });
  if (!renamed) co_return std::unexpected(renamed.error().While("renaming " + from));
  co_return Result<void>();
}

inline host::Task<Result<void>> SyncFolderNames(host::Disk& disk, std::string path) {
  auto synced = co_await host::Await<Result<void>>(
      [&](auto done) { disk.SyncFolder(path, std::move(done)); });
  if (!synced) co_return std::unexpected(synced.error().While("syncing folder " + path));
  co_return Result<void>();
}

// Makes the folder and those above it.
inline host::Task<Result<void>> MakeFolder(host::Disk& disk, std::string path) {
  auto made = co_await host::Await<Result<void>>(
      [&](auto done) { disk.MakeFolder(path, std::move(done)); });
  if (!made) co_return std::unexpected(made.error().While("making folder " + path));
  co_return Result<void>();
}

// Runs them side by side; says what went wrong first in their order.
inline host::Task<Result<void>> AllOf(std::vector<host::Task<Result<void>>> tasks) {
  // In a precompiled header, clang 19 miscompiles a co_await whose result is bound to a reference.
  std::vector<Result<void>> results = co_await host::All(std::move(tasks));
  for (Result<void>& done : results) {
    if (!done) co_return std::move(done);
  }
  co_return Result<void>();
}

// The name of the folder, and of those above it.
inline host::Task<Result<void>> SyncNameOfFolder(host::Disk& disk, std::string path) {
  std::vector<host::Task<Result<void>>> synced;
  while (!path.empty()) {
    size_t slash = path.rfind('/');
    path = slash == std::string::npos ? "" : path.substr(0, slash);
    synced.push_back(SyncFolderNames(disk, path));
  }
  co_return co_await AllOf(std::move(synced));
}

inline host::Task<Result<Bytes>> ReadWholeFile(host::Disk& disk, std::string path) {
  // Most files that are read whole are small: their size need not be asked for.
  constexpr size_t kSmallBytes = 16 << 10;
  auto file = co_await OpenFile(disk, path, host::OpenMode::kRead);
  if (!file) co_return std::unexpected(file.error());
  auto bytes = co_await ReadFile(*file, 0, kSmallBytes);
  if (bytes && bytes->size() == kSmallBytes) {
    auto size = co_await SizeOfFile(*file);
    if (!size) co_return std::unexpected(size.error().While("reading " + path));
    bytes = co_await ReadFile(*file, 0, *size);
  }
  if (!bytes) co_return std::unexpected(bytes.error().While("reading " + path));
  co_return std::move(*bytes);
}

enum class Durability { kCached, kSynced };

// The file holds `text` and nothing else.
inline host::Task<Result<void>> WriteWholeFile(host::Disk& disk, std::string path, std::string text,
                                               Durability durability) {
  auto file = co_await OpenFile(disk, path, host::OpenMode::kCreate);
  if (!file) co_return std::unexpected(file.error());
  auto wrote = co_await TruncateFile(*file, 0);
  Pieces pieces = {Bytes::FromString(std::move(text))};
  if (wrote) wrote = co_await WriteFile(*file, 0, std::move(pieces));
  if (wrote && durability == Durability::kSynced) wrote = co_await SyncFile(*file);
  if (!wrote) co_return std::unexpected(wrote.error().While("writing " + path));
  co_return Result<void>();
}

}  // namespace weir::log
