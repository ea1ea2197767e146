#include "cli/resume/resumable_reader.h"

#include <fmt/format.h>

#include <utility>

#include "data/event/value.h"
#include "ingest/progress/progress_file.h"
#include "platform/base/random_id.h"
#include "platform/io/whole_file.h"

namespace lynxdb::cli {

ResumableReader::ResumableReader(Options options, io::FileSystem& files, const base::Clock& clock)
    : options_(std::move(options)), files_(files), clock_(clock) {}

Result<> ResumableReader::resume() {
  const auto saved =
      TRY(progress::load(files_, options_.directory + "/progress", progress::read_old_cursor,
                         "remove its directory to start over, which sends everything again"));
  if (saved) cursor_ = saved->cursor();
  if (!saved || saved->pending().empty()) return {};
  follow::Batch batch = follow::from_message(saved->pending(0));
  return deliver(batch, saved->next_cursor(), true);
}

Result<> ResumableReader::save(const follow::Batch* batch, const std::string& next) {
  progress::Progress saved;
  saved.set_cursor(batch == nullptr ? next : cursor_);
  if (batch != nullptr) {
    saved.set_next_cursor(next);
    follow::to_message(*batch, *saved.add_pending());
  }
  return progress::replace(files_, options_.directory + "/progress", saved);
}

Result<> ResumableReader::advance(std::string next) {
  TRY(save(nullptr, next));
  cursor_ = std::move(next);
  return {};
}

Result<> ResumableReader::send(follow::Batch batch, std::string next) {
  options_.unconfirmed = Unconfirmed::kStop;
  batch.id = "resume-" + base::random_id();
  return deliver(batch, std::move(next), false);
}

Result<> ResumableReader::deliver(follow::Batch& batch, std::string next, bool may_be_stored) {
  for (;; may_be_stored = true) {
    if (may_be_stored) {
      const Result<std::chrono::nanoseconds> window = options_.dedup_window();
      if (!window) {
        TRY(options_.await_retry({.reason = window.error().message}));
        continue;
      }
      // The margin covers the time that the request takes.
      if (clock_.wall_ns() - batch.created_ns >= window->count() / 10 * 9) {
        if (TRY(decide(batch, next)) == Unconfirmed::kSkip) break;
        may_be_stored = false;
      }
    }
    if (!may_be_stored) {
      batch.created_ns = clock_.wall_ns();
      TRY(save(&batch, next));
    }
    const std::optional<FollowDelivery::Failure> failure = options_.attempt(batch);
    if (!failure) break;
    TRY(options_.await_retry(*failure));
  }
  return advance(std::move(next));
}

Result<Unconfirmed> ResumableReader::decide(const follow::Batch& batch, const std::string& next) {
  Unconfirmed choice = options_.unconfirmed;
  if (choice == Unconfirmed::kStop && options_.reconcile)
    choice = TRY(options_.reconcile(cursor_, next));
  if (choice != Unconfirmed::kStop) return choice;
  const std::string copy = options_.directory + "/unconfirmed.txt";
  TRY(io::replace_file(files_, copy, batch.text));
  std::string sent;
  event::append_timestamp(batch.created_ns, sent);
  return Error{ErrorCode::kConflict,
               fmt::format("a batch from {} was sent at {} and never confirmed; the server may no "
                           "longer recognise a retry (ingest.dedup_window)",
                           batch.source, sent),
               fmt::format("search for the events in {}, then run the command once with "
                           "--unconfirmed skip if they are stored, or --unconfirmed resend if not",
                           copy)};
}

}  // namespace lynxdb::cli
