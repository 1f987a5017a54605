// SPDX-License-Identifier: Apache-2.0
#include "storage/tier/restore/restore_service.h"

#include <memory>
#include <utility>

#include "common/edge/methods.h"
#include "storage/tier/restore/restorer.h"

namespace weir::tier {
namespace {

using admin::v1::RestoreClusterRequest;
using admin::v1::RestoreClusterResponse;

// One call at a time, because each holds a whole backup in memory.
class RestoreService {
 public:
  explicit RestoreService(RestoreDependencies dependencies) : restorer_(std::move(dependencies)) {}

  void Serve(const RestoreClusterRequest& request, edge::Respond<RestoreClusterResponse> respond) {
    if (std::exchange(is_busy_, true)) {
      return respond(edge::ToStatus({ErrorCode::kBrokerNotAvailable,
                                     "this node is working on another restore request; try again"}),
                     {});
    }
    host::Spawn<Answer<RestoreClusterResponse>>(
        restorer_.Run(request.validate_only()),
        [this, respond = std::move(respond)](Answer<RestoreClusterResponse> response) mutable {
          is_busy_ = false;
          edge::RespondWith(respond, std::move(response));
        });
  }

 private:
  Restorer restorer_;
  bool is_busy_ = false;
};

}  // namespace

host::Methods RestoreMethods(RestoreDependencies dependencies) {
  auto serve = [service = std::make_shared<RestoreService>(std::move(dependencies))](
                   const host::Caller& /*caller*/, const RestoreClusterRequest& request,
                   edge::Respond<RestoreClusterResponse> respond) {
    service->Serve(request, std::move(respond));
  };
  return {{"/weir.admin.v1.Restores/RestoreCluster",
           edge::Unary<RestoreClusterRequest, RestoreClusterResponse>(std::move(serve))}};
}

}  // namespace weir::tier
