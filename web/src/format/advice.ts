// The server's suggestions also serve the command line and programs.

const COMMAND = /`lynxdb [^`]*`/g;
const OPTION = /(^| )--[a-z]|\?\w+=|\/api\/v1/;
const LISTING = /`lynxdb [^`]*` (lists|shows)|(see|with) `lynxdb /;

/** Without the clauses that the page cannot follow. A command that repairs something stays. */
export const adviceForPage = (suggestion: string) =>
  suggestion
    .split(/(?=; |, or |, as )/)
    .filter((clause) => !LISTING.test(clause) && !OPTION.test(clause.replace(COMMAND, "")))
    .join("")
    .replace(/^(; |, or )/, "");
