#include "services/tails/tail_session.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "data/event/time/time_expression.h"
#include "services/queries/cut_values.h"
#include "services/queries/materialized.h"
#include "services/queries/query_result.h"
#include "services/queries/restricted_view.h"

namespace lynxdb::tails {
namespace {

using ViewPtr = std::shared_ptr<queries::QueryView>;

constexpr std::int64_t kMsNs = 1'000'000;
// Rows become text before they are sent, so that no client keeps a view open.
constexpr std::size_t kTextBytesMax = std::size_t{8} << 20U;
constexpr std::size_t kPieceBytes = std::size_t{64} << 10U;
constexpr std::uint64_t kWindowEventsMin = 16;
constexpr std::uint64_t kWindowEventsMax = 1U << 18U;
// A client is too slow when it was waited for most of this time, and has fallen further behind.
constexpr std::chrono::seconds kSlowTime{5};
constexpr std::uint64_t kSlowEventsMin = 1000;
constexpr std::chrono::seconds kWatchedTime{10};

class TailSession : TailParts {
 public:
  explicit TailSession(const TailParts& parts)
      : TailParts(parts), period_began_(clock.monotonic()) {}
  ~TailSession() { set_finds_nothing(false); }
  TailSession(const TailSession&) = delete;
  TailSession& operator=(const TailSession&) = delete;

  Result<> run() {
    TRY(begin());
    while (cursor_.rows_before + cursor_.rows < query.rows_max) {
      const Result<bool> is_behind = step();
      TRY(stream.cancellation().check());
      // A leader is lost, or the object store is away: the cursor stays, and so nothing is missed.
      if (!is_behind && is_behind.error().code != ErrorCode::kUnavailable) return is_behind.error();
      TRY(stream.beat(cursor_.id(), is_behind ? "" : is_behind.error().message));
      if (!is_behind || !*is_behind) TRY(stream.pause(views.until_tick(finds_nothing_)));
    }
    return send_count("done", query.rows_max);
  }

 private:
  struct Rows {
    std::string lines;
    bool are_all = true;  // That are left of the window.
  };

  Result<> begin() {
    const ViewPtr view = TRY(views.whole_view());
    const query::LogPosition end = view->log_end();
    cursor_ = query.resume.value_or(TailCursor{.window = {query::LogPosition(end.size()), end},
                                               .is_catching_up = true,
                                               .now_ms = clock.wall_ns() / kMsNs});
    if (!std::ranges::equal(cursor_.window.to, end, std::less_equal<>()))
      return Error{ErrorCode::kConflict,
                   "Last-Event-ID is from another server, or refers to events that were lost",
                   "leave it out to begin with the newest events"};
    backlog_ = query::events_between(cursor_.window.to, end);
    // What is wrong with the query or the key is found here, and gets a status of its own.
    TRY(start(view, query.live, {end, end}));
    stream.open();
    return {};
  }

  // True: there is more to do at once.
  Result<bool> step() {
    ViewPtr view = TRY(views.view(cursor_.window.from));
    const query::LogPosition end = view->log_end();
    // A shared view may be a moment older than the one before.
    if (query::events_between(end, cursor_.window.to) > 0) return wait_for_newer_view();
    if (is_too_slow(query::events_between(cursor_.window.to, end)))
      return drop_up_to(std::move(view), end);
    if (!cursor_.is_catching_up && cursor_.window.from == cursor_.window.to && !open_window(end))
      return false;
    const Rows rows = TRY(read(std::move(view)));
    if (!cursor_.is_catching_up) note_found(!rows.lines.empty());
    TRY(send(rows.lines));
    const bool is_behind = cursor_.window.to != end;
    if (!rows.are_all) {
      window_events_ = std::max(kWindowEventsMin, window_events_ / 2);
      return true;
    }
    if (is_behind && rows.lines.size() < kTextBytesMax / 4)
      window_events_ = std::min(kWindowEventsMax, 2 * window_events_);
    const bool was_catching_up = cursor_.is_catching_up;
    cursor_.pass();
    if (was_catching_up) TRY(send_count("catchup_done", cursor_.rows_before));
    return is_behind;
  }

  // A tail with a match every few seconds is being watched, and keeps its pace.
  void note_found(bool has_rows) {
    if (has_rows) found_at_ = clock.monotonic();
    set_finds_nothing(!found_at_ || clock.monotonic() - *found_at_ > kWatchedTime);
  }

  void set_finds_nothing(bool finds_nothing) {
    if (std::exchange(finds_nothing_, finds_nothing) != finds_nothing)
      views.count_finding_nothing(finds_nothing ? 1 : -1);
  }

  Result<bool> wait_for_newer_view() {
    if (query::events_between(TRY(views.whole_view())->log_end(), cursor_.window.to) == 0)
      return false;
    return Error{ErrorCode::kConflict,
                 "a partition was recovered without events that this tail has shown",
                 "start the tail again"};
  }

  // The same share of what each partition has, so that they advance together in time.
  bool open_window(const query::LogPosition& end) {
    const std::uint64_t events = query::events_between(cursor_.window.from, end);
    if (events == 0) return false;
    const std::uint64_t windows = (events + window_events_ - 1) / window_events_;
    for (std::size_t i = 0; i < end.size(); ++i)
      cursor_.window.to[i] += (end[i] - cursor_.window.to[i] + windows - 1) / windows;
    cursor_.now_ms = clock.wall_ns() / kMsNs;
    return true;
  }

  Result<std::unique_ptr<query::RunningQuery>> start(ViewPtr view, TailQuery::Tree tree,
                                                     query::LogWindow window) {
    if (caller != nullptr) view = queries::restricted_view(std::move(view), *caller);
    query::QueryOptions options = service.tail_options(*view);
    options.tables = service.stored_tables(*view);  // The view may lack older events.
    options.cancellation = &stream.cancellation();
    options.now_ns = cursor_.now_ms * kMsNs;
    if (cursor_.is_catching_up)
      options.from_ns = TRY(event::parse_time_expression(query.from, options.now_ns, query.zone));
    else
      options.threads = 1;
    return query::start(std::move(tree), std::move(options),
                        [view, window = std::move(window)](
                            const auto& names, query::ScanRequest request,
                            query::Execution& execution) -> Result<query::SourcePtr> {
                          if (const auto found = TRY(queries::find_materialized(*view, names)))
                            return queries::cannot_follow(found->view);
                          request.window = window;
                          return view->open(names, request, execution);
                        });
  }

  Result<Rows> read(ViewPtr view) {
    const auto running =
        TRY(start(view, cursor_.is_catching_up ? query.catch_up : query.live, cursor_.window));
    constexpr std::size_t kRowsAtOnce = 32;
    Rows rows;
    std::uint64_t sent = cursor_.rows;
    while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
      std::size_t row = std::min<std::uint64_t>(sent, batch->rows());
      for (sent -= row; row < batch->rows(); row += kRowsAtOnce) {
        rows.are_all = rows.lines.size() < kTextBytesMax;
        if (!rows.are_all) return rows;
        const event::EventBatch some = queries::cut_values(
            batch->slice(row, std::min(kRowsAtOnce, batch->rows() - row)), query.value_bytes_max);
        rows.lines +=
            TRY(query.write_rows ? query.write_rows(some) : queries::rows_json({&some, 1}));
      }
    }
    return rows;
  }

  Result<> send_count(std::string_view name, std::uint64_t count) {
    const std::string data = "{\"count\":" + std::to_string(count) + "}";
    const TailEvent event{name, data, cursor_.id()};
    TRY(stream.send({&event, 1}));
    return {};
  }

  Result<> send(std::string_view lines) {
    const std::string id_prefix = cursor_.id_prefix();
    const auto wants_more = [&] {
      return !lines.empty() && cursor_.rows_before + cursor_.rows < query.rows_max;
    };
    while (wants_more()) {
      std::vector<TailEvent> events;
      const std::uint64_t rows_sent = cursor_.rows;
      for (std::size_t bytes = 0; wants_more() && bytes < kPieceBytes;) {
        // A client gets an event whole or not at all, so one id can stand for many rows.
        const std::string_view rest = lines;
        do {
          lines.remove_prefix(lines.find('\n') + 1);
          ++cursor_.rows;
        } while (query.has_batches && wants_more() && rest.size() - lines.size() < kPieceBytes);
        events.push_back({"result", rest.substr(0, rest.size() - lines.size() - 1),
                          id_prefix + std::to_string(cursor_.rows)});
        bytes += events.back().data.size() + events.back().id.size();
      }
      if (caller != nullptr) caller->count_rows(cursor_.rows - rows_sent);
      const base::Clock::Monotonic began = clock.monotonic();
      activity.add_bytes(TRY(stream.send(events)));
      waited_ += clock.monotonic() - began;
    }
    return {};
  }

  bool is_too_slow(std::uint64_t backlog) {
    const base::Clock::Monotonic now = clock.monotonic();
    if (cursor_.is_catching_up || now - period_began_ < kSlowTime) return false;
    const bool was_waited_for =
        2 * std::exchange(waited_, {}) > now - std::exchange(period_began_, now);
    return backlog > std::max(std::exchange(backlog_, backlog), kSlowEventsMin) && was_waited_for;
  }

  Result<bool> drop_up_to(ViewPtr view, const query::LogPosition& end) {
    auto running = TRY(start(view, query.count, {cursor_.window.from, end}));
    const auto matches =
        static_cast<std::uint64_t>(TRY(running->next())->fields().front().column->view(0).as_int());
    running.reset();
    view.reset();
    const std::uint64_t dropped = matches - std::min(matches, cursor_.rows);
    cursor_.window.to = end;
    cursor_.pass();
    backlog_ = 0;
    if (dropped > 0) TRY(send_count("dropped", dropped));
    return false;
  }

  TailCursor cursor_;
  std::optional<base::Clock::Monotonic> found_at_;
  bool finds_nothing_ = false;
  std::uint64_t window_events_ = 4096;
  base::Clock::Monotonic period_began_;
  std::chrono::nanoseconds waited_{0};  // For the client, in this period.
  std::uint64_t backlog_ = 0;           // Events, when it began.
};

}  // namespace

Result<> run_tail(const TailParts& parts) { return TailSession(parts).run(); }

}  // namespace lynxdb::tails
