// A running Loki, Elasticsearch or OpenSearch, read in slices of time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "platform/client/http_client.h"

namespace lynxdb::cli {

inline constexpr std::int64_t kMillisecondNs = 1'000'000;
inline constexpr std::int64_t kHourInNs = 3'600'000 * kMillisecondNs;
inline constexpr std::int64_t kDayInNs = 24 * kHourInNs;

// from <= time < to
struct Period {
  std::int64_t from_ns = 0;
  std::int64_t to_ns = 0;

  bool contains(std::int64_t time_ns) const { return from_ns <= time_ns && time_ns < to_ns; }
};

// Belongs to one thread, and holds one response. kUnavailable, kTimeout and kIo are worth a retry,
// and include partial answers. Periods end on whole milliseconds.
class LogStore {
 public:
  struct Options {
    std::function<Result<client::Response>(client::Request)> fetch;
    std::string match{};  // A selector or index pattern; empty for everything.
    std::string time_field = "@timestamp";
    std::function<void(const std::string&)> warn = [](const std::string&) {};
  };
  // Takes records: one line for each event.
  using Emit = std::function<Result<>(std::string_view records)>;

  virtual ~LogStore() = default;

  // Selects the events in another way than read(), so that a fault of either shows as a difference.
  virtual Result<std::uint64_t> count(Period period) = 0;
  // Fails if the store has selected events that it cannot give out. Call it after count().
  virtual Result<> check_all_readable() const { return {}; }
  // Emits all events of a first slice of `period`, and returns the slice's end. If that is
  // `period.from_ns`, or after an error, discard the records and call again.
  virtual Result<std::int64_t> read(Period period, const Emit& emit) = 0;
  // The request that stores records in LynxDB as the store's shippers would. It borrows `body`.
  virtual client::Request ingest_request(std::string_view records, std::string& body) const = 0;
};

std::unique_ptr<LogStore> loki_store(LogStore::Options options);
std::unique_ptr<LogStore> elastic_store(LogStore::Options options);

}  // namespace lynxdb::cli
