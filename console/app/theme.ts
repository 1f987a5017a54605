// SPDX-License-Identifier: Apache-2.0
// The system's theme applies until the user picks one.
const KEY = "weir-theme";

export function restoreTheme(): void {
  const saved = localStorage.getItem(KEY);
  if (saved) document.documentElement.dataset.theme = saved;
}

export function toggleTheme(): void {
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const current = document.documentElement.dataset.theme ?? system;
  localStorage.setItem(KEY, current === "dark" ? "light" : "dark");
  restoreTheme();
}
