// LookupStore::tables(): what the queries of one caller can read. It never opens a local path
// that a query names.
#include <algorithm>
#include <utility>

#include "services/queries/event_reader.h"
#include "services/tables/lookup_store.h"

namespace lynxdb::tables {
namespace {

class AudienceTables final : public lookups::Tables {
 public:
  AudienceTables(LookupStore& store, const metadata::MetadataStore& metadata,
                 auth::Visibility visibility, queries::QueryView* indexes)
      : store_(store), metadata_(metadata), visibility_(std::move(visibility)), indexes_(indexes) {}

  Result<lookups::TablePtr> open(const std::string& written, query::Execution& execution) override {
    const std::string name = TRY(lookups::table_name(written));
    const auto table = LookupStore::visible(records(), name, visibility_);
    const auto is_index = [&] {
      return indexes_ != nullptr && std::ranges::count(indexes_->indexes(), written) > 0;
    };
    // Another team must not replace an index by sharing a table of its name.
    if (table &&
        (table->audience.empty() || visibility_.belongs_to(table->audience) || !is_index())) {
      TRY(LookupStore::check_readable(*table, visibility_));
      return store_.open(*table);
    }
    if (!is_index()) return lookups::TablePtr();
    query::ScanRequest everything;
    everything.level = metadata_.state()->feature_level;
    return lookups::table_of_rows(
        *TRY(indexes_->open({{written, false, false, {}}}, everything, execution)), execution);
  }

  std::vector<std::string> names() override {
    std::vector<std::string> names;
    for (const metadata::LookupTable& table : metadata::lookup_tables(records()))
      if (visibility_.rank(table.audience, table.is_shared)) names.push_back(table.name);
    return names;
  }

  std::string how_to_add() const override {
    return "create it with outputlookup or lynxdb lookups put, or upload it on the Lookups page";
  }

  Result<std::string> geoip_file() const override {
    const std::string path = store_.config().geoip_city_file;
    return path.empty() ? Tables::geoip_file() : path;
  }

 private:
  metadata::Records records() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    if (!records_) records_ = store_.current();
    return *records_;
  }

  LookupStore& store_;
  const metadata::MetadataStore& metadata_;
  const auth::Visibility visibility_;
  queries::QueryView* const indexes_;
  base::Mutex mutex_;
  std::optional<metadata::Records> records_ GUARDED_BY(mutex_);
};

}  // namespace

std::shared_ptr<lookups::Tables> LookupStore::tables(auth::Visibility visibility,
                                                     queries::QueryView* indexes) {
  return std::make_shared<AudienceTables>(*this, parts_.metadata, std::move(visibility), indexes);
}

}  // namespace lynxdb::tables
