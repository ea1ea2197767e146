#include "consensus/metadata/lookup_tables.h"

#include <utility>

#include "consensus/metadata/api_key.h"

namespace lynxdb::metadata {
namespace {

// Bytes after the known fields are for later versions.
std::optional<LookupTable> lookup_table_of(const Record& record) {
  base::ByteReader in(record.body);
  LookupTable table{.name = record.name, .audience = record.audience, .revision = record.revision};
  table.ownership = record.ownership;
  table.object_key = in.string();
  table.size_bytes = in.varint();
  table.crc32c = in.fixed<std::uint32_t>();
  table.rows = in.varint();
  table.column_count = in.varint();
  table.first_columns = read_strings(in);
  table.updated_ns = in.fixed<std::int64_t>();
  table.updated_by = in.string();
  table.is_shared = in.fixed<std::uint8_t>() == 1;
  return in.failed() ? std::nullopt : std::optional(std::move(table));
}

}  // namespace

Record record_of(const LookupTable& table) {
  Record record{
      .kind = std::string(kLookupTableKind), .name = table.name, .audience = table.audience};
  record.ownership = table.ownership;
  base::put_string(table.object_key, record.body);
  base::put_varint(table.size_bytes, record.body);
  base::put_fixed(table.crc32c, record.body);
  base::put_varint(table.rows, record.body);
  base::put_varint(table.column_count, record.body);
  put_strings(table.first_columns, record.body);
  base::put_fixed(table.updated_ns, record.body);
  base::put_string(table.updated_by, record.body);
  base::put_fixed(static_cast<std::uint8_t>(table.is_shared), record.body);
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
