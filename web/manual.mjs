// The guide as plain pages beside the web page, so that every server has its own version's manual.
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { fileURLToPath } from "node:url";
import { Marked, Renderer } from "marked";

const GUIDE = fileURLToPath(new URL("../docs/guide/", import.meta.url));

const pagesIn = (folder) =>
  readdirSync(GUIDE + folder, { withFileTypes: true }).flatMap((entry) => {
    const path = folder + entry.name;
    return entry.isDirectory() ? pagesIn(`${path}/`) : path.endsWith(".md") ? [path] : [];
  });

/** The page's folder is flat: shippers/vector.md becomes manual-shippers-vector.html. */
const nameOf = (path) =>
  `${`manual/${path}`.replace(/(\/README)?\.md$/, "").replaceAll("/", "-")}.html`;

const escaped = (text) => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** As GitHub makes them, since the guide's links are written for those. */
function anchorOf(heading, taken) {
  const anchor = heading
    .replace(/\]\([^)]*\)/g, "")
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, "")
    .replaceAll(" ", "-");
  const earlier = taken.filter((each) => each === anchor).length;
  taken.push(anchor);
  return earlier ? `${anchor}-${earlier}` : anchor;
}

/** `addressOf` gives nothing for what the server does not have, which then stays plain text. */
function bodyOf(text, addressOf) {
  const anchors = [];
  const renderer = {
    heading({ text, tokens, depth }) {
      return `<h${depth} id="${anchorOf(text, anchors)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
    },
    link({ href, tokens }) {
      const [address, label] = [addressOf(href), this.parser.parseInline(tokens)];
      return address ? `<a href="${escaped(address)}">${label}</a>` : label;
    },
    image({ href, text }) {
      const address = addressOf(href);
      return address ? `<img src="${escaped(address)}" alt="${escaped(text)}">` : "";
    },
    // A keyboard can scroll only what takes the focus.
    table(token) {
      return `<div class="wide" tabindex="0">${Renderer.prototype.table.call(this, token)}</div>`;
    },
    html: ({ text }) =>
      text.startsWith("<!--") ? "" : /^<br\s*\/?>$/.test(text) ? text : escaped(text),
  };
  return new Marked({ renderer }).parse(text);
}

/** The files by their names. */
export function buildManual() {
  const files = new Map();
  const add = (bytes, ending) => {
    const name = `manual-${createHash("sha256").update(bytes).digest("hex").slice(0, 8)}${ending}`;
    files.set(name, bytes);
    return name;
  };
  const styles = add(readFileSync(new URL("src/manual.css", import.meta.url)), ".css");
  const pages = pagesIn("");
  for (const page of pages) {
    const addressOf = (href) => {
      if (/^(#|https?:)/.test(href)) return href;
      const [file, anchor] = href.split("#");
      const path = posix.join(posix.dirname(page), file).replace(/\/$/, "/README.md");
      if (pages.includes(path)) return nameOf(path) + (anchor ? `#${anchor}` : "");
      if (path === "../openapi.yaml") return "../api/v1/openapi.yaml";
      return /^\w.*\.svg$/.test(path) ? add(readFileSync(GUIDE + path), ".svg") : "";
    };
    const text = readFileSync(GUIDE + page, "utf8");
    const html = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escaped(/^# (.*)/m.exec(text)?.[1] ?? page)} · LynxDB</title>
<link rel="stylesheet" href="${styles}">
<link rel="icon" href="data:,">
<nav><a href="manual.html">Contents</a> <a href="./">Web UI</a></nav>
<main>${bodyOf(text, addressOf)}</main>
</html>
`;
    files.set(nameOf(page), Buffer.from(html));
  }
  return files;
}
