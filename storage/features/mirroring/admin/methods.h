// SPDX-License-Identifier: Apache-2.0
// The methods of weir.admin.v1.Mirrors that define, change and describe a mirror, as coroutines.
#pragma once

#include "proto/admin/mirrors.pb.h"
#include "storage/features/mirroring/admin/mirror_directory.h"

namespace weir::mirror {

namespace v1 = admin::v1;

AdminCall<v1::CreateMirrorResponse> CreateMirror(MirrorDirectory mirrors,
                                                 v1::CreateMirrorRequest request);
AdminCall<v1::UpdateMirrorResponse> UpdateMirror(MirrorDirectory mirrors,
                                                 v1::UpdateMirrorRequest request);
AdminCall<v1::PauseMirrorResponse> PauseMirror(MirrorDirectory mirrors,
                                               v1::PauseMirrorRequest request);
AdminCall<v1::ResumeMirrorResponse> ResumeMirror(MirrorDirectory mirrors,
                                                 v1::ResumeMirrorRequest request);
AdminCall<v1::DeleteMirrorResponse> DeleteMirror(MirrorDirectory mirrors,
                                                 v1::DeleteMirrorRequest request);

AdminCall<v1::PromoteMirrorResponse> PromoteMirror(MirrorDirectory mirrors,
                                                   v1::PromoteMirrorRequest request);
AdminCall<v1::FailOverMirrorResponse> FailOverMirror(MirrorDirectory mirrors,
                                                     v1::FailOverMirrorRequest request);

AdminCall<v1::GetMirrorResponse> GetMirror(MirrorDirectory mirrors, v1::GetMirrorRequest request);
AdminCall<v1::ListMirrorsResponse> ListMirrors(MirrorDirectory mirrors,
                                               v1::ListMirrorsRequest request);

}  // namespace weir::mirror
