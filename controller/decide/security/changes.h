// SPDX-License-Identifier: Apache-2.0
// One function for each change of ChangeSecurity. It adds its records to `draft`, which is
// discarded after a refusal. Pure.
#pragma once

#include <cstddef>
#include <string_view>

#include "controller/decide/draft.h"

namespace weir::decide {

Answer<Outcome> AddChange(Draft& draft, const CreateUser& change);
Answer<Outcome> AddChange(Draft& draft, const SetPassword& change);
Answer<Outcome> AddChange(Draft& draft, const RetirePassword& change);
Answer<Outcome> AddChange(Draft& draft, const UpdateCredentials& change);
Answer<Outcome> AddChange(Draft& draft, const DeleteUser& change);

Answer<Outcome> AddChange(Draft& draft, const CreateAcls& change);
Answer<Outcome> AddChange(Draft& draft, const DeleteAcls& change);

Answer<Outcome> AddChange(Draft& draft, const CreateRole& change);
Answer<Outcome> AddChange(Draft& draft, const UpdateRole& change);
Answer<Outcome> AddChange(Draft& draft, const DeleteRole& change);

Answer<Outcome> AddChange(Draft& draft, const UpdateQuota& change);

Answer<Outcome> AddChange(Draft& draft, const CreateToken& change, WallTime now);
Answer<Outcome> AddChange(Draft& draft, const SetTokenExpiry& change, WallTime now);
Answer<Outcome> AddChange(Draft& draft, const RemoveExpiredTokens& change, WallTime now);

// POLICY_VIOLATION: "`holder` can have at most `limit` `things`".
std::unexpected<Refusal> RefuseOverLimit(std::string_view holder, size_t limit,
                                         std::string_view things);

}  // namespace weir::decide
