/** Empty if a table's name cannot have its letters: different files would get the same name. */
export function nameForFile(file: string): string {
  const stem = file
    .replace(/(\.(csv|tsv|txt))?(\.gz)?$/i, "")
    .normalize("NFKD")
    .replace(/\p{M}/gu, "");
  if (/(?!\w)[\p{L}\p{N}]/u.test(stem) || !/[a-z\d]/i.test(stem)) return "";
  return stem.replace(/[^\w.-]+/g, "_").replace(/^[.-]/, "_");
}
