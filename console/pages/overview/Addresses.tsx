// SPDX-License-Identifier: Apache-2.0
// Where applications connect.
import type { Node } from "weir-api";

import { useQuery } from "../../api/query";
import { Card, Details } from "../../ui/layout";

const BOOTSTRAP_NODES = 3;

function bootstrapServersOf(nodes: Node[]): [string, string][] {
  const byName = new Map<string, string[]>();
  for (const { name, host, port } of nodes.flatMap((node) => node.listeners)) {
    if (name === "client" || name === "internal") continue;
    const address = /^[^[]*:/.test(host) ? `[${host}]:${port}` : `${host}:${port}`;
    byName.set(name, [...(byName.get(name) ?? []), address]);
  }
  return [...byName].map(([name, all]) => [
    byName.size > 1 ? `bootstrap.servers (${name})` : "bootstrap.servers",
    all.join(","),
  ]);
}

// The registry advertises no address, so this is where the console's own node listens.
function registryUrlOf(flags: Record<string, string | undefined>): string | undefined {
  const listen = flags.schema_registry_listen;
  if (!listen) return undefined;
  const protocolOf = (name: string): string | undefined =>
    new RegExp(`(?:^|[^\\w-])${name}\\s*[=:]\\s*(\\w+)`).exec(flags.listener_security ?? "")?.[1];
  const usesTls = /ssl/i.test(protocolOf("schema-registry") ?? protocolOf("client") ?? "");
  return `http${usesTls ? "s" : ""}://${listen.replace(/^(0\.0\.0\.0|\[::])?:/, `${location.hostname}:`)}`;
}

export function Addresses(): JSX.Element | null {
  const nodes = useQuery("Nodes/ListNodes", { page_size: BOOTSTRAP_NODES }, 0).data?.nodes ?? [];
  const flags = useQuery("Processes/GetProcess", {}, 0).data?.flags ?? [];
  const rows = bootstrapServersOf(nodes);
  const registry = registryUrlOf(Object.fromEntries(flags.map(({ name, value }) => [name, value])));
  if (registry) rows.push(["schema.registry.url", registry]);
  if (rows.length === 0) return null;
  const items = rows.map(([label, text]) => [label, <code key={label}>{text}</code>]);
  return (
    <Card title="Connect an application">
      <div className="addresses">
        <Details items={Object.fromEntries(items)} />
      </div>
    </Card>
  );
}
