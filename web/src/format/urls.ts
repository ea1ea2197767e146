// Web addresses in text that anybody may have written.

/** Invisible characters end an address, since they could disguise where it leads. */
const CANDIDATE = /\bhttps?:\/\/[^\s\p{C}<>"'`\\|{}]+/giu;
const OPENERS: Record<string, string> = { ")": "(", "]": "[" };

/** Without the punctuation and brackets of the sentence around it. */
function trimmed(url: string): string {
  const open: string[] = [];
  let end = 0;
  for (let at = 0; at < url.length; at += 1) {
    const char = url.charAt(at);
    if ("([".includes(char)) open.push(char);
    else if (OPENERS[char] && open.pop() !== OPENERS[char]) break;
    else if (!".,;:!?".includes(char)) end = at + 1;
  }
  return url.slice(0, end);
}

/** Its host is the one that it shows: not `good.example@evil.example`, nor in look-alike letters. */
function isPlain(url: string): boolean {
  try {
    const { protocol, hostname, username, password } = new URL(url);
    return !username && !password && url.toLowerCase().startsWith(`${protocol}//${hostname}`);
  } catch {
    return false;
  }
}

/** The text with every second piece an address. If it `isCut`, one at its end may be incomplete. */
export function splitAtUrls(text: string, isCut = false): string[] {
  const pieces: string[] = [];
  let end = 0;
  for (const { 0: found, index } of text.matchAll(CANDIDATE)) {
    const url = trimmed(found);
    if (!isPlain(url) || (isCut && index + found.length === text.length)) continue;
    pieces.push(text.slice(end, index), url);
    end = index + url.length;
  }
  return [...pieces, text.slice(end)];
}
