// SPDX-License-Identifier: Apache-2.0
// The sections of the console. Each gets the rest of the URL's path.
import type { IconName } from "../ui/Icon";

export interface Route {
  // The first segment of the path.
  id: IconName;
  label: string;
  View: (props: { path: string[] }) => JSX.Element;
}

export const ROUTES: Route[] = [];
