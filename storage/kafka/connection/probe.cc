// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/probe.h"

#include <glog/logging.h>

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/error_code.h"
#include "common/codec/big_endian.h"
#include "common/host/tls.h"
#include "storage/kafka/frame.h"

namespace weir::kafka {
namespace {

// Nothing that speaks another protocol sends it back by chance.
constexpr int32_t kCorrelation = 0x57656972;

// A TLS record with an empty ClientHello. A TLS server answers it with an alert.
constexpr std::string_view kEmptyHello("\x16\x03\x01\x00\x04\x01\x00\x00\x00", 9);
constexpr std::string_view kAlertStart = "\x15\x03";

class Visit final : public host::SocketEvents {
 public:
  using Told = Callback<void(Result<void>)>;

  Visit(host::Endpoint at, Told told) : at_(std::move(at)), told_(std::move(told)) {}

  void Begin(std::shared_ptr<host::Socket> socket, Pieces request) {
    socket_ = std::move(socket);
    socket_->Send(std::move(request));
  }
  void End(Result<void> how) {
    if (!told_) return;
    socket_->Abort();
    std::exchange(told_, nullptr)(std::move(how));
  }
  std::unexpected<Error> Wrong(const std::string& what) const {
    return Fail(Error::Kind::kUnavailable, what + " at " + at_);
  }

 private:
  void OnReadable() override {
    const size_t got = socket_->Read(std::span(answer_).subspan(size_));
    size_ += got;
    if (std::string_view(answer_.data(), size_).starts_with(kAlertStart)) {
      return End(Fail(Error::Kind::kReadOnly, "a TLS listener answers at " + at_));
    }
    if (size_ == answer_.size()) End(Judge());
  }
  void OnEnd(const Result<void>& how) override {
    End(how ? Fail(Error::Kind::kIo, "the connection is closed without an answer at " + at_) : how);
  }

  // Length, correlation id and error code come first in every version.
  Result<void> Judge() const {
    if (codec::LoadBigEndian<int32_t>(answer_.data() + 4) != kCorrelation) {
      return Wrong("something answers that does not speak Kafka's protocol");
    }
    const auto code = static_cast<ErrorCode>(codec::LoadBigEndian<int16_t>(answer_.data() + 8));
    if (code == ErrorCode::kNone) return {};
    std::string what = "somebody answers " + std::string(NameOf(code));
    if (code == ErrorCode::kRebootstrapRequired) what = "another node answers";
    if (code == ErrorCode::kUnsupportedVersion) what = "a Kafka broker answers";
    return Fail(Error::Kind::kNotFound, what + " at " + at_);
  }

  const host::Endpoint at_;
  Told told_;
  std::shared_ptr<host::Socket> socket_;
  std::array<char, 10> answer_{};
  size_t size_ = 0;
};

// By this a node knows whether it is meant.
Pieces Question(const Sought& who) {
  const std::string cluster = who.cluster.ToString();
  const ApiVersionsRequest request{.client_software_name = "weir",
                                   .client_software_version = "1",
                                   .cluster_id = cluster,
                                   .node_id = who.node.value()};
  const int version = ApiWithKey(ApiVersionsRequest::kMessage.api_key)->served().last;
  auto frame = EncodeRequest(kCorrelation, "weir", PartOf(request, version));
  CHECK(frame) << frame.error();
  return std::move(*frame);
}

// kIo: the peer hung up. kReadOnly: it is a TLS listener, and did not let us in. kNotFound: it is
// another broker.
host::Task<Result<void>> Exchange(host::Host host, host::Endpoint at, bool uses_tls, Pieces request,
                                  Duration patience) {
  host::Strand::TimerId timer = 0;
  Result<void> found = co_await host::Await<Result<void>>([&](Visit::Told told) {
    auto visit = std::make_shared<Visit>(at, std::move(told));
    visit->Begin(uses_tls ? host.tls->Connect(at, visit) : host.sockets->Connect(at, visit),
                 std::move(request));
    timer = host.strand.RunAt(host.clock.Now() + patience,
                              [visit] { visit->End(visit->Wrong("nobody answers")); });
  });
  host.strand.Cancel(timer);
  co_return found;
}

}  // namespace

host::Task<Result<void>> Probe(host::Host host, host::Endpoint at, Sought who, Duration patience) {
  if (!who.uses_tls) {
    const Result<void> found = co_await Exchange(host, at, false, Question(who), patience);
    if (found || found.error().kind != Error::Kind::kIo) co_return found;
  }
  const bool has_tls = host.tls != nullptr;
  Pieces request = has_tls ? Question(who) : Pieces{Bytes(nullptr, kEmptyHello)};
  const Result<void> found = co_await Exchange(host, at, has_tls, std::move(request), patience);
  if (found || found.error().kind == Error::Kind::kReadOnly) co_return Result<void>();
  if (found.error().kind != Error::Kind::kInvalid) co_return found;
  co_return std::unexpected(found.error().While(at));
}

host::Task<bool> IsKafkaListener(host::Host host, host::Endpoint at, Duration patience) {
  const Result<void> found =
      co_await Exchange(host, std::move(at), host.tls != nullptr, Question({}), patience);
  co_return found || found.error().kind == Error::Kind::kNotFound;
}

}  // namespace weir::kafka
