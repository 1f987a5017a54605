// SPDX-License-Identifier: Apache-2.0
// The sections of the console. Each gets the rest of the URL's path.
import { BucketPage } from "../pages/tiering/BucketPage";
import { Groups } from "../pages/groups/Groups";
import { Mirrors } from "../pages/mirroring/Mirrors";
import { Nodes } from "../pages/nodes/NodePage";
import { Quorum } from "../pages/nodes/Quorum";
import { Overview } from "../pages/overview/Overview";
import { Queues } from "../pages/queues/Queues";
import { Routes } from "../pages/routes/Routes";
import { Schemas } from "../pages/schemas/Schemas";
import { Security } from "../pages/security/Security";
import { ClusterSettings } from "../pages/settings/ClusterSettings";
import { Topics } from "../pages/topics/TopicPage";
import { Transactions } from "../pages/transactions/Transactions";
import type { IconName } from "../ui/Icon";

export interface Route {
  // The first segment of the path.
  id: IconName;
  label: string;
  View: (props: { path: string[] }) => JSX.Element;
}

export const ROUTES: Route[] = [
  { id: "overview", label: "Overview", View: Overview },
  { id: "topics", label: "Topics", View: Topics },
  { id: "schemas", label: "Schemas", View: Schemas },
  { id: "groups", label: "Consumer groups", View: Groups },
  { id: "queues", label: "Queues", View: Queues },
  { id: "routes", label: "Routes", View: Routes },
  { id: "mirrors", label: "Mirrors", View: Mirrors },
  { id: "transactions", label: "Transactions", View: Transactions },
  { id: "nodes", label: "Nodes", View: Nodes },
  { id: "bucket", label: "Tiered storage", View: BucketPage },
  { id: "quorum", label: "Quorum", View: Quorum },
  { id: "security", label: "Security", View: Security },
  { id: "settings", label: "Cluster settings", View: ClusterSettings },
];
