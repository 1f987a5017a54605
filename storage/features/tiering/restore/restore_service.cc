// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/restore/restore_service.h"

#include <memory>
#include <utility>

#include "common/edge/methods.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/tiering/restore/restorer.h"

namespace weir::tier {
namespace {

// One call at a time, because each holds a whole backup in memory.
class RestoreService {
 public:
  explicit RestoreService(RestoreDependencies dependencies) : restorer_(std::move(dependencies)) {}

  template <class Response>
  void Serve(host::Task<Answer<Response>> (Restorer::*run)(bool), bool validate_only,
             edge::Respond<Response> respond) {
    if (std::exchange(is_busy_, true)) {
      return respond(edge::ToStatus({ErrorCode::kBrokerNotAvailable,
                                     "this node is working on another restore request; try again"}),
                     {});
    }
    host::Spawn<Answer<Response>>(
        (restorer_.*run)(validate_only),
        [this, respond = std::move(respond)](Answer<Response> response) mutable {
          is_busy_ = false;
          edge::RespondWith(respond, std::move(response));
        });
  }

 private:
  Restorer restorer_;
  bool is_busy_ = false;
};

template <class Request, class Response>
host::UnaryMethod RestorerMethod(std::shared_ptr<RestoreService> service,
                                 host::Task<Answer<Response>> (Restorer::*run)(bool)) {
  return edge::Unary<Request, Response>(
      [service = std::move(service), run](const host::Caller& /*caller*/, const Request& request,
                                          edge::Respond<Response> respond) {
        service->Serve(run, request.validate_only(), std::move(respond));
      });
}

}  // namespace

host::Methods RestoreMethods(RestoreDependencies dependencies) {
  const auto service = std::make_shared<RestoreService>(std::move(dependencies));
  return {{admin::v1::Restores::kRestoreCluster,
           RestorerMethod<admin::v1::RestoreClusterRequest>(service, &Restorer::Run)},
          {admin::v1::Restores::kDiscardBackups,
           RestorerMethod<admin::v1::DiscardBackupsRequest>(service, &Restorer::DiscardBackups)}};
}

}  // namespace weir::tier
