// SPDX-License-Identifier: Apache-2.0
#include "controller/service/controller_features.h"

#include <utility>

#include "common/edge/methods.h"
#include "common/metadata/records.h"
#include "proto/raft/raft.pb.h"

namespace weir::service {
namespace {

constexpr Duration kPatience = std::chrono::seconds(1);

struct Heard {
  host::CallStatus status;
  Bytes bytes;
};

host::Task<decide::ControllerFeatures> AskOne(host::Host host, metadata::Voter asked) {
  Heard heard = co_await host::Await<Heard>([&](auto done) {
    host.network.Call(asked.endpoint, raft::v1::Birth::kDescribe, {}, kPatience,
                      [done = std::move(done)](host::CallStatus status, Bytes bytes) mutable {
                        done(Heard{std::move(status), std::move(bytes)});
                      });
  });
  decide::ControllerFeatures said{asked.id, std::nullopt};
  raft::v1::DescribeResponse described;
  if (!heard.status.ok() || !edge::Decode(heard.bytes, &described)) co_return said;
  // What a newer controller says beyond what is known here is not heard.
  described.DiscardUnknownFields();
  said.supported.emplace();
  for (const auto& range : described.features()) {
    said.supported->push_back(metadata::FromProto(range));
  }
  co_return said;
}

}  // namespace

host::Task<std::vector<decide::ControllerFeatures>> AskFeatures(
    host::Host host, std::vector<metadata::Voter> asked) {
  std::vector<host::Task<decide::ControllerFeatures>> asking;
  for (metadata::Voter& voter : asked) asking.push_back(AskOne(host, std::move(voter)));
  co_return co_await host::All(std::move(asking));
}

}  // namespace weir::service
