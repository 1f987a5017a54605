// SPDX-License-Identifier: Apache-2.0
import { useQuery, useSteady } from "../../api/query";
import { ActionButton } from "../../ui/actions";
import { Search } from "../../ui/controls";
import { Card } from "../../ui/layout";
import { useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, Pager } from "../../ui/Table";
import { AddAclDialog, DeleteAclDialog } from "./aclDialogs";
import { AclTable } from "./AclTable";
import { RESOURCE_TYPES, parseResourceType, principalOf, resourceTypeOf } from "./aclWords";
import { FilterSelect } from "./FilterSelect";

const INHERITED =
  "With the ACLs of the user’s roles and of User:*, but not those of the groups in a token.";

export function Acls(): JSX.Element {
  const principal = principalOf(useParameter("principal"));
  const type = parseResourceType(useParameter("type"));
  const name = useParameter("resource").trim();
  const query = useSteady(
    useQuery("Acls/ListAcls", {
      matching: {
        principal: principal || undefined,
        resource_type: type && resourceTypeOf(type),
        ...(name ? { resource_name: name, pattern_type: "PATTERN_TYPE_MATCH" } : {}),
      },
      include_inherited: true,
      page_size: PAGE_SIZE,
      page_token: useParameter("page"),
    }),
  );
  const empty =
    principal || type || name ? (
      <Empty icon="search" title="No ACL matches">
        Enter whole names. A resource name also finds the prefixes and wildcards that apply to it.
      </Empty>
    ) : (
      <Empty icon="lock" title="No ACLs yet">
        An ACL allows or denies a user, a role or a group an operation on a resource.
      </Empty>
    );
  return (
    <Card
      flush
      filters={
        <>
          <Search label="Filter by principal" name="principal" />
          <Search label="Filter by resource name" name="resource" />
          <FilterSelect label="All resource types" name="type" options={RESOURCE_TYPES} />
        </>
      }
      actions={
        <ActionButton label="Add ACL" kind="primary" icon="plus">
          {(close) => (
            <AddAclDialog
              draft={{ principal, type: type ?? "topic", name, operations: [] }}
              onClose={close}
            />
          )}
        </ActionButton>
      }
    >
      <Loaded query={query}>
        {({ acls, next_page_token }) => (
          <>
            <AclTable
              label="ACLs"
              acls={acls}
              empty={empty}
              actions={(acl) => (
                <ActionButton label="Delete" kind="quiet">
                  {(close) => <DeleteAclDialog acl={acl} onClose={close} />}
                </ActionButton>
              )}
            />
            <Pager next={next_page_token} summary={principal.startsWith("User:") && INHERITED} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
