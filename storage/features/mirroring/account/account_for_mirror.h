// SPDX-License-Identifier: Apache-2.0
// Reads a mirror's source and this cluster afresh, and names what is not copied. It changes
// nothing. On the shard's strand.
#pragma once

#include "storage/features/mirroring/admin/mirror_directory.h"

namespace weir::mirror {

AdminCall<admin::v1::AccountForMirrorResponse> AccountForMirror(
    MirrorDirectory mirrors, admin::v1::AccountForMirrorRequest request);

// VerifyMirror, with the account on its first page.
AdminCall<admin::v1::VerifyMirrorResponse> VerifyAndAccount(MirrorDirectory mirrors,
                                                            admin::v1::VerifyMirrorRequest request);

}  // namespace weir::mirror
