// Searches with version 9 of Elasticsearch's client.
//
//   node search.mjs MODULES URL
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';

const [modules, node] = process.argv.slice(2);
const { Client } = createRequire(`${modules}/`)('elasticsearch9');
const client = new Client({ node });
const index = 'found';
const began = Date.UTC(2026, 0, 15);

assert.equal((await client.info()).tagline, 'You Know, for Search');
assert.equal((await client.cluster.health()).status, 'green');
// A hundred events share each time.
const events = Array.from({ length: 300 }, (_, n) => ({
  '@timestamp': new Date(began + (n % 3) * 60_000).toISOString(),
  n,
  level: n % 10 ? 'info' : 'error',
  message: `event ${n}`,
}));
await client.helpers.bulk({ datasource: events, onDocument: () => ({ index: { _index: index } }) });

assert.equal((await client.count({ index, q: 'level:error' })).count, 30);
assert.equal((await client.indices.getMapping({ index }))[index].mappings.properties.n.type, 'long');
assert.ok((await client.fieldCaps({ index, fields: ['@timestamp'] })).fields['@timestamp'].date);

const minutes = { date_histogram: { field: '@timestamp', fixed_interval: '1m' } };
const { responses } = await client.msearch({
  searches: [{ index }, { size: 0, aggs: { minutes } }, { index }, { query: { percolate: {} } }],
});
assert.deepEqual(
  responses[0].aggregations.minutes.buckets.map((bucket) => [bucket.key, bucket.doc_count]),
  [0, 1, 2].map((minute) => [began + minute * 60_000, 100]),
);
assert.match(responses[1].error.reason, /percolate/);

const seen = [];
for (let after; ; ) {
  const { hits } = await client.search({ index, size: 70, sort: [{ '@timestamp': 'asc' }], search_after: after });
  if (hits.hits.length === 0) break;
  seen.push(...hits.hits.map((hit) => hit._source.n));
  after = hits.hits.at(-1).sort;
}
assert.deepEqual(seen, [0, 1, 2].flatMap((minute) => events.map(({ n }) => n).filter((n) => n % 3 === minute)));

await assert.rejects(client.search({ index, q: 'level:(' }), (error) => error.statusCode === 400);
await assert.rejects(client.esql.query({ query: 'FROM found' }), /ES\|QL is not supported/);
console.log('searched');
