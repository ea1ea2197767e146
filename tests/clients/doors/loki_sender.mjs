// node loki_sender.mjs json|protobuf|pino NAME ADDRESS EVENTS SECONDS PACKAGES
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { inBatches, repeated } from './paced_batches.mjs';

const [client, name, address, events, seconds, packages] = process.argv.slice(2);
const require = createRequire(packages + '/');
const host = `http://${address}`;
const hostOf = (n) => `web-${n % 4}`;

// It keeps a batch that failed, but tries again only after a minute. So batches are sent from here.
function winstonSender() {
  const LokiTransport = require('winston-loki');
  const winston = require('winston');
  const json = client === 'json';
  const options = { host, json, labels: { job: 'shop' }, interval: 3600, timeout: 30_000, gracefulShutdown: false };
  // Its protobuf has no structured metadata, so there the fields must be in the line.
  const transport = new LokiTransport({ ...options, format: json ? undefined : winston.format.json() });
  assert.equal(transport.batcher.options.json, json, 'the package snappy is missing');
  const logger = winston.createLogger({ transports: [transport] });
  return async (numbers) => {
    for (const n of numbers) logger.info(`order ${n} paid`, { shipper: name, n, labels: { host: hostOf(n) } });
    while (logger.writableLength + logger.readableLength > 0) await nextTurn();
    await repeated(() => transport.batcher.sendBatchToLoki());
  };
}

// It drops a batch that failed, so its requests are repeated below it.
function pinoSender() {
  const { pinoLoki } = require('pino-loki');
  const fetchOnce = globalThis.fetch;
  globalThis.fetch = (url, request) =>
    repeated(async () => {
      const response = await fetchOnce(url, { ...request, signal: AbortSignal.timeout(30_000) });
      assert.ok(response.ok, await response.text());
      return response;
    });
  return async (numbers, batch) => {
    const stream = pinoLoki({ host, labels: { job: 'shop' }, batching: { interval: 3600 } });
    const logger = require('pino')({ base: { hostname: hostOf(batch) } }, stream);
    for (const n of numbers) logger.info({ n, meta: { shipper: name } }, `order ${n} paid`);
    await once(stream.end(), 'close');
  };
}

await inBatches(Number(events), Number(seconds), client === 'pino' ? pinoSender() : winstonSender());
process.exit(0);
