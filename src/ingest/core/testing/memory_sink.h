// A place for events in memory, for tests of what brings them: everything that EventSink promises,
// without disk.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ingest/core/event_sink.h"
#include "platform/base/mutex.h"

namespace lynxdb::ingest::testing {

// 2026-01-15T10:30:00Z
inline constexpr std::int64_t kNow = 1'768'473'000'000'000'000;

// "main" where the batch does not say.
std::string index_of(const event::EventBatch& batch, std::size_t row);

// Thread-safe.
class MemorySink : public EventSink {
 public:
  void append(IngestBatch batch, IngestDone done) override EXCLUDES(mutex_);

  // Appends fail with this from now on; nullopt: they work again.
  void fail_appends(std::optional<Error> error) EXCLUDES(mutex_);
  // Events of this index are refused from now on.
  void refuse_index(std::string index) EXCLUDES(mutex_);
  // There is room for so many more batches; what comes then is refused, but for the rest of
  // requests.
  void take_only(std::size_t batches) EXCLUDES(mutex_);
  // The answer to appends is kept until release_appends().
  void hold_appends() EXCLUDES(mutex_);
  void release_appends() EXCLUDES(mutex_);

  std::optional<Error> failure() const EXCLUDES(mutex_);
  std::vector<event::EventBatch> batches() const EXCLUDES(mutex_);  // One index each.
  std::uint64_t events() const;
  // A field of each event as text, in the order of their coming.
  std::vector<std::string> values(std::string_view field) const;
  // Events times fields of the batch that has most of them.
  std::size_t cells_max() const;

 private:
  struct KnownBatch {
    std::uint32_t content_crc = 0;
    Ingested first;
  };
  Result<Ingested> store(IngestBatch& batch) REQUIRES(mutex_);

  mutable base::Mutex mutex_;
  std::vector<event::EventBatch> batches_ GUARDED_BY(mutex_);
  std::map<std::string, KnownBatch> known_batches_ GUARDED_BY(mutex_);
  std::set<std::string> known_ids_ GUARDED_BY(mutex_);
  std::optional<Error> failure_ GUARDED_BY(mutex_);
  std::optional<std::size_t> room_ GUARDED_BY(mutex_);
  std::optional<std::string> refused_index_ GUARDED_BY(mutex_);
  bool holds_ GUARDED_BY(mutex_) = false;
  std::vector<std::function<void()>> held_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::ingest::testing
