// node otlp_sender.mjs http|proto|grpc NAME ADDRESS EVENTS SECONDS PACKAGES
import { createRequire } from 'node:module';
import { inBatches, repeated } from './paced_batches.mjs';

const [kind, name, address, events, seconds, packages] = process.argv.slice(2);
const require = createRequire(packages + '/');
const { LoggerProvider, BatchLogRecordProcessor } = require('@opentelemetry/sdk-logs');
const { resourceFromAttributes } = require('@opentelemetry/resources');
const { OTLPLogExporter } = require(`@opentelemetry/exporter-logs-otlp-${kind}`);

const otlp = new OTLPLogExporter({
  url: kind === 'grpc' ? `http://${address}` : `http://${address}/v1/logs`,
  compression: kind === 'http' ? 'none' : 'gzip',
});
const exportOnce = (records) =>
  new Promise((resolve, reject) => otlp.export(records, ({ code, error }) => (code === 0 ? resolve() : reject(error))));
// The exporter tries for ten seconds. A Collector goes on, and so does this.
const exporter = {
  export: (records, done) => repeated(() => exportOnce(records)).then(() => done({ code: 0 })),
  forceFlush: async () => {},
  shutdown: () => otlp.shutdown(),
};

const hosts = ['web-1', 'web-2', 'web-3', 'web-4'].map((host) => {
  const processor = new BatchLogRecordProcessor({
    exporter,
    maxQueueSize: 100_000,
    maxExportBatchSize: 100_000,
    exportTimeoutMillis: 600_000,
  });
  const resource = resourceFromAttributes({ 'service.name': 'shop', 'host.name': host });
  return { processor, logger: new LoggerProvider({ resource, processors: [processor] }).getLogger('checkout', '1.0') };
});

// Times differ within each batch, so the server knows it when it comes again.
const begin = Date.now() - Number(events);
await inBatches(Number(events), Number(seconds), (numbers, batch) => {
  const { processor, logger } = hosts[batch % hosts.length];
  for (const n of numbers) {
    const attributes = { shipper: name, n };
    logger.emit({ timestamp: new Date(begin + n), severityNumber: 9, body: `order ${n} paid`, attributes });
  }
  return processor.forceFlush();
});
await otlp.shutdown();
