#include "ingest/core/lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "data/event/parse/event_parser.h"
#include "data/input/nul_runs.h"
#include "ingest/core/body_lines.h"
#include "ingest/core/bundle_parser.h"
#include "ingest/core/control.h"
#include "ingest/core/event_ids.h"
#include "ingest/core/expiry.h"
#include "ingest/core/line_report.h"
#include "ingest/core/observer.h"
#include "ingest/core/parts.h"
#include "platform/base/hash.h"

namespace lynxdb::ingest {
namespace {

// What all parts of a request have in common.
struct Reading {
  event::ParserOptions options;
  std::string batch_id{};
  std::uint32_t content_crc = 0;
  bool declared_json = false;
  std::vector<BundledFile> files{};
  std::vector<std::string> hints{};
  Origin origin{};
  bool differs_from_level_10 = false;
};

// A request whose body becomes batches, one after the other: mostly one. The next one is parsed
// when the one before is stored, so that a body with very many different fields takes little
// memory.
class LineStore : public std::enable_shared_from_this<LineStore> {
 public:
  LineStore(Ingester& ingester, Body body, Reading reading, LinesDone done)
      : ingester_(ingester),
        reading_(std::move(reading)),
        parser_(std::move(body), reading_.files, reading_.options),
        done_(std::move(done)) {}

  void append_next() {
    IngestBatch batch = next_batch();
    while (batch.batch.rows() == 0) {
      if (!parser_.has_more()) return done_(outcome());
      batch = next_batch();
    }
    if (reading_.origin.observer != nullptr) reading_.origin.observer->on_parsed(batch.batch);
    if (Result<> allowed = check_labels(reading_.origin.check_write, batch.batch); !allowed) {
      if (has_stored_)
        allowed.error().message += " (earlier parts of this large request are stored)";
      return done_({.refusal = ingester_.refusal(allowed.error())});
    }
    give_ids(batch, ingester_.clock().wall_ns());
    batch.placement = placement_of(batch.batch, std::exchange(level_10_, {}));
    Prepared prepared =
        prepare_batch(ingester_, batch, reading_.origin, reading_.options.receipt_ns);
    if (prepared.refusal) return done_({.refusal = std::move(prepared.refusal)});
    expired_ = std::move(prepared.expired);
    fresh_rows_ = batch.batch.rows() - expired_.size();
    // Told on a thread of the store: made before.
    LinesOutcome outcome;
    if (!parser_.has_more()) outcome = this->outcome();
    ingester_.append(std::move(batch),
                     [self = shared_from_this(), outcome = std::move(outcome)](
                         const Result<Ingested>& stored) mutable { self->go_on(stored, outcome); });
  }

 private:
  // A retry has the same parts, whatever expired since.
  IngestBatch next_batch() {
    auto [chunk, level_10] = parser_.next();
    level_10_ = std::move(level_10);
    level_10_.differs |= reading_.differs_from_level_10;
    ingester_.counters().failed_events += chunk.counts.errors;
    report_.add(chunk);
    IngestBatch batch{.batch = std::move(chunk.batch),
                      .batch_id = part_id(reading_.batch_id, parts_++),
                      .content_crc = reading_.content_crc,
                      .event_ids = {},
                      .continues = has_stored_};
    return batch;
  }

  // `outcome`: if this was the last part, and all of it is stored.
  void go_on(const Result<Ingested>& stored, LinesOutcome& outcome) {
    if (!stored.has_value()) return done_({.refusal = ingester_.refusal(stored.error())});
    // A part that has expired, and never was stored, says nothing of the others.
    if (fresh_rows_ > 0 || stored->is_retry) {
      has_stored_ = true;
      all_retries_ = all_retries_ && stored->is_retry;
    }
    if (!expired_.empty() || stored->stored != fresh_rows_)
      return ingester_.run_soon([self = shared_from_this(), stored = *stored] {
        self->report(stored);
        if (self->parser_.has_more()) return self->append_next();
        self->done_(self->outcome());
      });
    if (parser_.has_more())
      return ingester_.run_soon([self = shared_from_this()] { self->append_next(); });
    outcome.is_retry = all_retries_;
    if (outcome.refused_lines.empty()) return done_(outcome);
    ingester_.run_soon(
        [self = shared_from_this(), outcome = std::move(outcome)] { self->done_(outcome); });
  }

  void report(const Ingested& stored) {
    std::uint64_t missing = match_first_try(stored, fresh_rows_, expired_);
    // Release 0.11 may have stored the same lines as fewer events.
    missing -= std::min<std::uint64_t>(missing, parser_.split_events());
    report_.refuse_expired(expired_, ingester_.limits());
    report_.refuse(stored.refused);
    report_.refuse_unnamed(missing);
  }

  // Once all of the body is parsed.
  LinesOutcome outcome() const {
    LinesOutcome outcome = report_.outcome(ingester_.limits());
    outcome.declared_json = reading_.declared_json;
    outcome.hints.insert(outcome.hints.end(), reading_.hints.begin(), reading_.hints.end());
    outcome.is_retry = has_stored_ && all_retries_;
    return outcome;
  }

  Ingester& ingester_;
  const Reading reading_;
  BundleParser parser_;
  std::size_t parts_ = 0;    // Parsed so far.
  bool has_stored_ = false;  // Some of them, now or at the first try.
  bool all_retries_ = true;
  std::vector<ExpiredRow> expired_;  // Of the last part...
  std::size_t fresh_rows_ = 0;       // ...and how many others it has.
  Level10Reading level_10_;          // Of the last part.
  LineReport report_;
  const LinesDone done_;
};

Result<> read_bundle(Lines& lines, Reading& reading) {
  reading.files = TRY(split_bundle(lines.body.view()));
  if (reading.files.empty()) reading.hints.emplace_back("the body has no files");
  reading.options.format =
      event::format_named(lines.origin.sourcetype).value_or(event::Format::kAuto);
  // Without the times, like X-Time: a file may be touched between two attempts.
  reading.content_crc = content_crc(lines.origin, "");
  for (const BundledFile& file : reading.files)
    reading.content_crc = base::crc32c(file.lines, base::crc32c(file.source, reading.content_crc));
  bool met_invalid = false;
  const bool needs_repair = input::repaired_lines(lines.body.view(), &met_invalid).has_value();
  if (met_invalid) reading.hints.push_back(invalid_body_hint({}));
  if (!needs_repair) return {};
  std::string repaired;
  for (const BundledFile& file : reading.files) {
    std::string text = input::repaired_lines(file.lines).value_or(std::string(file.lines));
    if (!text.ends_with('\n')) text += '\n';
    repaired +=
        fmt::format("{} {} {}\n{}", text.size(), file.written_ns.value_or(0), file.source, text);
  }
  lines.body = make_body(std::move(repaired));
  reading.files = TRY(split_bundle(lines.body.view()));
  return {};
}

Result<Reading> read_origin(const Ingester& ingester, Lines& lines) {
  const IngestLimits limits = ingester.limits();
  const std::int64_t receipt_ns = limits.receipt_ns(ingester.clock().wall_ns());
  Reading reading{.options = TRY(parser_options(lines.origin, limits, receipt_ns))};
  reading.options.cells_max = kBatchCellsMax;
  reading.options.returns_oversized = lines.returns_oversized;
  reading.batch_id = lines.origin.batch_id;
  reading.origin = lines.origin;
  if (lines.hints.format == kBundleFormat) {
    TRY(read_bundle(lines, reading));
    return reading;
  }
  lines.hints.sourcetype = lines.origin.sourcetype;
  // Of the body as it came: a retry brings the same.
  reading.content_crc = content_crc(lines.origin, lines.body.view());
  BodyLines converted =
      TRY(body_in_lines(std::move(lines.body), lines.hints, !lines.origin.batch_id.empty(),
                        ingester.limits().body_bytes_max, reading.hints));
  lines.body = std::move(converted.body);
  reading.differs_from_level_10 = converted.differs_from_level_10;
  const BodyPlan plan = TRY(plan_body(lines.hints, lines.body.view()));
  reading.options.format = plan.format;
  reading.declared_json = plan.declared_json;
  if (plan.is_one_document) lines.body = make_body(compact_document(lines.body.view()));
  reading.files = {{"", TRY(written_time(lines.origin, reading.options)), lines.body.view(),
                    event::parse_timestamp(lines.origin.clock_jump, {})}};
  return reading;
}

}  // namespace

void store_lines(Ingester& ingester, Lines lines, LinesDone done) {
  Result<Reading> reading = read_origin(ingester, lines);
  if (!reading.has_value()) return done({.refusal = ingester.refusal(reading.error())});
  if (auto refusal = reserve_for_lines(lines.body.view(), ingester.limits(), lines.reserve))
    return done({.refusal = std::move(refusal)});
  if (lines.returns_oversized)
    if (auto refusal = reserve_for_returning(lines.body.view(), ingester.limits(), lines.reserve))
      return done({.refusal = std::move(refusal)});
  std::make_shared<LineStore>(ingester, std::move(lines.body), std::move(*reading), std::move(done))
      ->append_next();
}

}  // namespace lynxdb::ingest
