// SPDX-License-Identifier: Apache-2.0
// The settings with which applications connect.
import { useSession } from "../../api/session";
import type { Session } from "../../api/session";
import { Card, Details } from "../../ui/layout";

function settingsOf(session: Session): [string, string][] {
  const listeners = session.kafka_listeners;
  const settings = listeners.flatMap((listener): [string, string][] => {
    const suffix = listeners.length > 1 ? ` (${listener.name})` : "";
    return [
      [`bootstrap.servers${suffix}`, listener.bootstrap_servers],
      [`security.protocol${suffix}`, listener.security_protocol],
    ];
  });
  if (listeners.some((each) => each.security_protocol.startsWith("SASL"))) {
    settings.push(["sasl.mechanism", session.sasl_mechanisms.join(" or ")]);
  }
  // The registry advertises no address, so this is where the console's own node listens.
  const everywhere = /\/\/(0\.0\.0\.0|\[::])?:/;
  const registry = session.schema_registry_url.replace(everywhere, `//${location.hostname}:`);
  return registry ? [...settings, ["schema.registry.url", registry]] : settings;
}

export function Addresses(): JSX.Element | null {
  const settings = settingsOf(useSession());
  if (settings.length === 0) return null;
  const items = settings.map(([label, text]) => [label, <code key={label}>{text}</code>]);
  return (
    <Card title="Connect an application">
      <div className="addresses">
        <Details items={Object.fromEntries(items)} />
      </div>
    </Card>
  );
}
