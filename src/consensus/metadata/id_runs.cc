#include "consensus/metadata/id_runs.h"

#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>

#include <ranges>

namespace lynxdb::metadata {
namespace {

constexpr protozero::pbf_tag_type kRunSize = 1;
constexpr protozero::pbf_tag_type kRunCrc = 2;
constexpr protozero::pbf_tag_type kRunNewest = 3;

// An unreadable record lists a run without bytes, which is damaged, and so is given up.
IdRun read_id_run(const Record& record) {
  constexpr auto kVarint = protozero::pbf_wire_type::varint;
  IdRun run{.object_key = record.name};
  try {
    for (protozero::pbf_reader in(record.body); in.next();) {
      if (in.wire_type() != kVarint || in.tag() > kRunNewest) {
        in.skip();
      } else if (in.tag() == kRunSize) {
        run.size_bytes = in.get_uint64();
      } else if (in.tag() == kRunCrc) {
        run.crc32c = in.get_uint32();
      } else {
        run.newest_ns = in.get_int64();
      }
    }
  } catch (const protozero::exception&) {
    run.size_bytes = 0;
  }
  return run;
}

}  // namespace

std::vector<IdRun> id_runs(const Records& records, std::string_view kind) {
  std::vector<IdRun> runs;
  for (const RecordPtr& record : records.list(kind)) runs.push_back(read_id_run(*record));
  return runs;
}

RecordChange put_id_run(const IdRun& run, std::string_view kind) {
  RecordChange change{.record = {.kind = std::string(kind), .name = run.object_key}};
  protozero::pbf_writer out(change.record.body);
  out.add_uint64(kRunSize, run.size_bytes);
  out.add_uint32(kRunCrc, run.crc32c);
  out.add_int64(kRunNewest, run.newest_ns);
  return change;
}

RecordChange delete_id_run(const IdRun& run) { return record_removal(kIdRunKind, run.object_key); }

std::vector<RecordChange> delete_id_runs(const Records& records) {
  return {std::from_range, std::views::transform(id_runs(records), delete_id_run)};
}

}  // namespace lynxdb::metadata
