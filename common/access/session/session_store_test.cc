// SPDX-License-Identifier: Apache-2.0
#include "common/access/session/session_store.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>

namespace weir::access {
namespace {

using std::chrono::milliseconds;

Session SessionFor(const std::string& user) {
  return {std::make_shared<security::Identity>(security::Identity{.principal = "User:" + user})};
}

TEST(SessionStore, EndsASessionThatIsIdleOrOld) {
  SessionStore store;
  const Instant start;
  store.Add("idle", SessionFor("alice"), start);
  store.Add("busy", SessionFor("alice"), start);
  EXPECT_FALSE(store.Use("unknown", start));
  EXPECT_FALSE(store.Use("idle", start + SessionStore::kIdleMax));
  const Instant end = start + SessionStore::kLifetimeMax;
  for (Instant now = start; now < end; now = now + SessionStore::kIdleMax / 2) {
    ASSERT_TRUE(store.Use("busy", now));
  }
  EXPECT_FALSE(store.Use("busy", end));
}

TEST(SessionStore, LetsAUserDisplaceOnlyItsOwnLeastRecentlyUsedSession) {
  SessionStore store;
  Instant now;
  store.Add("bob", SessionFor("bob"), now);
  store.Add("used", SessionFor("alice"), now);
  for (size_t i = 0; i < SessionStore::kSessionsPerUserMax; ++i) {
    store.Add(std::to_string(i), SessionFor("alice"), now = now + milliseconds(1));
    EXPECT_TRUE(store.Use("used", now = now + milliseconds(1)));
  }
  EXPECT_FALSE(store.Use("0", now));
  EXPECT_TRUE(store.Use("1", now));
  EXPECT_TRUE(store.Use("bob", now));
}

TEST(SessionStore, IsBoundedAcrossUsers) {
  SessionStore store;
  Instant now;
  for (size_t i = 0; i <= SessionStore::kSessionsMax; ++i) {
    store.Add(std::to_string(i), SessionFor(std::to_string(i)), now = now + milliseconds(1));
  }
  EXPECT_FALSE(store.Use("0", now));
  EXPECT_TRUE(store.Use("1", now));
}

}  // namespace
}  // namespace weir::access
