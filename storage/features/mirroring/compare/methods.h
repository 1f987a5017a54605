// SPDX-License-Identifier: Apache-2.0
// The methods of weir.admin.v1.Mirrors that compare topics with their source, as coroutines.
#pragma once

#include "proto/admin/mirrors.pb.h"
#include "storage/features/mirroring/admin/mirror_directory.h"

namespace weir::mirror {

AdminCall<admin::v1::VerifyMirrorResponse> VerifyMirror(MirrorDirectory mirrors,
                                                        admin::v1::VerifyMirrorRequest request);
AdminCall<admin::v1::FailBackMirrorResponse> FailBackMirror(
    MirrorDirectory mirrors, admin::v1::FailBackMirrorRequest request);

}  // namespace weir::mirror
