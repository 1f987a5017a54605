// SPDX-License-Identifier: Apache-2.0
// What every ObjectStore guarantees.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/host/object_store.h"

namespace weir::host {

// A store with no objects, on the test's own thread.
class ObjectStoreWorld {
 public:
  virtual ~ObjectStoreWorld() = default;
  virtual ObjectStore& store() = 0;
  // Runs the store's strand until `holds`. Returns false if that does not happen.
  virtual bool RunUntil(const std::function<bool()>& holds) = 0;

  Result<void> Put(const std::string& key, Pieces content) {
    return Wait<void>([&](auto done) { store().Put(key, std::move(content), std::move(done)); });
  }
  Result<void> Put(const std::string& key, std::string content) {
    return Put(key, Pieces{Bytes::FromString(std::move(content))});
  }
  Result<std::string> Get(const std::string& key, std::optional<ByteRange> range = {}) {
    const auto read = Wait<Bytes>([&](auto done) { store().Get(key, range, std::move(done)); });
    if (!read) return std::unexpected(read.error());
    return read->ToString();
  }
  Result<ObjectListing> List(const ListRequest& request) {
    return Wait<ObjectListing>([&](auto done) { store().List(request, std::move(done)); });
  }
  Result<void> Delete(const std::string& key) {
    return Wait<void>([&](auto done) { store().Delete(key, std::move(done)); });
  }

 private:
  template <class T, class Start>
  Result<T> Wait(Start start) {
    auto result = std::make_shared<std::optional<Result<T>>>();
    start([result](Result<T> value) { *result = std::move(value); });
    EXPECT_FALSE(result->has_value()) << "called back within the call";
    EXPECT_TRUE(RunUntil([&] { return result->has_value(); }));
    return result->value_or(Fail(Error::Kind::kIo, "the store never called back"));
  }
};

template <class T>
std::optional<Error::Kind> KindOf(const Result<T>& result) {
  return result ? std::nullopt : std::optional(result.error().kind);
}

// Empty after a success.
template <class T>
std::string ErrorOf(const Result<T>& result) {
  return result ? "" : result.error().message;
}

using ObjectStoreWorldMaker = std::unique_ptr<ObjectStoreWorld> (*)();

class ObjectStoreContract : public testing::TestWithParam<ObjectStoreWorldMaker> {
 protected:
  void PutEach(const std::vector<std::string>& keys) {
    auto left = std::make_shared<size_t>(keys.size());
    for (const std::string& key : keys) {
      world_->store().Put(key, {Bytes::FromString(key)}, [left](const Result<void>& put) {
        EXPECT_EQ(ErrorOf(put), "");
        --*left;
      });
    }
    ASSERT_TRUE(world_->RunUntil([&] { return *left == 0; }));
  }

  const std::unique_ptr<ObjectStoreWorld> world_ = GetParam()();
};

TEST_P(ObjectStoreContract, ReturnsThePiecesOfAnObjectAsOne) {
  std::string large(3'000'000, '\0');
  for (size_t i = 0; i < large.size(); i += 7) large[i] = static_cast<char>(i % 251);
  const Pieces pieces = {Bytes::FromString("head"), Bytes(), Bytes::FromString(large),
                         Bytes::FromString("tail")};
  ASSERT_EQ(ErrorOf(world_->Put("a/b", pieces)), "");
  EXPECT_TRUE(world_->Get("a/b") == "head" + large + "tail");
  EXPECT_TRUE(world_->Get("a/b", ByteRange{4, large.size()}) == large);
}

TEST_P(ObjectStoreContract, StoresAnEmptyObject) {
  ASSERT_EQ(ErrorOf(world_->Put("empty", Pieces())), "");
  EXPECT_EQ(world_->Get("empty"), "");
}

TEST_P(ObjectStoreContract, ShortensARangeOnlyAtTheEndOfTheObject) {
  ASSERT_EQ(ErrorOf(world_->Put("digits", "0123456789")), "");
  EXPECT_EQ(world_->Get("digits", ByteRange{2, 3}), "234");
  EXPECT_EQ(world_->Get("digits", ByteRange{9, 1}), "9");
  EXPECT_EQ(world_->Get("digits", ByteRange{7, 100}), "789");
  EXPECT_EQ(world_->Get("digits", ByteRange{0, 100}), "0123456789");
  EXPECT_EQ(KindOf(world_->Get("digits", ByteRange{11, 1})), Error::Kind::kInvalid);
  EXPECT_EQ(KindOf(world_->Get("digits", ByteRange{2, 0})), Error::Kind::kInvalid);
}

TEST_P(ObjectStoreContract, DeletesAnObjectWhetherOrNotItExists) {
  EXPECT_EQ(KindOf(world_->Get("key")), Error::Kind::kNotFound);
  EXPECT_EQ(ErrorOf(world_->Delete("key")), "");
  PutEach({"key", "key2"});
  EXPECT_EQ(ErrorOf(world_->Delete("key")), "");
  EXPECT_EQ(KindOf(world_->Get("key", ByteRange{0, 1})), Error::Kind::kNotFound);
  EXPECT_THAT(world_->List({}).value().objects, testing::ElementsAre(ListedObject{"key2", 4}));
}

TEST_P(ObjectStoreContract, ListsKeysAndFoldersUnderAPrefix) {
  PutEach({"t/b/2", "t/b/1", "t/a/1", "t/file", "tt", "u/1"});
  const ObjectListing flat = world_->List({.prefix = "t/"}).value();
  EXPECT_EQ(flat.objects,
            (std::vector<ListedObject>{{"t/a/1", 5}, {"t/b/1", 5}, {"t/b/2", 5}, {"t/file", 6}}));
  EXPECT_THAT(flat.folders, testing::IsEmpty());
  EXPECT_EQ(flat.continuation, "");
  const ObjectListing grouped = world_->List({.prefix = "t/", .groups_folders = true}).value();
  EXPECT_THAT(grouped.objects, testing::ElementsAre(ListedObject{"t/file", 6}));
  EXPECT_THAT(grouped.folders, testing::ElementsAre("t/a/", "t/b/"));
  EXPECT_THAT(world_->List({.prefix = "nothing/"}).value().objects, testing::IsEmpty());
}

TEST_P(ObjectStoreContract, ListsManyKeysInPages) {
  std::vector<std::string> keys;
  for (int i = 0; i < 1003; ++i) keys.push_back("many/" + std::to_string(10'000 + i));
  PutEach(keys);
  std::vector<std::string> listed;
  ListRequest request{.prefix = "many/"};
  do {
    const ObjectListing page = world_->List(request).value();
    EXPECT_LE(page.objects.size(), 1000U);
    for (const ListedObject& object : page.objects) listed.push_back(object.key);
    request.continuation = page.continuation;
  } while (!request.continuation.empty() && listed.size() <= keys.size());
  EXPECT_EQ(listed, keys);
}

TEST_P(ObjectStoreContract, AcceptsKeysThatNeedEscaping) {
  const std::string key = "a b+c=d&e/<f>%2F~._-";
  PutEach({key});
  EXPECT_EQ(world_->Get(key), key);
  EXPECT_THAT(world_->List({.prefix = "a b+c=d&e/"}).value().objects,
              testing::ElementsAre(ListedObject{key, key.size()}));
}

}  // namespace weir::host
