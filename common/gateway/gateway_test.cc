// SPDX-License-Identifier: Apache-2.0
#include "common/gateway/gateway.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/edge/methods.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/process.pb.h"
#include "proto/admin/records.pb.h"
#include "proto/admin/security.pb.h"
#include "proto/log/log.pb.h"

namespace weir::gateway {
namespace {

namespace v1 = admin::v1;
using testing::HasSubstr;

struct QueuedWork : host::Work {
  void Run(Callback<void()> job, Callback<void()> done) override {
    queue.emplace_back(std::move(job), std::move(done));
  }
  void RunAll() {
    for (; !queue.empty(); queue.pop_front()) {
      queue.front().first();
      queue.front().second();
    }
  }

  std::deque<std::pair<Callback<void()>, Callback<void()>>> queue;
};

class HttpGateway : public testing::Test {
 protected:
  void SetUp() override {
    // Mentioning a message links the descriptors of its file.
    v1::SetLogLevelRequest::descriptor();
    log::v1::FetchRequest::descriptor();
    for (const std::string name : {"Topics/CreateTopic", "Topics/ListTopics", "Groups/SeekGroup",
                                   "Acls/ListAcls", "Users/CreateUser", "Processes/SetLogLevel",
                                   "Records/ListOffsets", "Records/DownloadRecord"}) {
      methods_["/weir.admin.v1." + name] = RecordingMethod();
    }
    methods_["/weir.log.v1.Log/Fetch"] = RecordingMethod();
    gateway_.emplace(work_, methods_, false);
  }

  host::UnaryMethod RecordingMethod() {
    return [this](const host::Caller&, Bytes request, host::Reply reply) {
      requests_.push_back(std::move(request));
      if (is_holding_) return held_.push_back(std::move(reply));
      reply(status_, reply_);
    };
  }

  void Start(http::Request request) {
    response_ = {.status = 0};
    gateway_->Serve(std::move(request),
                    [this](http::Response response) { response_ = std::move(response); });
  }
  int Send(http::Request request) {
    Start(std::move(request));
    work_.RunAll();
    return response_.status;
  }
  static http::Request PostOf(const std::string& method, std::string body) {
    return {.method = "POST",
            .path = "/api/weir.admin.v1." + method,
            .body = Bytes::FromString(std::move(body))};
  }
  int Post(const std::string& method, std::string body) {
    return Send(PostOf(method, std::move(body)));
  }
  int Get(const std::string& method, std::string query = "") {
    return Send({"GET", "/api/weir.admin.v1." + method, std::move(query)});
  }
  std::string body() const { return response_.body.ToString(); }

  template <class Message>
  Message LastRequest() const {
    Message message;
    EXPECT_TRUE(!requests_.empty() && edge::Decode(requests_.back(), &message));
    return message;
  }

  QueuedWork work_;
  host::Methods methods_;
  std::optional<Gateway> gateway_;
  std::vector<Bytes> requests_;
  host::CallStatus status_;
  Pieces reply_;
  http::Response response_;
  bool is_holding_ = false;
  std::vector<host::Reply> held_;
};

TEST_F(HttpGateway, NeverRoundsA64BitNumber) {
  for (const std::string offset : {"9007199254740993", R"("9007199254740993")"}) {
    ASSERT_EQ(Post("Groups/SeekGroup", R"({"offset":)" + offset + "}"), 200);
    EXPECT_EQ(LastRequest<v1::SeekGroupRequest>().offset(), 9007199254740993);
  }
  v1::ListTopicsResponse topics;
  topics.set_metadata_index(9007199254740993);
  reply_ = edge::Encode(topics);
  ASSERT_EQ(Post("Topics/ListTopics", ""), 200);
  EXPECT_THAT(body(), AllOf(HasSubstr(R"("metadata_index":"9007199254740993")"),
                            HasSubstr(R"("topics":[])"), HasSubstr(R"("next_page_token":"")")));
}

TEST_F(HttpGateway, ReadsFieldsFromTheQuery) {
  ASSERT_EQ(Get("Records/ListOffsets", "name=topics%2Fa&partitions=3&partitions=1&pageSize=7"),
            200);
  EXPECT_EQ(LastRequest<v1::ListOffsetsRequest>().ShortDebugString(),
            R"(name: "topics/a" page_size: 7 partitions: 3 partitions: 1)");
  ASSERT_EQ(Get("Acls/ListAcls", "matching.principal=User:a+b"), 200);
  EXPECT_EQ(LastRequest<v1::ListAclsRequest>().matching().principal(), "User:a b");
  ASSERT_EQ(Get("Topics/ListTopics", "read_mask=topics.name,next_page_token"), 200);
  EXPECT_THAT(LastRequest<v1::ListTopicsRequest>().read_mask().paths(),
              testing::ElementsAre("topics.name", "next_page_token"));
  for (const char* query : {"filter=%FF", "filter=%", "filter=a&filter=b", "filter.a=b", "a=b"}) {
    EXPECT_EQ(Get("Topics/ListTopics", query), 400) << query;
  }
}

TEST_F(HttpGateway, SaysWhichFieldIsWrongAndWhatWouldBeRight) {
  std::string wide = R"({"configs":[{})";
  for (int i = 0; i < 100'000; ++i) wide += ",{}";
  const std::vector<std::pair<std::string, std::string>> cases = {
      {R"({"topik":"a"})", R"(did you mean \"topic\"?); CreateTopicRequest has the fields topic,)"},
      {R"({"configs":[{},{"kye":"a"}]})", R"(unknown field \"configs[1].kye\")"},
      {R"({"configs":"a"})", R"(\"configs\" must be an array)"},
      {R"({"partition_count":3000000000})",
       R"(\"partition_count\" must be a number of type int32)"},
      {R"({"validate_only":"perhaps"})", "must be true or false"},
      {R"({"request_id":"!"})", "must be a string in base64"},
      {R"({"topic":"a",})", "not valid JSON in UTF-8: see byte 14"},
      {"topic=a", "must be a JSON object"},
      {R"({"a":)" + std::string(100'000, '['), "nested 32 deep"},
      {wide + "]}", "may have 100000 values"}};
  for (const auto& [json, expected] : cases) {
    EXPECT_EQ(Post("Topics/CreateTopic", json), 400) << expected;
    EXPECT_THAT(body(), HasSubstr(expected));
  }
  Post("Groups/SeekGroup", R"({"offset":1,"timestamp_ms":2})");
  EXPECT_THAT(body(), HasSubstr("set only one of"));
  Get("Acls/ListAcls", "matching.permission=maybe");
  EXPECT_THAT(body(),
              AllOf(HasSubstr(R"(\"matching.permission\" must be one of)"), HasSubstr("DENY")));
  EXPECT_TRUE(requests_.empty());
}

TEST_F(HttpGateway, NeverQuotesAValue) {
  for (const char* json : {R"({"password":271828})", R"({"password":"271828" x})"}) {
    EXPECT_EQ(Post("Users/CreateUser", json), 400);
    EXPECT_THAT(body(), Not(HasSubstr("271828")));
  }
}

TEST_F(HttpGateway, ChangesNothingOnGet) {
  EXPECT_EQ(Get("Topics/CreateTopic", "topic=a"), 405);
  EXPECT_EQ(Get("Processes/SetLogLevel", "level=debug"), 405);
  EXPECT_TRUE(requests_.empty());
}

TEST_F(HttpGateway, DoesNotIgnoreTheQueryOfAPost) {
  http::Request request = PostOf("Topics/CreateTopic", R"({"topic":"a"})");
  request.query = "validate_only=true";
  EXPECT_EQ(Send(request), 400);
  EXPECT_TRUE(requests_.empty());
}

TEST_F(HttpGateway, AllowsOnlyReadsAndDryRunsWhenReadOnly) {
  gateway_.emplace(work_, methods_, true);
  EXPECT_EQ(Post("Topics/CreateTopic", R"({"topic":"a"})"), 403);
  EXPECT_EQ(Post("Processes/SetLogLevel", R"({"level":"debug"})"), 403);
  EXPECT_TRUE(requests_.empty());
  EXPECT_EQ(Post("Topics/CreateTopic", R"({"topic":"a","validate_only":true})"), 200);
  EXPECT_EQ(Post("Topics/ListTopics", "{}"), 200);
}

TEST_F(HttpGateway, ServesOnlyAdminMethodsAndSuggestsTheNearest) {
  EXPECT_EQ(Send({"POST", "/api/weir.log.v1.Log/Fetch"}), 404);
  for (const char* path : {"/api/weir.admin.v1.Topics/ListTopic", "/api/Topics/ListTopics/"}) {
    EXPECT_EQ(Send({"GET", path}), 404);
    EXPECT_THAT(body(), HasSubstr("did you mean weir.admin.v1.Topics/ListTopics?"));
  }
  EXPECT_EQ(Send({"GET", "/api"}), 200);
  EXPECT_THAT(body(), HasSubstr(R"("changes":true,"name":"weir.admin.v1.Topics/CreateTopic")"));
  EXPECT_THAT(body(), Not(HasSubstr("weir.log")));
}

TEST_F(HttpGateway, PassesOnAnErrorWithItsReasonAndHints) {
  status_ = edge::ToStatus({ErrorCode::kTopicAlreadyExists, "a"}, {{"topic", "a"}});
  status_.message += '\xFF';
  EXPECT_EQ(Post("Topics/CreateTopic", "{}"), 409);
  EXPECT_EQ(body(), R"({"code":"already_exists","message":"a)"
                    "\uFFFD"
                    R"(","metadata":{"topic":"a"},"reason":"TOPIC_ALREADY_EXISTS"})"
                    "\n");
}

TEST_F(HttpGateway, SendsBareBytesAsAnAttachmentOnGet) {
  v1::DownloadRecordResponse download;
  download.set_data("<b>\xFF");
  reply_ = edge::Encode(download);
  ASSERT_EQ(Get("Records/DownloadRecord"), 200);
  EXPECT_EQ(body(), download.data());
  EXPECT_EQ(response_.type, "application/octet-stream");
  EXPECT_EQ(response_.headers, (http::Headers{{"Content-Disposition", "attachment"}}));
  ASSERT_EQ(Post("Records/DownloadRecord", "{}"), 200);
  EXPECT_EQ(body(), "{\"data\":\"PGI+/w==\"}\n");
}

TEST_F(HttpGateway, TranslatesLargeMessagesBesideTheStrand) {
  Start(PostOf("Topics/ListTopics", R"({"filter":")" + std::string(10'000, 'a') + "\"}"));
  EXPECT_TRUE(requests_.empty());
  work_.RunAll();
  EXPECT_EQ(response_.status, 200);

  v1::ListTopicsResponse topics;
  topics.set_next_page_token(std::string(10'000, 'a'));
  reply_ = edge::Encode(topics);
  Start(PostOf("Topics/ListTopics", "{}"));
  EXPECT_EQ(response_.status, 0);
  work_.RunAll();
  EXPECT_EQ(response_.status, 200);
}

TEST_F(HttpGateway, DoesNotReadForAClientThatHasLeft) {
  http::Request request = PostOf("Topics/ListTopics", "{}");
  request.connection = std::make_shared<http::ConnectionStatus>();
  request.connection->is_open = false;
  Send(request);
  EXPECT_TRUE(requests_.empty());
}

TEST_F(HttpGateway, BoundsItsCallsAndAnswersThoseThatAreDropped) {
  is_holding_ = true;
  for (size_t i = 0; i < Gateway::kCallsMax; ++i) ASSERT_EQ(Get("Topics/ListTopics"), 0);
  EXPECT_EQ(Get("Topics/ListTopics"), 503);
  held_.clear();
  EXPECT_THAT(body(), HasSubstr("abandoned"));
  is_holding_ = false;
  EXPECT_EQ(Get("Topics/ListTopics"), 200);
}

}  // namespace
}  // namespace weir::gateway
