// SPDX-License-Identifier: Apache-2.0
#include "controller/recovery/recovery.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/edge/methods.h"
#include "common/identity/data_folder.h"
#include "common/metadata/apply.h"
#include "common/metadata/snapshot.h"
#include "proto/node/witness.pb.h"
#include "proto/raft/raft.pb.h"

namespace weir::recovery {
namespace {

using host::Await;
using host::Endpoint;
using metadata::Image;
using node::v1::Testimony;

constexpr char kRole[] = "controller";
constexpr Duration kPatience = std::chrono::seconds(3);
constexpr Duration kSnapshotPatience = std::chrono::seconds(60);
constexpr size_t kReadBytes = size_t{4} << 20;

bool IsRejection(const host::CallStatus& status) {
  return status.code == host::StatusCode::kUnauthenticated ||
         status.code == host::StatusCode::kPermissionDenied ||
         (status.code == host::StatusCode::kUnavailable && status.message.contains("TLS"));
}

// An empty response where none came.
template <class Response>
host::Task<Result<Response>> Ask(host::Network& network, Endpoint at, rpc::MethodName method,
                                 Pieces request = {}, Duration patience = kPatience) {
  co_return co_await Await<Result<Response>>([&](auto done) {
    network.Call(
        at, method, std::move(request), patience,
        [at, done = std::move(done)](const host::CallStatus& status, const Bytes& bytes) mutable {
          if (IsRejection(status)) {
            return done(Fail(Error::Kind::kReadOnly,
                             "nothing was changed: " + at + " cannot be asked: " + status.message +
                                 "\nGive --tls-ca, and --tls-cert and --tls-key of a super user."));
          }
          Response response;
          if (!status.ok() || !edge::Decode(bytes, &response)) response.Clear();
          done(std::move(response));
        });
  });
}

Result<void> Fold(Survivor& survivor, const quorum::LogEntry& stored) {
  metadata::v1::Entry entry;
  if (!edge::Decode(stored.payload, &entry)) {
    return Fail(Error::Kind::kCorrupt,
                "entry " + std::to_string(stored.index.value()) + " cannot be read");
  }
  auto image = metadata::Judge(survivor.image, entry, stored.index, stored.term);
  if (!image) return std::unexpected(image.error());
  survivor.image = *std::move(image);
  survivor.terms[stored.index] = stored.term;
  return {};
}

host::Task<Result<Survivor>> ReadSurvivor(ControllerId id, quorum::QuorumLog& log) {
  auto remembered =
      co_await Await<Result<quorum::Remembered>>([&](auto done) { log.Load(std::move(done)); });
  if (!remembered) co_return std::unexpected(remembered.error());
  auto snapshot = co_await Await<Result<std::optional<quorum::StoredSnapshot>>>(
      [&](auto done) { log.ReadSnapshot(std::move(done)); });
  if (!snapshot) co_return std::unexpected(snapshot.error());
  if (!*snapshot)
    co_return Fail(Error::Kind::kInvalid,
                   "this controller never had a cluster: name the folder of one that had, or give "
                   "--id, --advertise and --nodes to recover from the nodes alone");
  auto image = metadata::JudgeSnapshot((*snapshot)->state.view());
  if (!image) co_return std::unexpected(image.error());
  image->index = (*snapshot)->last.index;
  image->term = (*snapshot)->last.term;
  Survivor survivor{
      .id = id, .image = *image, .snapshot = image->index, .term = remembered->hard_state.term};
  while (survivor.image.index < remembered->last) {
    auto entries = co_await Await<Result<std::vector<quorum::LogEntry>>>([&](auto done) {
      log.ReadEntries(survivor.image.index + 1, remembered->last, kReadBytes, std::move(done));
    });
    if (!entries) co_return std::unexpected(entries.error());
    for (const quorum::LogEntry& entry : *entries) {
      if (auto folded = Fold(survivor, entry); !folded) co_return std::unexpected(folded.error());
    }
  }
  co_return survivor;
}

host::Task<Result<Survivor>> ReadFolder(host::Disk& disk, quorum::QuorumLog& log,
                                        std::optional<NewController> newcomer) {
  auto folder = co_await identity::ReadIdentity(disk);
  if (!folder) co_return std::unexpected(folder.error());
  if (*folder ? (*folder)->role != kRole : !newcomer) {
    co_return Fail(Error::Kind::kInvalid,
                   "this is no controller's data folder: name the --data of one");
  }
  if (!newcomer) co_return co_await ReadSurvivor(ControllerId((*folder)->id), log);
  if (*folder) {
    const auto held = co_await ReadSurvivor(ControllerId((*folder)->id), log);
    if (!held && held.error().kind != Error::Kind::kInvalid) co_return held;
    if (held) {
      co_return Fail(Error::Kind::kInvalid,
                     "this directory has a cluster's metadata: recover it without --id and "
                     "--advertise, or name an empty one");
    }
  }
  co_return Survivor{.id = newcomer->id, .new_endpoint = newcomer->endpoint};
}

// The first node that answers says which cluster it is, and all others must agree.
host::Task<Result<ClusterId>> FindCluster(host::Network& network, std::vector<Endpoint> nodes) {
  std::optional<ClusterId> found;
  for (const Endpoint& at : nodes) {
    const auto said = co_await Ask<Testimony>(network, at, node::v1::Witness::kTestify);
    if (!said) co_return std::unexpected(said.error());
    const auto cluster = ClusterId::FromBytes(said->cluster_id());
    if (!cluster || cluster->is_nil()) continue;
    if (found.value_or(*cluster) != *cluster) {
      co_return Fail(Error::Kind::kInvalid, at +
                                                " belongs to another cluster than the nodes before "
                                                "it in --nodes");
    }
    found = cluster;
  }
  if (found) co_return *found;
  co_return Fail(Error::Kind::kUnavailable,
                 "none of --nodes answers: give the client address of a running storage node");
}

void AddNodes(const Image& image, std::vector<Endpoint>& endpoints) {
  for (const auto& [id, node] : image.nodes) {
    const metadata::Listener* listener = node.ListenerNamed("client");
    if (listener) endpoints.push_back(listener->host + ":" + std::to_string(listener->port));
  }
}

host::Task<Result<void>> HearNodes(host::Host host, std::vector<Endpoint> nodes,
                                   Evidence& evidence) {
  std::vector<host::Task<Result<Testimony>>> questions;
  for (const Endpoint& at : nodes)
    questions.push_back(Ask<Testimony>(host.network, at, node::v1::Witness::kTestify));
  const auto answers = co_await host::All(std::move(questions));
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (!answers[i]) co_return std::unexpected(answers[i].error());
    const Testimony& said = *answers[i];
    if (said.cluster_id() != evidence.survivor.image.cluster_id.ToBytes()) continue;
    evidence.witnesses[NodeId(said.node_id())] = {nodes[i], LogIndex(said.applied_index()),
                                                  LogIndex(said.mark()), said.active_controller()};
  }
  co_return Result<void>();
}

host::Task<Result<void>> FetchNewestImage(host::Host host, Evidence& evidence) {
  const auto newest = std::ranges::max_element(
      evidence.witnesses, {}, [](const auto& each) { return each.second.applied; });
  const LogIndex held = evidence.nodes_image ? evidence.nodes_image->index : LogIndex(0);
  if (newest == evidence.witnesses.end() || newest->second.applied <= held)
    co_return Result<void>();
  const Witness& witness = newest->second;
  node::v1::TestifyRequest request;
  request.set_with_snapshot(true);
  const auto said =
      co_await Ask<Testimony>(host.network, witness.endpoint, node::v1::Witness::kTestify,
                              edge::Encode(request), kSnapshotPatience);
  if (!said) co_return std::unexpected(said.error());
  auto image = metadata::JudgeSnapshot(said->snapshot());
  if (!image || image->index < witness.applied ||
      image->cluster_id != evidence.survivor.image.cluster_id) {
    co_return Fail(Error::Kind::kUnavailable, "the node at " + witness.endpoint +
                                                  " knows the newest metadata, and has not sent "
                                                  "it: try again, with a tool of its version");
  }
  evidence.nodes_image = *std::move(image);
  co_return Result<void>();
}

host::Task<Result<void>> HearControllers(host::Network& network, Evidence& evidence) {
  using Described = raft::v1::DescribeResponse;
  std::vector<metadata::Voter> voters = evidence.survivor.image.voters;
  if (evidence.nodes_image)
    std::ranges::copy(evidence.nodes_image->voters, std::back_inserter(voters));
  std::vector<host::Task<Result<Described>>> questions;
  for (const metadata::Voter& voter : voters)
    questions.push_back(Ask<Described>(network, voter.endpoint, raft::v1::Birth::kDescribe));
  const auto answers = co_await host::All(std::move(questions));
  for (size_t i = 0; i < voters.size(); ++i) {
    if (!answers[i]) co_return std::unexpected(answers[i].error());
    if (answers[i]->cluster_id() == evidence.survivor.image.cluster_id.ToBytes())
      evidence.running.push_back(voters[i]);
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<Evidence>> GatherEvidence(host::Host host, quorum::QuorumLog& log,
                                            std::vector<Endpoint> nodes,
                                            host::Network* to_controllers,
                                            std::optional<NewController> newcomer) {
  auto survivor = co_await ReadFolder(host.disk, log, newcomer);
  if (!survivor) co_return std::unexpected(survivor.error());
  Evidence evidence{.survivor = *std::move(survivor)};
  if (newcomer) {
    const auto cluster = co_await FindCluster(host.network, nodes);
    if (!cluster) co_return std::unexpected(cluster.error());
    evidence.survivor.image.cluster_id = *cluster;
  }
  AddNodes(evidence.survivor.image, nodes);
  // A newer image may know of other nodes, or of other addresses.
  for (std::set<Endpoint> asked; !nodes.empty();) {
    asked.insert(nodes.begin(), nodes.end());
    const auto heard = co_await HearNodes(host, std::exchange(nodes, {}), evidence);
    if (!heard) co_return std::unexpected(heard.error());
    auto fetched = co_await FetchNewestImage(host, evidence);
    if (!fetched) co_return std::unexpected(fetched.error());
    if (evidence.nodes_image) AddNodes(*evidence.nodes_image, nodes);
    std::erase_if(nodes, [&](const Endpoint& at) { return asked.contains(at); });
  }
  const auto heard =
      co_await HearControllers(to_controllers ? *to_controllers : host.network, evidence);
  if (!heard) co_return std::unexpected(heard.error());
  co_return evidence;
}

host::Task<Result<void>> CarryOut(host::Host host, quorum::QuorumLog& log, Plan plan) {
  const Image& image = plan.recovered;
  quorum::StoredSnapshot snapshot{{image.index, image.term},
                                  Bytes::FromString(metadata::WriteSnapshot(image))};
  if (auto read = metadata::JudgeSnapshot(snapshot.state.view()); !read) {
    co_return std::unexpected(read.error().While("checking the recovered metadata"));
  }
  // The identity first: as the voter that it was, it would bring its term to the lost ones.
  const metadata::Voter& self = image.voters.front();
  const identity::DataFolder folder{
      .role = kRole, .id = self.id.value(), .directory = self.directory};
  auto renamed = co_await identity::WriteIdentity(host.disk, folder);
  if (!renamed) co_return renamed;
  quorum::LogWrite write{.hard_state = raft::HardState{.term = image.term},
                         .install = std::move(snapshot)};
  co_return co_await Await<Result<void>>(
      [&](auto done) { log.Save(std::move(write), std::move(done)); });
}

}  // namespace weir::recovery
