// SPDX-License-Identifier: Apache-2.0
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>

#include "common/host/posix/bucket/store_fixture.h"
#include "common/host/posix/tls/test_authority.h"

namespace weir::cloud {
namespace {

using host::ErrorOf;
using host::KindOf;
using testing::HasSubstr;

TEST(S3Client, RetriesThrottlingAndSendsTheWholeBodyAgain) {
  const ScriptedServer server([](const auto& request, auto& response, int number) {
    EXPECT_EQ(request.body, "123456789");
    EXPECT_EQ(request.get_header_value(kCrc32cHeader), "4waSgw==");
    response.set_header(kCrc32cHeader, "4waSgw==");
    if (number < 3) RespondWithError(response, 503, "SlowDown");
  });
  EXPECT_EQ(ErrorOf(TestStore(BucketAt(server.url())).Put("key", "123456789")), "");
  EXPECT_EQ(server.requests(), 3);
}

TEST(S3Client, GivesUpAfterFiveAttempts) {
  const ScriptedServer server([](auto&, auto& response, int) { response.status = 500; });
  const auto read = TestStore(BucketAt(server.url())).Get("key");
  EXPECT_EQ(KindOf(read), Error::Kind::kUnavailable);
  EXPECT_EQ(ErrorOf(read), "GET s3://weir/key: the store responded with 500");
  EXPECT_EQ(server.requests(), 5);
}

TEST(S3Client, NeitherRetriesADenialNorFollowsARedirect) {
  const ScriptedServer server([](auto&, auto& response, int number) {
    if (number == 1) return RespondWithError(response, 403, "AccessDenied");
    response.set_redirect("/weir/elsewhere", 301);
  });
  TestStore store(BucketAt(server.url()));
  EXPECT_THAT(ErrorOf(store.Delete("key")), HasSubstr("need s3:DeleteObject"));
  EXPECT_THAT(ErrorOf(store.Get("key")), HasSubstr("check --bucket_region"));
  EXPECT_EQ(server.requests(), 2);
}

TEST(S3Client, RetriesAResponseThatIsCutShort) {
  const ScriptedServer server([](auto&, httplib::Response& response, int number) {
    response.set_content_provider(4, "a/b", [number](size_t, size_t, httplib::DataSink& sink) {
      sink.write("full", number == 1 ? 2 : 4);
      return number > 1;
    });
  });
  EXPECT_EQ(TestStore(BucketAt(server.url())).Get("key"), "full");
}

TEST(S3Client, StopsReadingAnOversizedResponse) {
  const ScriptedServer server([](auto&, httplib::Response& response, int) {
    response.set_chunked_content_provider("a/b", [](size_t, httplib::DataSink& sink) {
      const std::string more(1 << 16, ' ');
      return sink.write(more.data(), more.size());
    });
  });
  EXPECT_THAT(ErrorOf(TestStore(BucketAt(server.url())).List({})), HasSubstr("too large"));
}

TEST(S3Client, FailsAnUploadThatMakesNoProgress) {
  std::promise<void> end;
  const ScriptedServer server(
      [ended = end.get_future().share()](auto&, auto&, int) { ended.wait(); });
  ClientLimits limits = kImpatient;
  limits.stall_timeout = std::chrono::milliseconds(20);
  EXPECT_THAT(ErrorOf(TestStore(BucketAt(server.url()), limits).Put("key", "x")),
              HasSubstr("without progress"));
  end.set_value();
}

TEST(S3Client, ReadsWhileUploadsOccupyAllTheirConnections) {
  std::promise<void> end;
  const ScriptedServer server(
      [ended = end.get_future().share()](auto& request, auto& response, int) {
        if (request.method == "PUT") ended.wait();
        response.body = "read";
      });
  ClientLimits limits = kImpatient;
  limits.upload_connections = 1;
  limits.queue_timeout = Duration(0);
  limits.stall_timeout = std::chrono::hours(1);
  {
    TestStore store(BucketAt(server.url()), limits);
    // A request does not wait for the first credentials either.
    while (!store.Get("key")) continue;
    store.store().Put("stuck", {}, [](const auto&) { ADD_FAILURE(); });
    EXPECT_THAT(ErrorOf(store.Put("queued", "x")), HasSubstr("waiting for a connection"));
    EXPECT_EQ(store.Get("key"), "read");
  }
  end.set_value();
}

TEST(S3Client, ReleasesTheContentBeforeItCallsBack) {
  const ScriptedServer server([](auto&, auto&, int) {});
  TestStore store(BucketAt(server.url()));
  const auto owner = std::make_shared<std::string>("content");
  long references = 0;
  Pieces content = {Bytes(owner, *owner)};
  store.store().Put("key", std::move(content),
                    [&](const auto&) { references = owner.use_count(); });
  ASSERT_TRUE(store.RunUntil([&] { return references > 0; }));
  EXPECT_EQ(references, 1);
}

TEST(S3Client, UsesMd5IfTheStoreRejectsOrIgnoresCrc32c) {
  for (const bool rejects : {true, false}) {
    const ScriptedServer server([rejects](const auto& request, auto& response, int number) {
      EXPECT_EQ(request.has_header(kCrc32cHeader), number == 1);
      EXPECT_EQ(request.get_header_value("Content-MD5"),
                number == 1 ? "" : "JfnnlDI7RTiF9RgfG2JNCw==");
      if (number == 1 && rejects) RespondWithError(response, 501, "NotImplemented");
    });
    TestStore store(BucketAt(server.url()));
    EXPECT_EQ(ErrorOf(store.Put("first", "123456789")), "");
    EXPECT_EQ(server.requests(), 2);
    EXPECT_EQ(ErrorOf(store.Put("second", "123456789")), "");
  }
}

TEST(S3Client, KeepsCrc32cIfTheStoreConfirmsIt) {
  const ScriptedServer server([](const auto& request, auto& response, int) {
    EXPECT_TRUE(request.has_header(kCrc32cHeader));
    response.set_header(kCrc32cHeader, request.get_header_value(kCrc32cHeader));
  });
  TestStore store(BucketAt(server.url()));
  EXPECT_TRUE(store.Put("first", "x"));
  EXPECT_TRUE(store.Put("second", "x"));
}

TEST(S3Client, NamesTheEndpointThatRefusesConnections) {
  // The port is ours, and nothing listens on it.
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in at{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof(at);
  ASSERT_EQ(bind(fd, reinterpret_cast<sockaddr*>(&at), size), 0);
  ASSERT_EQ(getsockname(fd, reinterpret_cast<sockaddr*>(&at), &size), 0);
  const std::string url = "http://127.0.0.1:" + std::to_string(ntohs(at.sin_port));
  const auto read = TestStore(BucketAt(url)).Get("key");
  EXPECT_EQ(KindOf(read), Error::Kind::kUnavailable);
  EXPECT_THAT(ErrorOf(read), HasSubstr("the request to " + url + " failed"));
  close(fd);
}

TEST(S3Client, TrustsOnlyTheNamedAuthorityAndHost) {
  host::TestAuthority authority;
  const host::TestAuthority other;
  const auto read_from = [&](const std::string& certified_host, const std::string& ca_file) {
    const auto [certificate, key, ca] =
        authority.Process("weir://test/node/1", host::ValidFor(), {certified_host});
    const ScriptedServer server([](auto&, auto&, int) {}, std::make_unique<httplib::SSLServer>(
                                                              certificate.c_str(), key.c_str()));
    BucketConfig config = BucketAt("https://" + server.address());
    config.ca_file = ca_file;
    return ErrorOf(TestStore(config).Get("key"));
  };
  EXPECT_EQ(read_from("127.0.0.1", authority.path()), "");
  EXPECT_THAT(read_from("127.0.0.1", other.path()), HasSubstr("--bucket_ca"));
  EXPECT_THAT(read_from("store.test", authority.path()), HasSubstr("check the host name"));
}

}  // namespace
}  // namespace weir::cloud
