// SPDX-License-Identifier: Apache-2.0
#include "common/host/sleep.h"
#include "storage/kafka/client/testing/client_fixture.h"
#include "storage/kafka/schema/fetch.h"
#include "storage/kafka/schema/sasl_handshake.h"

namespace weir::kafka::client {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

host::Task<std::shared_ptr<const void>> GrantAfter(host::Host host, Duration delay,
                                                   std::shared_ptr<const void> reservation) {
  co_await host::Sleep(host, delay);
  co_return reservation;
}

FetchResponse FetchOf(const std::string& records) {
  return {.responses = {{.partitions = {{.records = Pieces{Bytes::FromString(records)}}}}}};
}

class KafkaConnection : public ClientFixture {
 protected:
  template <class Api>
  void RespondWithBytes(const std::string& bytes) {
    broker_.OnFrame<Api>([bytes](const auto&, const auto& socket) {
      socket->Send({Bytes::FromString(bytes)});
      socket->Close();
    });
  }
  void IgnoreFetches() {
    broker_.OnFrame<FetchApi>([](const auto&, const auto&) {});
  }
};

TEST_F(KafkaConnection, UsesTheHighestVersionThatBothKnowWithinTheBounds) {
  broker_.On<ApiVersionsApi>([](const auto&) {
    return ApiVersionsResponse{.api_keys = {{1, 0, 12}, {3, 0, 11}, {2, 90, 99}}};
  });
  broker_.On<FetchApi>([](const auto&) { return FetchResponse(); });
  const ConnectionPtr connection = Connected();
  EXPECT_EQ(connection->VersionOf(FetchRequest::kMessage), 12);
  EXPECT_EQ(connection->VersionOf(SaslHandshakeRequest::kMessage), std::nullopt);
  EXPECT_EQ(TextOf(Run(connection->Call<FetchApi>({}, {.version_min = 13, .version_max = 15}))),
            "UNSUPPORTED_VERSION: a:9092 does not serve FetchRequest in versions 13 to 15");
  EXPECT_EQ(Run(connection->Call<FetchApi>({})).value().frame.version, 12);
  EXPECT_EQ(Run(connection->Call<FetchApi>({}, {.version_max = 7})).value().frame.version, 7);
  EXPECT_THAT(broker_.requests, ElementsAre("ApiVersions 3", "Metadata 11", "Fetch 12", "Fetch 7"));
}

TEST_F(KafkaConnection, FallsBackToAnOlderApiVersions) {
  ApiVersionsResponse unsupported{.error_code = 35, .api_keys = {{18, 0, 2}}};
  broker_.OnFrame<ApiVersionsApi>([&](const RequestFrame& frame, const auto& socket) {
    const ApiVersionsResponse offered = OfferedApis();
    const Part body = frame.version > 2 ? PartOf(unsupported, 0) : PartOf(offered, frame.version);
    socket->Send(EncodeResponse(frame.correlation_id, body).value());
  });
  EXPECT_EQ(Outcome(), "ok");
  unsupported.api_keys.clear();
  EXPECT_EQ(Outcome(), "ok");
  EXPECT_THAT(broker_.requests, ElementsAre("ApiVersions 3", "ApiVersions 2", "Metadata 13",
                                            "ApiVersions 3", "ApiVersions 0", "Metadata 13"));
}

TEST_F(KafkaConnection, RefusesAnotherCluster) {
  broker_.metadata.cluster_id = "other";
  EXPECT_EQ(Outcome(),
            "INCONSISTENT_CLUSTER_ID: a:9092 belongs to the cluster \"other\", and \"source\" was "
            "expected");
  config_.cluster_id = "";
  EXPECT_EQ(Outcome(), "ok");
}

TEST_F(KafkaConnection, SaysWhatElseListensAtThePort) {
  const std::pair<std::string, std::string> cases[] = {
      {std::string("\x15\x03\x03\0\x02\x02\x50", 7),
       "SASL_AUTHENTICATION_FAILED: a:9092 requires TLS"},
      {"HTTP/1.1 400 Bad Request\r\n", "NETWORK_EXCEPTION: a:9092 speaks HTTP:"},
      {std::string("\0\0\x18\x04\0\0\0\0\0", 9), "NETWORK_EXCEPTION: a:9092 speaks gRPC"},
      {"SSH-2.0-OpenSSH\r\n", "CORRUPT_MESSAGE: a:9092 does not speak Kafka's protocol"},
      {"",
       "NETWORK_EXCEPTION: a:9092 closed the connection without a response: it may require TLS"}};
  for (const auto& [bytes, outcome] : cases) {
    RespondWithBytes<ApiVersionsApi>(bytes);
    EXPECT_THAT(Outcome(), StartsWith(outcome));
  }
}

TEST_F(KafkaConnection, FailsForGoodAtAFrameThatIsNoResponse) {
  // A negative length, no correlation id, a wrong one, a huge length, and half a frame.
  for (const std::string& bytes :
       {std::string("\xff\xff\xff\xff\0\0\0\3", 8), std::string(4, '\0'),
        std::string("\0\0\0\4\0\0\0\7", 8), std::string("\x7f\xff\xff\xff\0\0\0\3", 8),
        std::string("\0\0\0\x20\0\0\0\3", 8)}) {
    RespondWithBytes<FetchApi>(bytes);
    const ConnectionPtr connection = Connected();
    const std::string outcome = TextOf(Run(connection->Call<FetchApi>({})));
    EXPECT_THAT(outcome, StartsWith(bytes[3] == 0x20 ? "NETWORK_EXCEPTION: a:9092"
                                                     : "CORRUPT_MESSAGE: a:9092"));
    EXPECT_FALSE(connection->is_usable());
    EXPECT_EQ(TextOf(Run(connection->Call<MetadataApi>({}))), outcome);
  }
}

TEST_F(KafkaConnection, ReportsABodyThatCannotBeDecoded) {
  RespondWithBytes<FetchApi>(std::string("\0\0\0\6\0\0\0\3\0\1", 10));
  EXPECT_THAT(TextOf(Run(Connected()->Call<FetchApi>({}))),
              StartsWith("CORRUPT_MESSAGE: a:9092 sent a malformed FetchResponse"));
}

TEST_F(KafkaConnection, MatchesResponsesToCallsAndClosesAfterTheLast) {
  broker_.On<FetchApi>(
      [](const FetchRequest& request) { return FetchResponse{.session_id = request.session_id}; });
  ConnectionPtr connection = Connected();
  const auto first = Start(connection->Call<FetchApi>({.session_id = 1}));
  const auto second = Start(connection->Call<FetchApi>({.session_id = 2}));
  connection = nullptr;
  EXPECT_EQ(Finish(second).value().message.session_id, 2);
  EXPECT_EQ(Finish(first).value().message.session_id, 1);
  EXPECT_TRUE(world_.RunUntil([&] { return broker_.ended == 1; }));
}

TEST_F(KafkaConnection, ReadsALargeResponseAfterItsReservationAndKeepsThat) {
  const std::string records(3 << 20, 'r');
  broker_.On<FetchApi>([&](const auto&) { return FetchOf(records); });
  const auto reservation = std::make_shared<int>();
  size_t reserved = 0;
  auto response = Run(
      Connected()->Call<FetchApi>({}, {.timeout = seconds(1), .reserve = [&](size_t bytes) {
                                         reserved = bytes;
                                         return GrantAfter(node_.host(), seconds(10), reservation);
                                       }}));
  ASSERT_EQ(TextOf(response), "ok");
  const Bytes read = response->message.responses.at(0).partitions.at(0).records->at(0);
  EXPECT_TRUE(read.view() == records);
  EXPECT_EQ(read.pinned_bytes(), reserved);
  EXPECT_EQ(response->frame.reservation, reservation);
  EXPECT_EQ(reservation.use_count(), 2);
}

TEST_F(KafkaConnection, TimesOutOnlyWhenNoByteArrives) {
  broker_.OnFrame<FetchApi>([&](const RequestFrame& frame, const auto& socket) {
    const FetchResponse response = FetchOf("records");
    const Bytes bytes =
        Join(EncodeResponse(frame.correlation_id, PartOf(response, frame.version)).value());
    for (size_t i = 0; i < bytes.size(); ++i) {
      world_.After(seconds(i), [socket, byte = bytes.Slice(i, 1)] { socket->Send({byte}); });
    }
  });
  const ConnectionPtr connection = Connected();
  EXPECT_EQ(TextOf(Run(connection->Call<FetchApi>({}, {.timeout = seconds(2)}))), "ok");
  IgnoreFetches();
  EXPECT_EQ(TextOf(Run(connection->Call<FetchApi>({}, {.timeout = seconds(2)}))),
            "REQUEST_TIMED_OUT: a:9092 does not respond to Fetch within 2000 ms");
  EXPECT_FALSE(connection->is_usable());
}

TEST_F(KafkaConnection, ClosingTheClientFailsRunningAndLaterTasks) {
  IgnoreFetches();
  const Client client = NewClient();
  const auto fetch = Start(Run(client.Connect("a:9092")).value()->Call<FetchApi>({}));
  const auto connect = Start(client.Connect("a:9092"));
  client.Close();
  EXPECT_FALSE(fetch->has_value());
  EXPECT_THAT(TextOf(Finish(fetch)), HasSubstr("is closed"));
  EXPECT_THAT(TextOf(Finish(connect)), HasSubstr("is closed"));
  EXPECT_THAT(TextOf(Run(client.Metadata(std::nullopt))), HasSubstr("is closed"));
}

TEST_F(KafkaConnection, LeavesNothingBehindWhenItsProcessEnds) {
  broker_.On<FetchApi>([](const auto&) { return FetchOf("records"); });
  ScriptedBroker silent(world_, "silent");
  silent.OnFrame<ApiVersionsApi>([](const auto&, const auto&) {});
  const auto held = std::make_shared<int>();
  const auto hold = [&]<class T>(host::Task<T> task) {
    host::Spawn<T>(std::move(task), [held](T) { ADD_FAILURE() << "the task has finished"; });
  };
  {
    const Client client = NewClient();
    const ConnectionPtr connection = Run(client.Shared("a:9092")).value();
    hold(connection->Call<FetchApi>({}, {.reserve = [this, held](size_t) {
                                      return GrantAfter(node_.host(), seconds(10), held);
                                    }}));
    hold(client.Metadata(std::nullopt));
    hold(client.Shared("silent:9092"));
    hold(client.Shared("silent:9092"));
  }
  world_.RunFor(seconds(1));
  EXPECT_EQ(held.use_count(), 7);
  node_.Kill();
  world_.RunFor(seconds(1));
  EXPECT_EQ(held.use_count(), 1);
}

}  // namespace
}  // namespace weir::kafka::client
