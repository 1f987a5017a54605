// SPDX-License-Identifier: Apache-2.0
import "./styles/theme.css";
import "./styles/layout.css";
import "./styles/controls.css";
import "./styles/app.css";

import { createRoot } from "react-dom/client";

import { App } from "./app/App";
import { restoreTheme } from "./app/theme";
import { restoreTimeZone } from "./text/timeZone";

restoreTheme();
restoreTimeZone();
createRoot(document.getElementById("root") as HTMLElement).render(<App />);
