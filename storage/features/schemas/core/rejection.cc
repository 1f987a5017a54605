// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/rejection.h"

namespace weir::registry {
namespace {

ErrorCode ErrorCodeOf(Code code) {
  using enum Code;
  switch (code) {
    case kForbidden:
      return ErrorCode::kClusterAuthorizationFailed;
    case kSubjectNotFound:
    case kVersionNotFound:
    case kSchemaNotFound:
    case kSubjectSoftDeleted:
    case kVersionSoftDeleted:
      return ErrorCode::kResourceNotFound;
    case kSubjectNotSoftDeleted:
    case kVersionNotSoftDeleted:
    case kNotPermitted:
    case kStillReferenced:
      return ErrorCode::kOperationNotAttempted;
    case kConsentRequired:
      return ErrorCode::kConsentRequired;
    case kThrottled:
      return ErrorCode::kThrottlingQuotaExceeded;
    case kTimeout:
      return ErrorCode::kRequestTimedOut;
    case kStoreError:
    case kNoLeader:
      return ErrorCode::kCoordinatorNotAvailable;
    default:
      return ErrorCode::kInvalidRequest;
  }
}

}  // namespace

Refusal RefusalOf(const Rejection& rejection) {
  return {ErrorCodeOf(rejection.code), rejection.message};
}

}  // namespace weir::registry
