#include "services/tables/steering.h"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <utility>
#include <variant>

#include "query/lookups/table_object.h"
#include "query/spl2/traits.h"
#include "services/tables/lookup_store.h"

namespace lynxdb::tables {
namespace {

using TableNames = std::set<std::string>;

std::string plain_table_name(const std::string& written) {
  const Result<std::string> name = lookups::table_name(written);
  return name ? *name : written;
}

// Follows which tables have contributed to the rows at each command, whatever the fields.
class SteeringSearch {
 public:
  explicit SteeringSearch(const std::function<bool(const std::string&)>& is_stored)
      : is_stored_(is_stored) {}

  SteeringTables run(const spl2::Query& query) {
    for (const spl2::Cte& cte : query.ctes) ctes_[cte.name] = walk(*cte.pipeline, {}, {});
    walk(*query.main, {}, {});
    return found_;
  }

 private:
  static void add(const TableNames& names, TableNames& to) {
    to.insert(names.begin(), names.end());
  }

  TableNames of_cte(const std::string& name) const {
    const auto found = ctes_.find(name.starts_with('$') ? name.substr(1) : name);
    return found == ctes_.end() ? TableNames() : found->second;
  }

  TableNames read_by(const auto& command) const {
    return command.is_cte ? of_cte(command.table) : TableNames{plain_table_name(command.table)};
  }

  // Returns the tables behind the pipeline's rows. `outer_rows` and `outer_sources` are those of
  // the pipeline around it. Nesting is bounded by the parser.
  TableNames walk(const spl2::Pipeline& pipeline, const TableNames& outer_rows,
                  const TableNames& outer_sources) {
    TableNames sources = pipeline.sources.empty() ? outer_sources : TableNames();
    for (const spl2::SourceName& source : pipeline.sources)
      if (source.cte) add(of_cte(source.name), sources);
    TableNames rows = pipeline.continues ? outer_rows : sources;
    for (const spl2::Command& command : pipeline.commands) follow(command, sources, rows);
    return rows;
  }

  void follow(const spl2::Command& command, const TableNames& sources, TableNames& rows) {
    if (const auto* input = std::get_if<spl2::InputLookupCommand>(&command.node))
      add(read_by(*input), rows);
    if (const auto* lookup = std::get_if<spl2::LookupCommand>(&command.node)) {
      if (!rows.empty() && (lookup->is_cte || !is_stored_(plain_table_name(lookup->table))))
        add(rows, found_.names);
      add(read_by(*lookup), rows);
    }
    const auto* map = std::get_if<spl2::MapCommand>(&command.node);
    const bool joins = std::holds_alternative<spl2::JoinCommand>(command.node);
    if (map != nullptr || joins) add(rows, found_.names);
    TableNames inner;
    for (const spl2::PipelinePtr& sub : spl2::subsearches_of(command))
      add(walk(*sub, rows, sources), inner);
    if (joins || !command.inner.empty()) add(inner, found_.names);
    if (map != nullptr && !map->fields.empty() && !inner.empty()) found_.includes_any = true;
    add(inner, rows);
  }

  const std::function<bool(const std::string&)>& is_stored_;
  std::map<std::string, TableNames> ctes_;
  SteeringTables found_;
};

// One that another team shares yields to an index of its name, so it is vetted when it is opened.
std::optional<metadata::LookupTable> certain_table(const metadata::Records& records,
                                                   const std::string& name,
                                                   const auth::Visibility& visibility) {
  std::optional<metadata::LookupTable> table = LookupStore::visible(records, name, visibility);
  if (table && !table->audience.empty() && !visibility.belongs_to(table->audience)) table.reset();
  return table;
}

class VettedTables final : public lookups::Tables {
 public:
  VettedTables(std::shared_ptr<lookups::Tables> tables, TableCheck check)
      : tables_(std::move(tables)), check_(std::move(check)) {}

  Result<lookups::TablePtr> open(const std::string& name, query::Execution& execution) override {
    lookups::TablePtr table = TRY(tables_->open(name, execution));
    if (table != nullptr) TRY(check_(name, *table));
    return table;
  }
  Result<lookups::TablePtr> open_version(const std::string& version) override {
    return tables_->open_version(version);
  }
  std::vector<std::string> names() override { return tables_->names(); }
  std::string how_to_add() const override { return tables_->how_to_add(); }
  Result<std::string> geoip_file() const override { return tables_->geoip_file(); }

 private:
  const std::shared_ptr<lookups::Tables> tables_;
  const TableCheck check_;
};

}  // namespace

std::shared_ptr<lookups::Tables> vetted_tables(std::shared_ptr<lookups::Tables> tables,
                                               TableCheck check) {
  return std::make_shared<VettedTables>(std::move(tables), std::move(check));
}

SteeringTables find_steering_tables(const spl2::Query& query,
                                    const std::function<bool(const std::string&)>& is_stored) {
  return SteeringSearch(is_stored).run(query);
}

TableVetting::TableVetting(const spl2::Query& query, auth::Access access, metadata::Records records,
                           std::vector<metadata::ApiKeyPtr> keys)
    : access_(std::move(access)),
      records_(std::move(records)),
      keys_(std::move(keys)),
      steering_(find_steering_tables(query, [this](const std::string& name) {
        return certain_table(records_, name, access_).has_value();
      })) {}

auth::Trust TableVetting::trust_in(const metadata::LookupTable& table) const {
  const auth::Trust of_author = access_.trust(auth::decode_ownership(table.ownership));
  if (of_author != auth::Trust::kUnknown || table.updated_by.empty()) return of_author;
  // Names are not unique, so every key that could have stored it must be trusted.
  auth::Trust trust = auth::Trust::kUnknown;
  for (const metadata::ApiKeyPtr& key : keys_) {
    if (key->name != table.updated_by || key->created_ns > table.updated_ns) continue;
    trust = access_.trust(auth::Access(auth::Rights(key, nullptr)).sign("", {}, 0));
    if (trust != auth::Trust::kTrusted) return auth::Trust::kUnknown;
  }
  return trust;
}

TableVetting::Verdict TableVetting::expected() const {
  Verdict least;
  for (const std::string& name : steering_.names) {
    const std::optional<metadata::LookupTable> table = certain_table(records_, name, access_);
    if (!table) continue;
    const auth::Trust trust = trust_in(*table);
    if (trust < least.trust) least = {trust, name};
  }
  return least;
}

Result<TableVetting::Verdict> TableVetting::opened(const std::string& written,
                                                   const lookups::Table& table,
                                                   const metadata::Records& newest) const {
  const std::string name = plain_table_name(written);
  const std::string version = table.version();  // Empty for an index.
  if (version.empty() || (!steering_.includes_any && !steering_.names.contains(name)))
    return Verdict();
  for (const metadata::Records* records : {&records_, &newest}) {
    const auto stored = LookupStore::visible(*records, name, access_);
    if (stored && lookups::table_version(stored->object_key, stored->size_bytes) == version)
      return Verdict{trust_in(*stored), name};
  }
  return Error{
      ErrorCode::kConflict,
      fmt::format("the table '{}' kept changing while the query ran; nothing was written", name),
      "try again"};
}

}  // namespace lynxdb::tables
