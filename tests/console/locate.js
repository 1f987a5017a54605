// SPDX-License-Identifier: Apache-2.0
// Finds elements as a person would, by what they are called. browser.py runs this in the page.
const scope = document.querySelector("dialog[open]") ?? document.body;
const textOf = (element) => element.innerText.replace(/\s+/g, " ").trim();
const visible = (selector, root = scope) =>
  [...root.querySelectorAll(selector)].filter((element) => element.checkVisibility());
const namesOf = (element) => [
  element.getAttribute("aria-label"),
  ...[...(element.labels ?? [])].map((label) => textOf(label.querySelector("span") ?? label)),
  textOf(element),
];

// With `row`, only in the table rows that have a cell or a part of a cell with exactly this text.
function named(selector, name, row) {
  const hasText = (each) => visible("td, td *", each).some((part) => textOf(part) === row);
  const roots = row === null ? [scope] : visible("tr").filter(hasText);
  const found = roots.flatMap((root) => visible(selector, root));
  return found.find((element) => namesOf(element).includes(name)) ?? null;
}

function rows(label) {
  const table = named(".table", label, null);
  if (!table) return [];
  const titles = visible("th", table).map(textOf);
  return visible("tbody > tr", table).map((row) =>
    Object.fromEntries([...row.cells].map((cell, index) => [titles[index], textOf(cell)])),
  );
}

function stat(label) {
  const term = named("dt", label, null);
  return term && textOf(term.nextElementSibling);
}

window.locate = { named, rows, stat, scope: () => scope, text: () => document.body.innerText };
