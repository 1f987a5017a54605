// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/download/download.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <httplib.h>

#include <chrono>
#include <fstream>
#include <future>
#include <semaphore>
#include <thread>

#include "common/host/posix/download/background_download.h"
#include "common/host/posix/download/refreshed.h"

namespace weir::host {
namespace {

using std::chrono::hours;
using testing::HasSubstr;

std::string Downloaded(const std::string& url, const std::stop_token& stop = {},
                       Duration timeout = hours(1)) {
  const auto body = Download(*ParseUrl(url), {.bytes_max = 100, .timeout = timeout}, stop);
  return body ? *body : body.error().message;
}

TEST(Url, HasASchemeAHostAPortAndAPath) {
  const auto url = ParseUrl("https://[::1]:8443?a=b#c");
  ASSERT_TRUE(url);
  EXPECT_EQ(url->host, "::1");
  EXPECT_EQ(url->port, 8443);
  EXPECT_EQ(url->path, "/?a=b");
  EXPECT_EQ(ParseUrl("https://idp.test/keys")->port, 443);
  EXPECT_EQ(ParseUrl("file:/etc/keys")->path, "/etc/keys");
  for (const char* text : {"", "idp.test", "ftp://a/", "https://", "https://a:0/", "https://a:x/",
                           "https://u:p@a/", "https://u@a/", "https://a/b c", "file://keys"}) {
    EXPECT_FALSE(ParseUrl(text)) << text;
  }
}

TEST(Download, ReadsAFileUpToTheLimit) {
  const std::string path = testing::TempDir() + "/document";
  EXPECT_THAT(Downloaded("file://" + path + "-missing"), HasSubstr("no such file"));
  std::ofstream(path) << "keys";
  EXPECT_EQ(Downloaded("file://" + path), "keys");
  EXPECT_FALSE(CheckAuthorityFile(path));
  std::ofstream(path) << std::string(101, 'x');
  EXPECT_THAT(Downloaded("file://" + path), HasSubstr("larger than 100"));
}

TEST(Download, BoundsWhatAServerCanMakeItDo) {
  httplib::Server server;
  std::promise<void> finished;
  const std::shared_future<void> is_finished = finished.get_future();
  server.Get("/keys", [](auto&, auto& response) { response.set_content("keys", "text/plain"); });
  server.Get("/large",
             [](auto&, auto& response) { response.set_content(std::string(101, 'x'), "a/b"); });
  server.Get("/moved", [](auto&, auto& response) { response.set_redirect("/keys"); });
  server.Get("/stalls", [&](auto&, auto&) { is_finished.wait(); });
  const std::string url =
      "http://127.0.0.1:" + std::to_string(server.bind_to_any_port("127.0.0.1"));
  const std::jthread serving([&] { server.listen_after_bind(); });

  EXPECT_EQ(Downloaded(url + "/keys"), "keys");
  EXPECT_THAT(Downloaded(url + "/large"), HasSubstr("larger than 100"));
  EXPECT_THAT(Downloaded(url + "/moved"), HasSubstr("status 302"));
  EXPECT_THAT(Downloaded(url + "/stalls", {}, Duration(1)), HasSubstr("too slowly"));
  const std::stop_source stopped;
  stopped.request_stop();
  EXPECT_THAT(Downloaded(url + "/stalls", stopped.get_token()), HasSubstr("too slowly"));
  finished.set_value();
  server.stop();
}

TEST(BackgroundDownload, PostsAFormWhileItsCallerGoesOn) {
  httplib::Server server;
  std::binary_semaphore may_respond(0);
  server.Post("/token", [&](const httplib::Request& request, auto& response) {
    may_respond.acquire();
    response.set_content(
        request.get_header_value("Authorization") + " " + request.get_param_value("code"), "a/b");
  });
  const int port = server.bind_to_any_port("127.0.0.1");
  const std::jthread serving([&] { server.listen_after_bind(); });

  BackgroundDownload download(
      "http://127.0.0.1:" + std::to_string(port) + "/token",
      {.bytes_max = 100, .timeout = hours(1), .form = "code=a%26b", .authorization = "Basic x"});
  auto body = download.Poll();
  EXPECT_FALSE(body);
  may_respond.release();
  for (; !body; std::this_thread::yield()) body = download.Poll();
  EXPECT_EQ(body->value_or("failed"), "Basic x a&b");
  server.stop();
}

TEST(Refreshed, LoadsOnRequestAndKeepsItsValueWhenALoadFails) {
  std::counting_semaphore<> begun(0);
  std::counting_semaphore<> allowed(0);
  Refreshed<int> refreshed(
      {hours(1), hours(1), Duration::zero()},
      [&, loads = 0](const auto&) mutable -> Result<std::shared_ptr<const int>> {
        begun.release();
        allowed.acquire();
        if (++loads == 1) return std::make_shared<int>(7);
        return Fail(Error::Kind::kUnavailable, "down");
      });
  // Each request comes during a load, so the next one to begin shows that this one has ended.
  for (const uint64_t next : {2U, 3U}) {
    begun.acquire();
    EXPECT_EQ(refreshed.Request(), next);
    EXPECT_EQ(refreshed.Request(), next);
    allowed.release();
  }
  begun.acquire();
  const auto snapshot = refreshed.snapshot();
  allowed.release();
  EXPECT_EQ(snapshot.loads, 2U);
  EXPECT_EQ(snapshot.error, "down");
  EXPECT_THAT(snapshot.value, testing::Pointee(7));
}

}  // namespace
}  // namespace weir::host
