// SPDX-License-Identifier: Apache-2.0
// The system's theme applies until the user picks one.
const KEY = "weir-theme";

export function restoreTheme(): void {
  try {
    const saved = localStorage.getItem(KEY);
    if (saved) document.documentElement.dataset.theme = saved;
  } catch {
    // The browser's settings forbid storage.
  }
}

export function toggleTheme(): void {
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const current = document.documentElement.dataset.theme ?? system;
  const next = current === "dark" ? "light" : "dark";
  document.documentElement.dataset.theme = next;
  try {
    localStorage.setItem(KEY, next);
  } catch {
    // Then the choice lasts until the page is closed.
  }
}
