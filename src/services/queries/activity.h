// One query, job or live tail of this node, as others see and end it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "services/queries/event_reader.h"
#include "services/queries/failure.h"

namespace lynxdb::event {
class JsonWriter;
}

namespace lynxdb::queries {

// Rows of a job, which outlive its query.
struct KeptResult {
  std::function<Result<std::string>(std::uint64_t offset, std::uint64_t limit)> json;
  std::size_t bytes = 0;
  bool is_full = false;  // It has all the events that were asked for, and there are more.
};

// Who started an activity.
struct Client {
  const auth::Caller* caller = nullptr;  // Null: keys are off.
  std::string address{};
};

// Whether that node made this id of an activity.
bool is_activity_of(std::string_view id, std::string_view node);

// Thread-safe. It is running until the first of complete(), fail() and cancel().
class Activity {
 public:
  struct About {
    std::string kind;  // "query", "job", "tail".
    std::string text;
    std::string from{};
    std::string to{};
  };

  // `clock` must outlive it.
  Activity(About about, const Client& client, std::string node, const base::Clock& clock);

  const std::string& id() const { return id_; }
  const std::string& owner() const { return key_id_; }  // "" without a key.
  const std::string& tenant() const { return tenant_; }
  bool is_job() const { return about_.kind == "job"; }

  // --- Who does the work
  // Called once by cancel(), without locks; at once if that has been.
  void on_cancel(std::function<void()> action) EXCLUDES(mutex_);
  void begin() EXCLUDES(mutex_);  // It waits for its turn no longer.
  // Figures are those of `view` until it is taken back with null, and stay from then on.
  void watch(const QueryView* view) EXCLUDES(mutex_);
  // Of stored events, where they are known; else the view's slices tell how far it is.
  void set_rows_total(std::uint64_t rows) EXCLUDES(mutex_);
  // What the view reads from now on counts too, up to `rows_next`.
  void set_rows_done(std::uint64_t rows, std::uint64_t rows_next = 0) EXCLUDES(mutex_);
  void count_slices_from_now() EXCLUDES(mutex_);  // In the place of rows.
  void add_bytes(std::uint64_t bytes) EXCLUDES(mutex_);
  void note_read(const std::string& index_pattern) EXCLUDES(mutex_);
  void show(KeptResult partial) EXCLUDES(mutex_);
  void complete(KeptResult result, std::string meta) EXCLUDES(mutex_);
  void fail(Failure error) EXCLUDES(mutex_);

  // --- Others
  void cancel() EXCLUDES(mutex_);
  // Events of this index were deleted since it began. If it reads the index, now or later, its
  // result must not be shown.
  void note_delete(const std::string& index) EXCLUDES(mutex_);
  bool may_show_deleted() const EXCLUDES(mutex_);
  std::optional<base::Clock::Monotonic> ended() const EXCLUDES(mutex_);
  std::size_t kept_bytes() const EXCLUDES(mutex_);
  // With these rows of its result, unless `limit` is 0. Errors: kOutOfBudget, they are too large.
  // It has the rights that those rows need, which job_for() checks and removes.
  Result<std::string> json(std::int64_t ttl_ns, std::uint64_t offset = 0,
                           std::uint64_t limit = 0) const EXCLUDES(mutex_);

 private:
  struct Figures {
    std::uint64_t scanned = 0;
    std::uint64_t bytes = 0;
    double done = 0;  // 0 to 1.
  };

  bool end(std::string_view status) REQUIRES(mutex_);
  Figures figures() const REQUIRES(mutex_);
  void write_state(event::JsonWriter& out, std::int64_t ttl_ns) const REQUIRES(mutex_);
  void write_progress(event::JsonWriter& out) const REQUIRES(mutex_);

  const About about_;
  const std::string id_;
  const std::string node_;
  const std::string client_;
  const std::string tenant_;
  std::string key_id_;
  std::string key_name_;
  std::string reads_;         // Of a job with a key: what its caller could read (auth/reads.h).
  bool hides_sizes_ = false;  // They would count the events of others.
  const base::Clock& clock_;
  const std::int64_t created_ns_;
  const base::Clock::Monotonic created_ = clock_.monotonic();

  mutable base::Mutex mutex_;
  std::string_view status_ GUARDED_BY(mutex_) = "running";
  std::optional<base::Clock::Monotonic> begun_ GUARDED_BY(mutex_);
  std::optional<base::Clock::Monotonic> ended_ GUARDED_BY(mutex_);
  std::int64_t ended_ns_ GUARDED_BY(mutex_) = 0;  // Only to be shown.
  std::vector<std::function<void()>> on_cancel_ GUARDED_BY(mutex_);
  const QueryView* view_ GUARDED_BY(mutex_) = nullptr;
  Figures figures_ GUARDED_BY(mutex_);
  std::uint64_t rows_total_ GUARDED_BY(mutex_) = 0;
  std::optional<std::uint64_t> rows_done_ GUARDED_BY(mutex_);
  std::uint64_t rows_next_ GUARDED_BY(mutex_) = 0;
  std::uint64_t rows_read_before_ GUARDED_BY(mutex_) = 0;
  std::uint64_t slices_done_before_ GUARDED_BY(mutex_) = 0;
  std::uint64_t slices_total_before_ GUARDED_BY(mutex_) = 0;
  KeptResult result_ GUARDED_BY(mutex_);
  std::set<std::string> read_patterns_ GUARDED_BY(mutex_);
  std::set<std::string> deleted_from_ GUARDED_BY(mutex_);
  std::string meta_ GUARDED_BY(mutex_);
  Failure error_ GUARDED_BY(mutex_);
};

using ActivityPtr = std::shared_ptr<Activity>;

// `job`, an Activity::json() of any node, without those rights. `caller` is null while keys are
// off. Errors: kForbidden unless the caller still has the rights; kParse.
Result<std::string> job_for(const auth::Caller* caller, std::string_view job,
                            base::FeatureLevel level);

}  // namespace lynxdb::queries
