// SPDX-License-Identifier: Apache-2.0
// The processes of a cluster, each asked for itself. Without a quorum they are found by what the
// nodes remember.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/command/cluster.h"
#include "cli/profile/destination.h"
#include "proto/admin/process.pb.h"

namespace weir::cli {

struct Surveyed {
  // "controller-1", "node-2"; the endpoint where nobody says who is there.
  std::string name;
  std::string endpoint;
  // Of one that does not answer, the last that the cluster heard of; may be empty.
  std::string version;
  client::Outcome<weir::admin::v1::Process> process;
  // Known to be one before it is asked.
  bool is_controller = false;

  // It may well run, but these credentials do not let the command ask it.
  bool is_inaccessible() const {
    return !process && (process.error().is_access_error() || process.error().is_tls_error());
  }
  // Why there is no `process`.
  std::string Trouble() const;
};

struct Survey {
  // Controllers first.
  std::vector<Surveyed> processes;
  // Through those that answer. Null: there is no quorum to be asked.
  Cluster* cluster = nullptr;
  host::Host host;
  Duration timeout;
  Login login;
};

// Waits five seconds for each answer, unless --timeout is given.
int RunOnSurvey(const Common& common, const Destination& meant,
                const std::function<host::Task<int>(Survey)>& command);
// The same, and it is an error that no cluster is meant.
int RunOnSurvey(const Common& common, const std::function<host::Task<int>(Survey)>& command);

// One call to one process, once. `method` is "weir.admin.v1.Processes/GetLog", or the like.
host::Task<client::Outcome<Bytes>> CallProcess(const Survey& survey, std::string endpoint,
                                               std::string method, std::string request);

template <class Response>
host::Task<client::Outcome<Response>> AskProcess(const Survey& survey, std::string endpoint,
                                                 std::string method, std::string request = "") {
  const auto answer =
      co_await CallProcess(survey, std::move(endpoint), std::move(method), std::move(request));
  if (!answer) co_return std::unexpected(answer.error());
  Response response;
  if (response.ParseFromArray(answer->data(), static_cast<int>(answer->size()))) co_return response;
  co_return std::unexpected(client::Failure{.message = "the answer is no Protobuf"});
}

}  // namespace weir::cli
