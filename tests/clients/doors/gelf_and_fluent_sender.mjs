// gelf_and_fluent_sender.mjs NAME HOST:PORT EVENTS SECONDS PACKAGES, with gelf-pro or @fluent-org/logger.
import { randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';

import { inBatches } from './paced_batches.mjs';

const [shipper, address, events, seconds, packages] = process.argv.slice(2);
const [host, port] = [address.split(':')[0], Number(address.split(':')[1])];
const require = createRequire(packages + '/');
const deliver = (send) => inBatches(Number(events), Number(seconds), send);

async function withGelfPro() {
  const gelf = require('gelf-pro');
  gelf.setConfig({ adapterName: 'udp', adapterOptions: { host, port } });
  await deliver(async (numbers) => {
    for (const n of numbers) {
      const text = 'paid ' + randomBytes(n % 50 ? 4 : 2000).toString('hex');
      await new Promise((sent) => gelf.info(text, { shipper, n }, sent));
    }
  });
}

async function withFluentLogger() {
  const { FluentClient } = require('@fluent-org/logger');
  const clients = ['Message', 'Forward', 'PackedForward', 'CompressedPackedForward'].map(
    (eventMode) =>
      new FluentClient('shop', {
        eventMode,
        socket: { host, port, reconnect: { delay: 100, maxDelay: 500 } },
        security: { clientHostname: 'web', sharedKey: 'shared' },
        ack: { ackTimeout: 30_000 },
        eventRetry: { attempts: 100, minDelay: 100, maxDelay: 500 },
      }),
  );
  await deliver((numbers, batch) => {
    const client = clients[batch % clients.length];
    return Promise.all(numbers.map((n) => client.emit('pay', { message: 'paid', shipper, n, host: `web-${n % 8}` })));
  });
  await Promise.all(clients.map((client) => client.disconnect()));
}

await (shipper.startsWith('gelf') ? withGelfPro() : withFluentLogger());
