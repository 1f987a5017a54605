// SPDX-License-Identifier: Apache-2.0
// The method CheckMirror of weir.admin.v1.Mirrors. Once it has logged in at the source, whatever
// fails is a finding and no error.
#pragma once

#include "proto/admin/mirrors.pb.h"
#include "storage/features/mirroring/admin/mirror_directory.h"

namespace weir::mirror {

AdminCall<admin::v1::CheckMirrorResponse> CheckMirror(MirrorDirectory mirrors, host::Caller caller,
                                                      admin::v1::CheckMirrorRequest request);

}  // namespace weir::mirror
