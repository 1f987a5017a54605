// SPDX-License-Identifier: Apache-2.0
import "./security.css";

import { useSession } from "../../api/session";
import { Badge, Card, Page, Tabs } from "../../ui/layout";
import type { Tone } from "../../ui/layout";
import { href } from "../../ui/location";
import { Empty, Notice } from "../../ui/states";
import { Acls } from "./Acls";
import { AuditLog } from "./AuditLog";
import { Explain } from "./Explain";
import { Quotas } from "./Quotas";
import { Roles } from "./Roles";
import { Users } from "./Users";

const TABS = [
  { id: "users", label: "Users", View: Users },
  { id: "roles", label: "Roles", View: Roles },
  { id: "acls", label: "ACLs", View: Acls, needsAcls: true },
  { id: "explain", label: "Explain access", View: Explain, needsAcls: true },
  { id: "quotas", label: "Quotas", View: Quotas },
  { id: "audit", label: "Audit log", View: AuditLog },
];

const MODES: Record<string, [Tone, string]> = {
  off: ["warning", "Authorization off"],
  log: ["warning", "ACLs logged only"],
  enforce: ["good", "ACLs enforced"],
};

function HowToAuthorize(): JSX.Element {
  return (
    <>
      To turn it on, restart every controller and node with <code>--authorization=enforce</code> and{" "}
      <code>--super_users=User:admin</code>. To try it on this machine, start a new cluster with{" "}
      <code>weir dev start --secure</code>.
    </>
  );
}

export function Security({ path }: { path: string[] }): JSX.Element {
  const { authorization } = useSession();
  const { id, View, needsAcls } = TABS.find((tab) => tab.id === path[0]) ?? TABS[0];
  const [tone, mode] = MODES[authorization];
  const isOff = authorization === "off";
  return (
    <Page title="Security" status={<Badge tone={tone}>{mode}</Badge>}>
      <Tabs current={id} tabs={TABS.map((tab) => ({ ...tab, href: href(["security", tab.id]) }))} />
      {isOff && !needsAcls && (
        <Notice tone="warning">
          Authorization is off, so every client that connects may do everything. <HowToAuthorize />
        </Notice>
      )}
      {authorization === "log" && (
        <Notice tone="warning">
          Every request is allowed, and the audit log records those that the ACLs would deny. To
          deny them, restart with <code>--authorization=enforce</code>.
        </Notice>
      )}
      {isOff && needsAcls ? (
        <Card>
          <Empty icon="lock" title="ACLs need authorization, which is off">
            <HowToAuthorize />
          </Empty>
        </Card>
      ) : (
        <View />
      )}
    </Page>
  );
}
