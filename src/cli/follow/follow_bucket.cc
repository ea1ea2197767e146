#include "cli/follow/follow_bucket.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

#include "cli/arguments/time_range.h"
#include "cli/follow/follow_files.h"
#include "cli/follow/follow_run.h"
#include "cli/import/import_target.h"
#include "cli/ingest/send_files.h"
#include "cli/query/pipe_input.h"
#include "cli/remote/server_target.h"
#include "cli/resume/resume_job.h"
#include "ingest/follow/batch_reader.h"
#include "ingest/follow/object_ledger.h"
#include "platform/base/parallel.h"
#include "platform/base/units.h"
#include "platform/retention/period.h"
#include "query/files/members.h"
#include "query/files/shaped_stream.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

using namespace std::chrono_literals;
using follow::ObjectLedger;

constexpr std::size_t kObjectsAhead = 16;
constexpr std::uint64_t kSmallObjectBytes = 1U << 20U;
constexpr std::size_t kUnreadableObjectsMax = 10'000;

bool wants_object(const std::string& key, const std::vector<std::string>& excluded) {
  return ("/" + key).find("/CloudTrail-Digest/") == std::string::npos &&
         std::ranges::none_of(excluded, [&](const std::string& pattern) {
           const std::size_t begin =
               pattern.find('/') == std::string::npos ? key.rfind('/') + 1 : 0;
           return ::fnmatch(pattern.c_str(), key.c_str() + begin, 0) == 0;
         });
}

// An object counts as loaded even if the server rejects its events as expired, so a longer
// retention would come too late. Keys usually sort by date, and so the first page has the oldest
// objects.
Result<> check_first_run(const Session& session, s3::BucketReader& bucket,
                         const ObjectLedger::Options& ledger, std::int64_t now_ns) {
  const s3::BucketPage page = TRY(bucket.list(""));
  if (page.objects.empty()) ledger.warn("there are no objects yet; check the prefix");
  std::int64_t oldest_ns = now_ns;
  for (const s3::BucketObject& object : page.objects)
    if (object.size_bytes > 0 && object.modified_ns >= ledger.since_ns && ledger.wants(object.key))
      oldest_ns = std::min(oldest_ns, object.modified_ns);
  const std::int64_t age_s = (now_ns - oldest_ns) / 1'000'000'000;
  if (age_s == 0) return {};
  const std::string index = session.arguments.index.value_or("main");
  const Result<std::chrono::seconds> kept =
      ImportTarget({TRY(client_options(session)), index, "", ledger.warn}).retention();
  // The server may be down, or the key may only write. Rejections are logged in any case.
  if (!kept)
    ledger.warn(fmt::format("cannot check that the index {} keeps events as old as the objects: {}",
                            index, kept.error().message));
  if (!kept || kept->count() == 0 || age_s <= kept->count()) return {};
  const std::string period = retention::period_text(*kept);
  return Error{
      ErrorCode::kConflict,
      fmt::format("the index {} keeps events for {}, but the bucket has older objects", index,
                  period),
      fmt::format("skip them with --since {}, or run: lynxdb indexes set {} --retention {}d",
                  base::duration_text(std::chrono::nanoseconds(*kept).count()), index,
                  (age_s / 86'400) + 7)};
}

// The reads of one object. Remembers a failed one, which unlike bad content is worth a retry.
class ObjectReads final : public s3::BucketReader {
 public:
  ObjectReads(s3::BucketReader& bucket, std::optional<Result<std::string>> prefetched)
      : bucket_(bucket), prefetched_(std::move(prefetched)) {}

  const std::string& prefix() const override { return bucket_.prefix(); }
  std::string url_of(std::string_view key) const override { return bucket_.url_of(key); }
  Result<s3::BucketPage> list(const std::string& token) override { return bucket_.list(token); }
  void cancel() override { bucket_.cancel(); }
  Result<std::string> read(const s3::BucketObject& object, std::uint64_t offset,
                           std::uint64_t size) override {
    const bool is_whole = offset == 0 && size >= object.size_bytes;
    Result<std::string> bytes =
        prefetched_ && is_whole ? *prefetched_ : bucket_.read(object, offset, size);
    const base::MutexLock lock(mutex_);
    if (!bytes) status_ = bytes.error();
    return bytes;
  }

  Result<> status() {
    const base::MutexLock lock(mutex_);
    return status_;
  }

 private:
  s3::BucketReader& bucket_;
  const std::optional<Result<std::string>> prefetched_;
  base::Mutex mutex_;
  Result<> status_ GUARDED_BY(mutex_);
};

// The reader's cursor is the progress of the current object. It reaches the ledger before the next
// object begins.
struct BucketFollower {
  const Arguments& arguments;
  FollowRun& run;
  FollowDelivery& delivery;
  s3::BucketReader& bucket;
  ObjectLedger& ledger;
  ResumableReader& reader;
  std::size_t lines_max;
  query::Cancellation cancellation{};
  Result<> sending{};  // An error here is not the object's fault, and ends the run.

  Result<> follow() {
    TRY(reader.resume());
    if (ObjectLedger::Progress last;
        !reader.cursor().empty() && last.ParseFromString(reader.cursor()))
      TRY(ledger.record(last));
    for (bool is_first = true; !run.is_stopping(); is_first = false) {
      // A scan may move the object to a shard, and a restart must not bring it back.
      if (!reader.cursor().empty()) TRY(reader.advance(""));
      const Result<ObjectLedger::Scan> scan = ledger.scan(bucket);
      if (!scan) {
        if (is_first || scan.error().code == ErrorCode::kIo) return scan.error();
        run.pause(run.fail({.reason = scan.error().one_line()}));
        continue;
      }
      run.recover();
      if (is_first || scan->has_more)
        run.inform((scan->has_more ? "more than " : "") +
                   output::counted(scan->due.size(), "object") + " to load");
      TRY(load_all(scan->due));
      delivery.resend_long_lines();
      // Each page of a listing is billed.
      if (!scan->has_more) run.pause(std::min<std::chrono::milliseconds>(2s * scan->pages, 5min));
    }
    return {};
  }

  Result<> load_all(std::span<const s3::BucketObject> due) {
    while (!due.empty()) {
      std::vector<std::optional<Result<std::string>>> small(std::min(due.size(), kObjectsAhead));
      TRY(base::run_in_parallel(small.size(), kObjectsAhead, [&](std::size_t i) -> Result<> {
        if (due[i].size_bytes <= kSmallObjectBytes)
          small[i] = bucket.read(due[i], 0, due[i].size_bytes);
        return {};
      }));
      for (std::size_t i = 0; i < small.size(); ++i) {
        ObjectReads reads(bucket, std::move(small[i]));
        TRY(load(due[i], reads));
        const Result<> read = reads.status();
        if (read) continue;
        // In an outage, or with expired credentials, wait for a listing instead of failing every
        // object. A refusal may also concern one object, so only one in a group costs a listing.
        const ErrorCode code = read.error().code;
        if ((i == 0 || code == ErrorCode::kUnavailable || code == ErrorCode::kTimeout) &&
            !bucket.list(""))
          return {};
      }
      due = due.subspan(small.size());
    }
    return {};
  }

  Result<> load(const s3::BucketObject& object, ObjectReads& reads) {
    const std::string url = bucket.url_of(object.key);
    ObjectLedger::Progress progress = ledger.progress_of(object);
    if (ledger.is_overwritten(progress))
      run.warn(url + " was overwritten; loading it again, and its earlier events stay");
    const Result<> sent = send_members(object, reads, progress);
    TRY(Result<>(sending));
    TRY(cancellation.check());
    if (const Result<> read = reads.status(); !read) return postpone(progress, read.error());
    if (!sent) run.warn_of_unread("skipping the rest of " + url + ": " + sent.error().one_line());
    progress.set_is_done(true);
    return ledger.record(progress);
  }

  Result<> postpone(const ObjectLedger::Progress& progress, const Error& why) {
    const std::size_t before = ledger.unfinished();
    run.warn(why.one_line() + "; retrying while it is listed");
    TRY(ledger.postpone(progress));
    if (ledger.unfinished() <= std::max(before, kUnreadableObjectsMax)) return {};
    return Error{ErrorCode::kOutOfBudget, "more than 10,000 objects cannot be read",
                 "make them readable or skip them with --exclude, and run the command again; "
                 "if the oldest objects are archived, start with --since and a new --state-dir"};
  }

  Result<> send_members(const s3::BucketObject& object, ObjectReads& reads,
                        ObjectLedger::Progress& progress) {
    const auto members = query::Members::of(reads, object, cancellation);
    for (std::uint64_t number = 0;; ++number) {
      std::optional<query::Member> member = TRY(members->next());
      TRY(reads.status());
      if (!member) break;
      if (number < progress.member()) continue;
      if (number > progress.member()) progress.set_line(0);
      progress.set_member(number);
      TRY(send_lines(*members, *member, progress));
    }
    if (members->skipped().unreadable() > 0)
      run.warn_of_unread(members->skipped().text());
    else if (members->skipped().count() > 0)
      run.warn(members->skipped().text());
    return {};
  }

  Result<> send_lines(query::Members& members, query::Member& member,
                      ObjectLedger::Progress& progress) {
    const auto format = event::format_named(arguments.sourcetype.value_or("auto"));
    const query::ShapeOptions shape{.kinds = query::kinds_of(format.value_or(event::Format::kAuto)),
                                    .name = member.name,
                                    .tell = [this](const std::string& what) { run.warn(what); },
                                    .encoding = TRY(input_encoding(arguments)),
                                    .tell_loss = std::bind_front(&FollowRun::warn_of_unread, &run)};
    const auto open_again = [&]() -> Result<std::unique_ptr<query::ByteStream>> {
      return query::open_lines_of(TRY(members.read_again()), shape);
    };
    const auto input = TRY(query::open_lines_of(member.take_bytes(), shape));
    LineBatches batches(*input, -1,
                        {.lines_max = lines_max,
                         .line_bytes_max = follow::kLineBytesMax,
                         .reads_arrays = arguments.sourcetype == "json",
                         .joins_lines = !arguments.lines,
                         .ends = {progress.line()},
                         .open_again = open_again,
                         .written_ns = member.written_ns,
                         .name = member.name});
    while (true) {
      TRY(cancellation.check());
      std::optional<LineBatch> batch = TRY(batches.next());
      for (const std::uint64_t line : batches.take_too_long())
        run.warn_of_unread(
            fmt::format("{}:{}: the line is too long to be sent", member.name, line));
      if (!batch) return {};
      if (batch->numbers.back() <= progress.line()) continue;
      progress.set_line(batch->numbers.back());
      follow::Labels labels = run.labels_of(member.source);
      if (!batch->clock_jump.empty())
        labels.emplace_back(event::kClockJumpHeader, batch->clock_jump);
      sending = reader.send({.source = member.source,
                             .modified_ns = batch->written_ns.value_or(
                                 member.written_ns.value_or(progress.modified_ns())),
                             .labels = std::move(labels),
                             .text = std::move(batch->body)},
                            progress.SerializeAsString());
      if (!sending) return sending;
      run.recover();
    }
  }
};

}  // namespace

Result<> follow_bucket(const Session& session) {
  const Arguments& arguments = session.arguments;
  FollowRun run(session);
  FollowDelivery delivery(TRY(run.delivery_options()));
  const std::size_t lines_max = TRY(send_batch_lines(session));
  TimeRange range;
  const std::int64_t now_ns = base::real_clock().wall_ns();
  if (arguments.since) range = TRY(time_range(session, now_ns));
  const auto bucket = TRY(s3::BucketReader::open(arguments.positionals.front()));
  const std::string identity =
      bucket->url_of(bucket->prefix()) + '\n' + arguments.index.value_or("main");
  ResumeJob job = TRY(open_resume_job(session, "follow", identity));
  job.options.attempt = [&](const follow::Batch& batch) {
    std::optional<FollowDelivery::Failure> failure = delivery.attempt(batch);
    if (failure) failure->reason = "cannot send " + batch.source + ": " + failure->reason;
    return failure;
  };
  job.options.await_retry = [&](const FollowDelivery::Failure& failure) {
    run.pause(run.fail(failure));
    return run.is_stopping() ? Error{ErrorCode::kCancelled, "stopped"} : Result<>();
  };
  delivery.keep_long_lines_in(job.options.directory);
  ResumableReader reader(job.options);
  const ObjectLedger::Options options{.path = job.options.directory + "/objects",
                                      .since_ns = range.from_ns.value_or(0),
                                      .wants =
                                          [&](const std::string& key) {
                                            return wants_object(
                                                key, arguments.own<IngestFlags>().excluded_files);
                                          },
                                      .warn = [&](const std::string& text) { run.warn(text); }};
  if (!io::posix().status(options.path)) TRY(check_first_run(session, *bucket, options, now_ns));
  ObjectLedger ledger = TRY(ObjectLedger::open(options, io::posix(), base::real_clock()));
  run.inform("saving progress in " + job.options.directory);
  if (arguments.since && io::posix().status(options.path))
    run.inform("continuing from the saved progress; --since applies only to the first run");
  BucketFollower follower{arguments, run, delivery, *bucket, ledger, reader, lines_max};
  const auto stop = [&] {
    follower.cancellation.cancel();
    bucket->cancel();
  };
  return run.until_stopped(delivery, [&] { return follower.follow(); }, stop);
}

}  // namespace lynxdb::cli
