#include "ingest/protocols/otlp/logs_request.h"

#include "ingest/protocols/otlp/record_writer.h"

namespace lynxdb::protocols::otlp {

Result<LogsRequest> read_logs(std::string_view body, Encoding encoding, ingest::Records& records) {
  if (body.empty()) return LogsRequest{};
  RecordWriter writer(records);
  TRY(encoding == Encoding::kJson ? read_json_logs(body, writer)
                                  : read_protobuf_logs(body, writer));
  return LogsRequest{.is_unique = writer.times().identify_batch()};
}

}  // namespace lynxdb::protocols::otlp
