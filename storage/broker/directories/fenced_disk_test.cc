// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/directories/fenced_disk.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/disk.h"
#include "storage/log/memory_disk.h"
#include "storage/log/open_files.h"

namespace weir::broker {
namespace {

// Responds to a read with where it would have come from.
class CachedFile : public host::File {
 public:
  void Read(uint64_t /*offset*/, size_t /*length*/, Callback<void(Result<Bytes>)> done) override {
    done(Bytes::FromString("cache"));
  }
  void ReadUncached(uint64_t /*offset*/, size_t /*length*/,
                    Callback<void(Result<Bytes>)> done) override {
    done(Bytes::FromString("device"));
  }
  void Write(uint64_t /*offset*/, Pieces /*data*/, Callback<void(Result<void>)> /*done*/) override {
  }
  void WriteSynced(uint64_t /*offset*/, Pieces /*data*/,
                   Callback<void(Result<void>)> /*done*/) override {}
  void Sync(Callback<void(Result<void>)> /*done*/) override {}
  void Truncate(uint64_t /*size*/, Callback<void(Result<void>)> /*done*/) override {}
  void Size(Callback<void(Result<uint64_t>)> /*done*/) override {}
};

class CachedDisk : public log::MemoryWorld {
 public:
  using MemoryWorld::Open;
  void Open(std::string /*path*/, host::OpenMode /*mode*/,
            Callback<void(Result<std::shared_ptr<host::File>>)> done) override {
    Post([done = std::move(done)]() mutable { done(std::make_shared<CachedFile>()); });
  }
};

TEST(FencedDisk, PassesAnUncachedReadOnAsOpenFilesDoesAboveIt) {
  CachedDisk world;
  FencedDisk fenced(world, world, [](const Error& error) { ADD_FAILURE() << error; });
  log::OpenFiles files(fenced, world, 1);
  std::shared_ptr<host::File> file;
  files.Open("f", host::OpenMode::kWrite, [&](const auto& opened) { file = opened.value(); });
  world.RunAll();
  std::string source;
  file->ReadUncached(0, 1, [&](const Result<Bytes>& read) { source = read.value().ToString(); });
  world.RunAll();
  EXPECT_EQ(source, "device");
}

}  // namespace
}  // namespace weir::broker
