// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/restore_service.h"

#include <memory>
#include <utility>

#include "common/edge/methods.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/backup/restore/restorer.h"
#include "storage/features/backup/restore/topic_restorer.h"

namespace weir::tier {
namespace {

struct RestoreService {
  explicit RestoreService(const RestoreDependencies& dependencies)
      : cluster(dependencies), topic(dependencies) {}

  Restorer cluster;
  TopicRestorer topic;
  bool is_busy = false;
};

// One call at a time, because most hold a whole backup in memory.
template <class Part, class Request, class Response>
host::UnaryMethod RestoreMethod(std::shared_ptr<RestoreService> service, Part& part,
                                host::Task<Answer<Response>> (Part::*run)(Request)) {
  return edge::Unary<Request, Response>([service = std::move(service), &part, run](
                                            const host::Caller& /*caller*/, const Request& request,
                                            edge::Respond<Response> respond) {
    if (std::exchange(service->is_busy, true)) {
      return respond(edge::ToStatus({ErrorCode::kBrokerNotAvailable,
                                     "this node is working on another restore request; try again"}),
                     {});
    }
    auto done = [&is_busy = service->is_busy,
                 respond = std::move(respond)](Answer<Response> response) mutable {
      is_busy = false;
      edge::RespondWith(respond, std::move(response));
    };
    host::Spawn<Answer<Response>>((part.*run)(request), std::move(done));
  });
}

}  // namespace

host::Methods RestoreMethods(const RestoreDependencies& dependencies) {
  using admin::v1::Restores;
  const auto service = std::make_shared<RestoreService>(dependencies);
  Restorer& cluster = service->cluster;
  return {{Restores::kRestoreCluster, RestoreMethod(service, cluster, &Restorer::Run)},
          {Restores::kRestoreTopic, RestoreMethod(service, service->topic, &TopicRestorer::Run)},
          {Restores::kGetBackups, RestoreMethod(service, cluster, &Restorer::GetBackups)},
          {Restores::kDiscardBackups, RestoreMethod(service, cluster, &Restorer::DiscardBackups)}};
}

}  // namespace weir::tier
