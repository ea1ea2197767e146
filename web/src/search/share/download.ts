// The whole result as a file. Its pieces are blobs, which a browser can keep on disk.
import { type Query, streamQuery } from "../../api/search";
import { linesOf } from "../../api/streams";
import { cell, parseExact, type Row } from "../../api/values";
import { csvLine } from "../../format/csv";

export type FileFormat = "ndjson" | "csv";

/** So that Excel reads UTF-8. */
const BYTE_ORDER_MARK = "\ufeff";
const PIECE_LENGTH = 4 << 20;

class BlobWriter {
  private readonly pieces: Blob[] = [];
  private text = "";

  write(text: string) {
    this.text += text;
    if (this.text.length < PIECE_LENGTH) return;
    this.pieces.push(new Blob([this.text]));
    this.text = "";
  }

  finish = (type: string) => new Blob([...this.pieces, this.text], { type });
}

async function csvOf(ndjson: Blob, columns: string[], signal: AbortSignal): Promise<Blob> {
  const out = new BlobWriter();
  out.write(BYTE_ORDER_MARK + csvLine(columns));
  for await (const lines of linesOf(ndjson.stream())) {
    signal.throwIfAborted();
    for (const row of lines.map((line) => parseExact(line) as Row))
      out.write(csvLine(columns.map((name) => cell(row, name))));
  }
  return out.finish("text/csv");
}

interface Download {
  query: Query & { partial_results?: boolean };
  format: FileFormat;
  /** Those that are known to come first. The others show only when all rows are there. */
  columns: string[];
  signal: AbortSignal;
  onRows: (count: number) => void;
}

export async function download({
  query,
  format,
  columns,
  signal,
  onRows,
}: Download): Promise<number> {
  const out = new BlobWriter();
  const names = new Set(columns);
  let count = 0;
  for await (const lines of streamQuery(query, signal)) {
    for (const line of lines) {
      out.write(`${line}\n`);
      if (format === "csv") for (const name in JSON.parse(line)) names.add(name);
    }
    count += lines.length;
    onRows(count);
  }
  const ndjson = out.finish("application/x-ndjson");
  const link = document.createElement("a");
  link.href = URL.createObjectURL(
    format === "csv" ? await csvOf(ndjson, [...names], signal) : ndjson,
  );
  link.download = `lynxdb-${query.to?.slice(0, 19).replaceAll(":", "")}.${format}`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  return count;
}
