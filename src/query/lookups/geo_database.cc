#include "query/lookups/geo_database.h"

#include <fmt/format.h>
#include <maxminddb.h>
#include <netinet/in.h>

#include <array>
#include <cstring>
#include <unordered_map>
#include <utility>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/ip_address.h"
#include "platform/base/mutex.h"
#include "query/execution/interrupted.h"
#include "query/expression/nodes/field.h"
#include "query/lookups/file_snapshot.h"
#include "query/lookups/matches.h"

namespace lynxdb::lookups {
namespace {

using GeoPath = std::array<const char*, 5>;  // Ends with null.

// City databases have about 100 MB.
constexpr std::uint64_t kGeoFileBytesMax = std::uint64_t{2} << 30U;

Error geo_error(const std::string& path, std::string_view reason) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("cannot read the GeoIP database {}: {}", path, reason),
          "use a MaxMind City database, such as GeoLite2-City.mmdb; if the file is being "
          "overwritten, try again"};
}

Error geo_error(const std::string& path, int status) {
  return geo_error(path, status == MMDB_FILE_OPEN_ERROR ? "its copy in /proc/self/fd does not open"
                                                        : MMDB_strerror(status));
}

// For each of IplocationCommand::fields(). The language "code" stands for ISO codes.
std::array<GeoPath, 8> geo_paths(const std::string& language) {
  const bool is_code = language == "code";
  const char* const lang = is_code ? nullptr : language.c_str();
  const char* const names = is_code ? "iso_code" : "names";
  return {{{"city", "names", is_code ? "en" : lang},
           {"country", names, lang},
           {"subdivisions", "0", names, lang},
           {"location", "latitude"},
           {"location", "longitude"},
           {"continent", is_code ? "code" : "names", lang},
           {"location", "time_zone"},
           {"location", "metro_code"}}};
}

event::ValueView geo_value(MMDB_entry_s record, const GeoPath& path) {
  MMDB_entry_data_s data{};
  if (MMDB_aget_value(&record, &data, path.data()) != MMDB_SUCCESS || !data.has_data) return {};
  switch (data.type) {
    case MMDB_DATA_TYPE_UTF8_STRING:
      return event::ValueView::string({data.utf8_string, data.data_size});
    case MMDB_DATA_TYPE_DOUBLE:
      return event::ValueView::floating(data.double_value);
    case MMDB_DATA_TYPE_FLOAT:
      return event::ValueView::floating(static_cast<double>(data.float_value));
    case MMDB_DATA_TYPE_UINT16:
      return event::ValueView::integer(data.uint16);
    case MMDB_DATA_TYPE_UINT32:
      return event::ValueView::integer(data.uint32);
    default:
      return {};
  }
}

// The distinct records that one batch finds, as a table.
class GeoRecords {
 public:
  explicit GeoRecords(const spl2::IplocationCommand& command)
      : names_(command.fields()), columns_(names_.size()) {
    for (const std::string& language : command.languages) paths_.push_back(geo_paths(language));
  }

  std::uint32_t row_of(const MMDB_entry_s& record) {
    const auto [found, is_new] = rows_.try_emplace(record.offset, rows_.size());
    for (std::size_t i = 0; is_new && i < columns_.size(); ++i) {
      event::ValueView value;
      for (const auto& paths : paths_)
        if (value.is_null()) value = geo_value(record, paths[i]);
      columns_[i].append(value);
    }
    return found->second;
  }

  std::vector<MatchedField> finish() {
    std::vector<MatchedField> fields;
    for (std::size_t i = 0; i < names_.size(); ++i)
      fields.push_back({names_[i], columns_[i].finish()});
    return fields;
  }

 private:
  const std::vector<std::string> names_;
  std::vector<event::ColumnBuilder> columns_;
  std::vector<std::array<GeoPath, 8>> paths_;  // For each language.
  std::unordered_map<std::uint32_t, std::uint32_t> rows_;
};

class MaxMindDatabase final : public GeoDatabase {
 public:
  MaxMindDatabase(std::string path, std::unique_ptr<const FileSnapshot> file)
      : path_(std::move(path)),
        file_(std::move(file)),
        status_(MMDB_open(file_->copy_path().c_str(), MMDB_MODE_MMAP, &database_)) {}
  ~MaxMindDatabase() override {
    if (status_ == MMDB_SUCCESS) MMDB_close(&database_);
  }

  int status() const { return status_; }
  bool is_copy_of(const std::string& path) const { return path == path_ && file_->matches(path); }

  Result<> locate(const spl2::IplocationCommand& command, base::MemoryBudget& budget,
                  event::EventBatch& batch) const override {
    const event::ColumnPtr column = query::resolve_field(batch, command.field);
    const bool has_few =
        column->kind() == event::Kind::kDictionary && column->dictionary()->size() < column->size();
    GeoRecords records(command);
    Matches matches = TRY(match(has_few ? *column->dictionary() : *column, records));
    if (has_few) matches = std::move(matches).expanded(*column);
    return set_matched_fields(records.finish(), matches, budget, batch);
  }

 private:
  Result<Matches> match(const event::Column& addresses, GeoRecords& records) const {
    Matches matches(addresses.size());
    std::vector<std::uint32_t> rows;
    for (std::size_t row = 0; row < addresses.size() && !query::interrupted(); ++row) {
      const event::ValueView value = addresses.view(row);
      const bool is_list = value.type() == event::Type::kList;
      rows.clear();
      for (std::size_t i = 0; i < (is_list ? value.list_size() : 1); ++i)
        if (const auto record = TRY(find(is_list ? value.list_at(i) : value)))
          rows.push_back(records.row_of(*record));
      matches.set(row, rows);
    }
    return matches;
  }

  Result<std::optional<MMDB_entry_s>> find(event::ValueView value) const {
    const std::optional<MMDB_entry_s> none;
    const std::optional<base::IpAddress> address = value.type() == event::Type::kString
                                                       ? base::parse_ip_address(value.as_string())
                                                       : std::nullopt;
    if (!address) return none;
    sockaddr_in ipv4{};
    sockaddr_in6 ipv6{};
    ipv4.sin_family = AF_INET;
    ipv6.sin6_family = AF_INET6;
    std::memcpy(&ipv4.sin_addr, address->bytes().data(), sizeof ipv4.sin_addr);
    std::memcpy(&ipv6.sin6_addr, address->bytes().data(), sizeof ipv6.sin6_addr);
    int status = MMDB_SUCCESS;
    const MMDB_lookup_result_s result =
        MMDB_lookup_sockaddr(&database_,
                             address->bits == 32 ? reinterpret_cast<const sockaddr*>(&ipv4)
                                                 : reinterpret_cast<const sockaddr*>(&ipv6),
                             &status);
    if (status == MMDB_IPV6_LOOKUP_IN_IPV4_DATABASE_ERROR) return none;
    if (status != MMDB_SUCCESS) return geo_error(path_, status);
    return result.found_entry ? std::optional(result.entry) : none;
  }

  const std::string path_;
  const std::unique_ptr<const FileSnapshot> file_;
  MMDB_s database_{};
  const int status_;
};

}  // namespace

// Queries share one copy until the file changes. A process has only one GeoIP file.
Result<std::shared_ptr<const GeoDatabase>> GeoDatabase::open(const std::string& path) {
  static base::Mutex mutex;
  static std::shared_ptr<const MaxMindDatabase> latest;
  const base::MutexLock lock(mutex);
  if (latest == nullptr || !latest->is_copy_of(path)) {
    latest.reset();
    auto file = FileSnapshot::take(path, kGeoFileBytesMax, base::real_clock());
    if (!file) return geo_error(path, file.error().message);
    auto database = std::make_shared<const MaxMindDatabase>(path, std::move(*file));
    if (database->status() != MMDB_SUCCESS) return geo_error(path, database->status());
    latest = std::move(database);
  }
  return std::shared_ptr<const GeoDatabase>(latest);
}

}  // namespace lynxdb::lookups
