// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/admin_forward.h"

#include <utility>

#include "proto/admin/admin.pb.h"
#include "proto/admin/operations.pb.h"
#include "proto/admin/security.pb.h"

namespace weir::grpc_edge {
namespace {

// All that the file declares: what is added there is forwarded too.
host::Methods Forwarded(const google::protobuf::FileDescriptor* file,
                        broker::ControllerCalls* controllers) {
  host::Methods methods;
  for (int s = 0; s < file->service_count(); ++s) {
    for (int m = 0; m < file->service(s)->method_count(); ++m) {
      std::string method =
          "/" + file->service(s)->full_name() + "/" + file->service(s)->method(m)->name();
      methods[method] = host::UnaryMethod(
          [controllers, method](const host::Caller& caller, Bytes request, host::Reply reply) {
            controllers->Forward(caller, method, std::move(request), std::move(reply));
          });
    }
  }
  return methods;
}

}  // namespace

host::Methods AdminForwardMethods(broker::ControllerCalls* controllers) {
  host::Methods methods = Forwarded(admin::v1::Node::descriptor()->file(), controllers);
  methods.merge(Forwarded(admin::v1::Operation::descriptor()->file(), controllers));
  methods.merge(Forwarded(admin::v1::Acl::descriptor()->file(), controllers));
  return methods;
}

}  // namespace weir::grpc_edge
