// How senders whose clients give up early spread their events over time, and repeat a batch.
import { setTimeout as sleep } from 'node:timers/promises';

const BATCHES = 200;
const PATIENCE_MS = 120_000;

// Gives `send` the numbers 1 to `events`, at least two at a time, and the number of the batch.
export async function inBatches(events, seconds, send) {
  const batches = Math.max(1, Math.min(BATCHES, Math.floor(events / 2)));
  for (let batch = 0; batch < batches; batch++) {
    const [before, last] = [batch, batch + 1].map((part) => Math.floor((part * events) / batches));
    const numbers = Array.from({ length: last - before }, (_, i) => before + 1 + i);
    await Promise.all([send(numbers, batch), sleep((seconds * 1000) / batches)]);
  }
}

export async function repeated(attempt) {
  for (const end = Date.now() + PATIENCE_MS; ; await sleep(200)) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}
