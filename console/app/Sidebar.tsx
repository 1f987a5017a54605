// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";

import { useSession } from "../api/session";
import { Account } from "../pages/login/Account";
import { setUtc } from "../text/timeZone";
import { Button, Checkbox } from "../ui/controls";
import { Icon } from "../ui/Icon";
import { Badge } from "../ui/layout";
import { href } from "../ui/location";
import { ROUTES } from "./routes";
import { toggleTheme } from "./theme";

export function Sidebar({ current, isUtc }: { current: string; isUtc: boolean }): JSX.Element {
  const session = useSession();
  // Only a narrow window hides the menu.
  const [isOpen, setOpen] = useState(false);
  return (
    <aside className={isOpen ? "sidebar open" : "sidebar"}>
      <header>
        <a className="brand" href={href([])}>
          <img src="icon.svg" alt="" width={26} height={26} />
          Weir
        </a>
        {session.read_only && <Badge>Read-only</Badge>}
        <Button
          kind="quiet"
          icon="menu"
          aria-label="Menu"
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        />
      </header>
      <nav aria-label="Main" onClick={() => setOpen(false)}>
        {ROUTES.map(({ id, label }) => (
          <a key={id} href={href([id])} aria-current={id === current ? "page" : undefined}>
            <Icon name={id} />
            {label}
          </a>
        ))}
      </nav>
      <Checkbox label="Show times in UTC" value={isUtc} onChange={setUtc} />
      <Account />
      <footer>
        <small className="muted">
          Node {session.node_id} · {session.version}
        </small>
        <Button kind="quiet" icon="theme" aria-label="Switch theme" onClick={toggleTheme} />
      </footer>
    </aside>
  );
}
