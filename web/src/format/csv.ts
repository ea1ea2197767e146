import { textOf, type Value } from "../api/values";

/** Text that a spreadsheet would compute gets an apostrophe in front. Numbers stay numbers. */
export function csvLine(values: Value[]): string {
  const cells = values.map((value) => {
    let text = textOf(value);
    const isFormula = /^\s*[=+\-@＝＋－＠]|^[\t\r]/.test(text) && !/^[+-]?(\d+\.?\d*)?$/.test(text);
    if (typeof value === "string" && isFormula) text = `'${text}`;
    // Where the separator is a semicolon, one would begin a new cell.
    text = text.replace(/([;\t]["\s]*)(?=[=+@]|-[^\d\s-])/g, "$1'");
    return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  });
  return `${cells.join(",")}\r\n`;
}
