// Answers that come piece by piece. EventSource cannot send a key, so events are parsed here.

/** The complete lines of a body, as many at a time as have arrived. */
export async function* linesOf(body: ReadableStream<Uint8Array>): AsyncGenerator<string[]> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let rest = "";
  try {
    for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
      const lines = decoder.decode(piece.value, { stream: true }).split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? "";
      yield lines;
    }
  } finally {
    reader.cancel().catch(() => undefined);
  }
}

export interface ServerEvent {
  event: string;
  data: string;
  id?: string;
}

/** An event that a broken connection cut short is never given. */
export async function* eventsOf(body: ReadableStream<Uint8Array>): AsyncGenerator<ServerEvent[]> {
  let next: ServerEvent = { event: "", data: "" };
  for await (const lines of linesOf(body)) {
    const events: ServerEvent[] = [];
    for (const line of lines) {
      if (line.startsWith("data: ")) next.data += (next.data && "\n") + line.slice(6);
      else if (line.startsWith("event: ")) next.event = line.slice(7);
      else if (line.startsWith("id: ")) next.id = line.slice(4);
      else if (line === "") {
        events.push(next);
        next = { event: "", data: "" };
      }
    }
    yield events;
  }
}
