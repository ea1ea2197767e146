// One lookup table, whose only cell is the number of the write that stored it.
#include "services/tables/lookup_store.h"
#include "tests/simulation/world.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;

constexpr const char* kTableName = "versions";
constexpr std::int64_t kNoTable = -1;

tables::LookupStore lookup_store_of(Node& node, const Machine& machine) {
  const services::ServiceParts& parts = *node.parts;
  return {{parts.metadata, parts.objects, parts.clock, parts.catch_up, parts.log},
          machine.config()};
}

Result<bool> store_table_version(tables::LookupStore store, std::size_t version) {
  constexpr std::size_t kBytesMax = std::size_t{1} << 24U;
  event::ColumnBuilder column;
  column.append_string(fmt::format("v{}", version));
  event::EventBatch row(1);
  row.set("version", column.finish());
  base::MemoryBudget budget(kBytesMax);
  lookups::TableObjectBuilder builder(budget, kBytesMax);
  TRY(builder.begin({"version"}));
  TRY(builder.add(row));
  const std::string_view object = TRY(builder.finish());
  metadata::LookupTable table{.name = kTableName};
  TRY(store.describe(builder, object, {}, false, table));
  return store.publish(table, object, std::nullopt, {});
}

Result<std::int64_t> read_table_version(const tables::LookupStore& store) {
  const auto record = metadata::find_lookup_table(store.current(), kTableName, "");
  if (!record) return kNoTable;
  const lookups::TablePtr table = TRY(store.open(*record));
  const event::EventBatch row = TRY(table->read(0, table->all_columns()));
  return std::stol(std::string((*row.find("version"))->view(0).as_string().substr(1)));
}

}  // namespace

void World::write_table(base::Random& random) {
  const std::size_t version = table_writes_.size();
  table_writes_.push_back({scheduler_.time()});
  Machine& machine = any_member(random);
  const auto stored = machine.request<bool>(30s, [&machine, version](Node& node) {
    return store_table_version(lookup_store_of(node, machine), version);
  });
  journal_.trace("operator", "table version {}: {}", version,
                 stored ? "done" : stored.error().message);
  if (stored) table_writes_[version].acknowledged_at = scheduler_.time();
}

void World::check_table(Machine& machine, Time since) {
  if (table_writes_.empty()) return;
  const auto version = machine.request<std::int64_t>(
      30s, [&machine](Node& node) { return read_table_version(lookup_store_of(node, machine)); });
  if (!version) journal_.fail("cannot read a lookup table: " + version.error().message);
  const Time stored_by = *version == kNoTable
                             ? Time::min()
                             : table_writes_.at(static_cast<std::size_t>(*version)).acknowledged_at;
  for (const TableWrite& write : table_writes_)
    if (stored_by < write.sent_at && write.acknowledged_at < since)
      journal_.fail(fmt::format("a lookup table went back to version {}", *version));
  journal_.count("tables checked");
}

}  // namespace lynxdb::simulation
