// node hec_sender.mjs NAME ADDRESS EVENTS SECONDS PACKAGES
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { inBatches, repeated } from './paced_batches.mjs';

const [name, address, events, seconds, packages] = process.argv.slice(2);
const { Logger } = createRequire(packages + '/')('splunk-logging');
const headers = { 'X-Splunk-Request-Channel': randomUUID() };
const logger = new Logger({ token: 'any', url: `http://${address}`, maxBatchCount: 0, maxRetries: 3 });
logger.requestOptions.headers = headers;
logger.eventFormatter = (message, severity) => ({ ...message, severity });
logger.error = () => {};
const began = Date.now() - Number(events);
const ackIds = [];

// The logger repeats a request that got no answer, but drops one that was refused.
function send(numbers) {
  for (const n of numbers) {
    const metadata = { time: began + n, host: `web-${n % 4}`, source: 'shop' };
    logger.send({ message: { message: `order ${n} paid`, shipper: name, n }, metadata });
  }
  return new Promise((resolve, reject) =>
    logger.flush((error, _, body) => (body?.code === 0 ? resolve(body.ackId) : reject(error ?? body))),
  );
}

await inBatches(Number(events), Number(seconds), async (numbers) => ackIds.push(await repeated(() => send(numbers))));

// Most of these were given by processes that are dead by now.
const { acks } = await repeated(async () => {
  const body = JSON.stringify({ acks: [0, ...ackIds] });
  const response = await fetch(`http://${address}/services/collector/ack`, { method: 'POST', headers, body });
  assert.ok(response.ok);
  return response.json();
});
assert.equal(new Set(ackIds).size, ackIds.length);
assert.deepEqual(acks, Object.fromEntries([[0, false], ...ackIds.map((id) => [id, true])]));
process.exit(0);
