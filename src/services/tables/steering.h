// Lookup tables that decide what a writing query reads. Whoever stored one could make the query
// copy other data, so it is vetted like a macro. Tables that only add fields or rows are not.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "consensus/metadata/api_key.h"
#include "consensus/metadata/lookup_tables.h"
#include "consensus/metadata/records.h"
#include "query/lookups/table.h"
#include "query/spl2/ast.h"
#include "services/auth/access.h"

namespace lynxdb::tables {

struct SteeringTables {
  std::set<std::string> names{};  // Without .csv.
  bool includes_any = false;      // A `map` can choose a table while it runs.
};

// The tables whose contents reach a `map`, a `join`, a subsearch that becomes a condition or a
// value, or the keys of a lookup in an index or CTE. `is_stored`: the name cannot mean an index.
SteeringTables find_steering_tables(const spl2::Query& query,
                                    const std::function<bool(const std::string&)>& is_stored);

// A table can be replaced after the writer's check, and `map` can choose one while it runs. So
// `check` must pass each table that the query opens.
using TableCheck = std::function<Result<>(const std::string& name, const lookups::Table& table)>;
std::shared_ptr<lookups::Tables> vetted_tables(std::shared_ptr<lookups::Tables> tables,
                                               TableCheck check);

// How far one caller can trust the steering tables of one query. An immutable value.
class TableVetting {
 public:
  struct Verdict {
    auth::Trust trust = auth::Trust::kTrusted;
    std::string table{};  // The least trusted one.
  };

  // `keys` identify who stored a table before level 9, which recorded only the key's name.
  TableVetting(const spl2::Query& query, auth::Access access, metadata::Records records,
               std::vector<metadata::ApiKeyPtr> keys = {});

  // Of the tables that are known before the query runs.
  Verdict expected() const;
  // Of the version that the query opened under that name, which may be newer. `newest` must be at
  // least as new as that version. Errors: kConflict, if it has been replaced again.
  Result<Verdict> opened(const std::string& written, const lookups::Table& table,
                         const metadata::Records& newest) const;

 private:
  auth::Trust trust_in(const metadata::LookupTable& table) const;

  const auth::Access access_;
  const metadata::Records records_;
  const std::vector<metadata::ApiKeyPtr> keys_;
  const SteeringTables steering_;
};

}  // namespace lynxdb::tables
