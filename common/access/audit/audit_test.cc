// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "common/access/audit/audit_log.h"
#include "common/access/audit/audit_queue.h"
#include "common/access/audit/audit_sink.h"
#include "common/access/audit/repeat_window.h"
#include "common/security/identity.h"
#include "tests/sim/world.h"

namespace weir::access {
namespace {

using nlohmann::json;
using std::chrono::seconds;
using testing::HasSubstr;

class Audit : public testing::Test, public AuditSink {
 protected:
  Audit() {
    alice_.identity = std::make_shared<security::Identity>(
        security::Identity{.principal = "User:alice", .method = security::LoginMethod::kPassword});
  }

  const AuditEvents& events() const override { return events_; }
  const std::string& process_name() const override { return name_; }
  void Write(AuditBatch batch) override {
    for (const std::string& line : batch.lines) lines_.push_back(json::parse(line));
    counts_ += batch.counts;
  }

  void Record(AuditLog& log, const std::string& topic, AuditOutcome outcome) {
    log.Record(AuthorizationEvent{alice_, "Produce", security::Operation::kWrite,
                                  security::Resource::Topic(topic), outcome, "no ACL matches"});
  }

  int64_t Total(const std::string& event) const {
    int64_t total = 0;
    for (const json& line : lines_) total += line["event"] == event ? int64_t{line["count"]} : 0;
    return total;
  }

  sim::World world_{1};
  host::Host host_ = world_.AddProcess("node-1").host();
  const std::string name_ = "node-1";
  AuditEvents events_{.logins = true, .denials = true, .changes = true};
  host::Caller alice_{.address = "[::1]:50000", .client_id = "app", .listener = "kafka"};
  std::vector<json> lines_;
  AuditCounts counts_;
};

TEST_F(Audit, ADenialSaysWhoDidWhatFromWhere) {
  AuditLog log(host_, this);
  Record(log, "orders", AuditOutcome::kDenied);
  world_.RunFor(seconds(1));
  ASSERT_EQ(lines_.size(), 1U);
  EXPECT_THAT(std::string(lines_[0]["time"]), testing::MatchesRegex("....-..-..T..:..:..\\....Z"));
  lines_[0].erase("time");
  EXPECT_EQ(lines_[0], json::parse(R"({"process": "node-1", "event": "authorization",
      "outcome": "denied", "principal": "User:alice", "method": "password", "address": "::1",
      "listener": "kafka", "client_id": "app", "action": "Produce", "operation": "WRITE",
      "resource_type": "TOPIC", "resource": "orders", "reason": "no ACL matches", "count": 1})"));
}

TEST_F(Audit, RepeatsAreFoldedAndNoneIsLost) {
  AuditLog log(host_, this);
  for (int second = 0; second < 90; ++second) {
    alice_.address = "10.0.0.1:" + std::to_string(50000 + second);
    for (int i = 0; i < 10; ++i) Record(log, "orders", AuditOutcome::kWouldDeny);
    world_.RunFor(seconds(1));
  }
  log.Flush();
  EXPECT_EQ(lines_.size(), 4U);
  EXPECT_EQ(Total("authorization"), 900);
  EXPECT_EQ(counts_.would_deny, 900);
}

TEST_F(Audit, GrantsAreWrittenOnlyOnRequest) {
  AuditLog without(host_, this);
  events_.grants = true;
  AuditLog with(host_, this);
  Record(without, "a", AuditOutcome::kAllowed);
  Record(with, "b", AuditOutcome::kAllowed);
  world_.RunFor(seconds(1));
  ASSERT_EQ(lines_.size(), 1U);
  EXPECT_EQ(lines_[0]["resource"], "b");
}

TEST_F(Audit, AFloodOfFailedLoginsIsCountedAndHidesNothingElse) {
  AuditLog log(host_, this);
  const host::Caller stranger{.address = "10.0.0.9:1"};
  for (size_t i = 0; i < RepeatWindow::kEntriesMax + 100; ++i) {
    log.Record(LoginEvent{stranger, "PLAIN", "user" + std::to_string(i), "no such user"});
  }
  Record(log, "orders", AuditOutcome::kDenied);
  log.Record(ChangeEvent{alice_, "DeleteTopic", "name: \"topics/a\"", ""});
  world_.RunFor(seconds(1));
  EXPECT_EQ(Total("dropped"), 100);
  EXPECT_EQ(counts_.dropped, 100);
  EXPECT_EQ(Total("authorization"), 1);
  EXPECT_EQ(Total("change"), 1);
}

TEST_F(Audit, APeersTextCannotForgeALine) {
  const std::string name = "x\n{\"event\":\"change\"}\x1b[2J\xff" + std::string(5000, 'a');
  const AuditEntry entry = EntryOf(LoginEvent{alice_, "PLAIN\r\n", name, "wrong\npassword"});
  for (const std::string& line : {JsonLineOf(entry, "node-1", {}, 1), SentenceOf(entry)}) {
    EXPECT_EQ(line.find_first_of("\r\n\x1b\xff"), std::string::npos) << line;
    EXPECT_LT(line.size(), 1000U);
  }
}

TEST_F(Audit, AQueueRetriesInOrderAndReportsWhatDidNotFit) {
  bool is_down = true;
  std::vector<std::string> written;
  AuditQueue queue(host_, name_, "the file", [&](std::vector<std::string> lines, auto done) {
    if (!is_down) written.insert(written.end(), lines.begin(), lines.end());
    const Result<void> how = is_down ? Fail(Error::Kind::kFull, "no space") : Result<void>();
    host_.strand.Post([how, done = std::move(done)]() mutable { done(how); });
  });
  const size_t line_bytes = AuditQueue::kBytesMax / 16;
  for (char c = 'a'; c < 'a' + 19; ++c) queue.Add({std::string(line_bytes, c)});
  world_.RunFor(seconds(10));
  EXPECT_EQ(queue.dropped(), 3);
  EXPECT_EQ(queue.failure(), "cannot write to the file: no space");

  is_down = false;
  world_.RunFor(seconds(2));
  EXPECT_EQ(queue.failure(), "");
  ASSERT_EQ(written.size(), 17U);
  for (size_t i = 0; i < 16; ++i) EXPECT_EQ(written[i].front(), static_cast<char>('a' + i));
  EXPECT_THAT(written.back(),
              HasSubstr(R"("reason":"the buffer for the file was full","count":3)"));
}

}  // namespace
}  // namespace weir::access
