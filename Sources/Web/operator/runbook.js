// Shows a section of the runbook, whose pages the nodes serve as one text.

import { askOnce } from "./ask.js";
import { byID, make } from "../common/dom.js";
import { words } from "./words.js";

const titleOf = (section) => section.slice(0, section.indexOf("\n"));
/** As code hosts make it: an anchor stays as it is. */
const anchorOf = (title) => title.toLowerCase().replace(/[^\w\- ]/g, "").replaceAll(" ", "-");

/** Links to other sections open them here. Links to other pages become plain text. */
function inline(text) {
  const own = text.replace(/\]\(\w+\.md#/g, "](#").replace(/\[([^\]]*)\]\((?!#)[^)]*\)/g, "$1");
  return own.split(/(\[[^\]]*\]\(#[^)]*\)|`[^`]+`|\*\*[^*]+\*\*|\*[^*]+\*)/).map((part) => {
    if (part.startsWith("`")) return make("code", {}, part.slice(1, -1));
    if (part.startsWith("**")) return make("strong", {}, ...inline(part.slice(2, -2)));
    if (part.startsWith("*")) return make("em", {}, part.slice(1, -1));
    const link = /^\[([^\]]*)\]\(#(.*)\)$/.exec(part);
    if (!link) return part;
    const onclick = () => showRunbook(link[2]);
    return make("button", { className: "link", onclick }, link[1].replaceAll("`", ""));
  });
}

/** Paragraphs, items, steps, rows of tables and examples, as far as the runbook has them. */
function blocks(section) {
  const parts = section.split(/\n(?=- |\d\. |\||\n)/).filter((part) => /[^\s|-]/.test(part));
  return parts.map((block) => {
    const fence = /```\w*\n([^]*?)```/.exec(block);
    if (fence) return make("pre", {}, fence[1]);
    const row = /^\s*\|(.*)\|\s*$/.exec(block);
    const cells = row?.[1].split(" | ").map((cell) => cell.trim()).filter(Boolean);
    return make("p", {}, ...inline(cells?.join(": ") ?? block.replace(/^\s*- /, "")));
  });
}

let runbook;

async function load() {
  runbook ??= (await askOnce("/pages/operator/runbook.txt"))?.text;
}
// At once: the node that dies later may be the one that has served this page.
load();

/** @param title of a section, or how it begins, or its anchor */
export async function showRunbook(title) {
  await load();
  const sections = runbook?.split(/^#+ /m) ?? [];
  const text = sections.find((section) => anchorOf(titleOf(section)).startsWith(anchorOf(title)))
    ?? `${title}\n${words.noAnswerYet}`;
  byID("runbook-title").textContent = titleOf(text);
  byID("runbook-text").replaceChildren(...blocks(text.slice(text.indexOf("\n"))));
  const dialog = byID("runbook");
  if (!dialog.open) dialog.showModal();
  dialog.scrollTop = 0;
}
