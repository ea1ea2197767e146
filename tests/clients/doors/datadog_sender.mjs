// node datadog_sender.mjs NAME ADDRESS EVENTS SECONDS PACKAGES
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { inBatches, repeated } from './paced_batches.mjs';

const [name, address, events, seconds, packages] = process.argv.slice(2);
const { client, v1, v2 } = createRequire(packages + '/')('@datadog/datadog-api-client');
const baseServer = new client.BaseServerConfiguration(`http://${address}`, {});
const configuration = client.createConfiguration({ baseServer, authMethods: { apiKeyAuth: 'any' }, enableRetry: true });
// Without it the client would send to Datadog itself.
assert.equal(configuration.baseServer, baseServer);
const logs = new v2.LogsApi(configuration);

assert.ok((await repeated(() => new v1.AuthenticationApi(configuration).validate())).valid);
// The client repeats what got 429 or 503, but not what got no answer.
await inBatches(Number(events), Number(seconds), (numbers, batch) => {
  const body = numbers.map((n) => ({
    message: `order paid n=${n}`,
    hostname: `web-${n % 4}`,
    service: 'shop',
    additionalProperties: { status: 'info' },
  }));
  const contentEncoding = ['gzip', 'deflate', 'identity'][batch % 3];
  return repeated(() => logs.submitLog({ body, contentEncoding, ddtags: `shipper:${name}` }));
});
process.exit(0);
