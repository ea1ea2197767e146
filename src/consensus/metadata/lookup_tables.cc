#include "consensus/metadata/lookup_tables.h"

#include <utility>

#include "platform/base/field_codec.h"

namespace lynxdb::metadata {
namespace {

void lookup_table_layout(auto& io, auto& table) {
  io(table.object_key, table.size_bytes);
  io.fixed(table.crc32c);
  io(table.rows, table.column_count, table.first_columns);
  io.fixed(table.updated_ns);
  io(table.updated_by, table.is_shared);
}

// Bytes after the known fields are for later versions.
std::optional<LookupTable> lookup_table_of(const Record& record) {
  base::ByteReader in(record.body);
  LookupTable table{.name = record.name, .audience = record.audience, .revision = record.revision};
  table.ownership = record.ownership;
  base::FieldReader read{in};
  lookup_table_layout(read, table);
  return in.failed() ? std::nullopt : std::optional(std::move(table));
}

}  // namespace

Record record_of(const LookupTable& table) {
  Record record{
      .kind = std::string(kLookupTableKind), .name = table.name, .audience = table.audience};
  record.ownership = table.ownership;
  base::FieldWriter write{record.body};
  lookup_table_layout(write, table);
  return record;
}

std::optional<LookupTable> find_lookup_table(const Records& records, std::string_view name,
                                             std::string_view audience) {
  const RecordPtr record = records.find(kLookupTableKind, name, audience);
  return record == nullptr ? std::nullopt : lookup_table_of(*record);
}

std::vector<LookupTable> lookup_tables(const Records& records) {
  std::vector<LookupTable> tables;
  for (const RecordPtr& record : records.list(kLookupTableKind))
    if (auto table = lookup_table_of(*record)) tables.push_back(*std::move(table));
  return tables;
}

}  // namespace lynxdb::metadata
