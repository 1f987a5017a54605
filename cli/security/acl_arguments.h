// SPDX-License-Identifier: Apache-2.0
// The arguments of `weir acl`, and the messages of the admin API that they stand for.
#pragma once

#include <string>
#include <vector>

#include "cli/output/listing.h"
#include "common/base/error.h"
#include "proto/admin/security.pb.h"

namespace weir::cli {

// As typed. In a filter, what is empty matches everything.
struct AclArguments {
  std::string principal;
  std::string operations;
  std::vector<std::string> resources;
  std::vector<std::string> hosts;
  std::string permission;
  // Only in a filter: a resource, for all ACLs whose pattern covers it.
  std::string applies_to;
  // Only for explain.
  std::vector<std::string> groups;
};

// Refuses more ACLs than a cluster can hold.
Result<void> CheckAclCount(size_t count);

// One for each combination of operation, resource and host.
Result<std::vector<weir::admin::v1::Acl>> AclsOf(const AclArguments& arguments);
Result<std::vector<weir::admin::v1::AclFilter>> FiltersOf(const AclArguments& arguments);

Result<weir::admin::v1::ExplainAccessRequest> ExplainRequestOf(const AclArguments& arguments);

// {permission, principal, operation, resource, host}, in the words that the commands accept.
Json JsonOf(const weir::admin::v1::Acl& acl);

}  // namespace weir::cli
