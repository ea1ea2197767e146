#include "ingest/core/lines.h"

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/parse/event_parser.h"
#include "ingest/core/body_lines.h"
#include "ingest/core/control.h"
#include "ingest/core/corrections.h"
#include "ingest/core/event_ids.h"
#include "ingest/core/expiry.h"
#include "ingest/core/line_report.h"
#include "ingest/core/observer.h"
#include "ingest/core/parts.h"

namespace lynxdb::ingest {
namespace {

// What all parts of a request have in common.
struct Reading {
  event::ParserOptions options;
  std::string batch_id{};
  std::uint32_t content_crc = 0;
  bool declared_json = false;
  std::optional<std::int64_t> written_ns{};
  std::vector<std::string> hints{};
  Origin origin{};
  Rules rules{};
};

// The beginning tells how to read all of it.
event::InputTraits traits_of(const Reading& reading, std::string_view body) {
  constexpr std::size_t kSampleBytes = std::size_t{64} << 10U;
  event::TimeProbe probe(reading.options);
  event::InputTraits traits = probe.traits_of(body.substr(0, kSampleBytes), reading.written_ns);
  traits.is_request = !reading.written_ns;
  if (traits.has_clocks && body.size() > kSampleBytes)
    probe.set_last_clock(traits, *probe.last_time(body, traits, traits.first_time_ns));
  return traits;
}

// A request whose body becomes batches, one after the other: mostly one. The next one is parsed
// when the one before is stored, so that a body with very many different fields takes little
// memory.
class LineStore : public std::enable_shared_from_this<LineStore> {
 public:
  LineStore(Ingester& ingester, Body body, Reading reading, LinesDone done)
      : ingester_(ingester),
        body_(std::move(body)),
        reading_(std::move(reading)),
        parser_(reading_.options),
        traits_(traits_of(reading_, body_.view())),
        rest_(body_.view()),
        done_(std::move(done)) {}

  void append_next() {
    IngestBatch batch = next_batch();
    while (batch.batch.rows() == 0) {
      if (rest_.empty()) return done_(outcome());
      batch = next_batch();
    }
    if (reading_.origin.observer != nullptr) reading_.origin.observer->on_parsed(batch.batch);
    if (Result<> allowed = check_labels(reading_.origin.check_write, batch.batch); !allowed) {
      if (has_stored_)
        allowed.error().message += " (earlier parts of this large request are stored)";
      return done_({.refusal = ingester_.refusal(allowed.error())});
    }
    give_ids(batch, ingester_.clock().wall_ns());
    if (corrections_ != nullptr) correct_fields(batch, std::move(*corrections_), "");
    Prepared prepared =
        prepare_batch(ingester_, batch, reading_.origin, reading_.options.receipt_ns);
    if (prepared.refusal) return done_({.refusal = std::move(prepared.refusal)});
    expired_ = std::move(prepared.expired);
    fresh_rows_ = batch.batch.rows() - expired_.size();
    // Told on a thread of the store: made before.
    LinesOutcome outcome;
    if (rest_.empty()) outcome = this->outcome();
    ingester_.append(std::move(batch),
                     [self = shared_from_this(), outcome = std::move(outcome)](
                         const Result<Ingested>& stored) mutable { self->go_on(stored, outcome); });
  }

 private:
  // A retry has the same parts, whatever expired since.
  IngestBatch next_batch() {
    event::ParsedChunk chunk = parser_.parse(
        rest_, body_.bytes,
        {.is_rest = parts_ > 0, .traits = &traits_, .time_before_ns = time_before_ns_});
    time_before_ns_ = chunk.last_time_ns;
    let_go_of_body(chunk.batch, rest_.size() - chunk.rest.size());
    rest_ = chunk.rest;
    corrections_ = chunk.corrections;
    ingester_.counters(reading_.rules).failed_events += chunk.counts.errors;
    report_.add(chunk);
    IngestBatch batch{.batch = std::move(chunk.batch),
                      .batch_id = part_id(reading_.batch_id, parts_++),
                      .content_crc = reading_.content_crc,
                      .event_ids = {},
                      .continues = has_stored_,
                      .rules = reading_.rules,
                      .oldest_ns = reading_.options.oldest_ns};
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
        if (!self->rest_.empty()) return self->append_next();
        self->done_(self->outcome());
      });
    if (!rest_.empty())
      return ingester_.run_soon([self = shared_from_this()] { self->append_next(); });
    outcome.is_retry = all_retries_;
    if (outcome.refused_lines.empty()) return done_(outcome);
    ingester_.run_soon(
        [self = shared_from_this(), outcome = std::move(outcome)] { self->done_(outcome); });
  }

  void report(const Ingested& stored) {
    const std::uint64_t missing = match_first_try(stored, fresh_rows_, expired_);
    report_.refuse_expired(expired_, ingester_.limits());
    report_.refuse(stored.refused);
    report_.refuse_unnamed(missing);
  }

  // Once all of the body is parsed.
  LinesOutcome outcome() const {
    LinesOutcome outcome = report_.outcome(reading_.options, ingester_.limits());
    outcome.declared_json = reading_.declared_json;
    outcome.hints.insert(outcome.hints.end(), reading_.hints.begin(), reading_.hints.end());
    outcome.is_retry = has_stored_ && all_retries_;
    return outcome;
  }

  Ingester& ingester_;
  const Body body_;
  const Reading reading_;
  event::EventParser parser_;
  const event::InputTraits traits_;  // Of the body.
  std::optional<std::int64_t> time_before_ns_;
  std::string_view rest_;    // Of the body.
  std::size_t parts_ = 0;    // Parsed so far.
  bool has_stored_ = false;  // Some of them, now or at the first try.
  bool all_retries_ = true;
  std::vector<ExpiredRow> expired_;                       // Of the last part...
  std::size_t fresh_rows_ = 0;                            // ...and how many others it has.
  std::shared_ptr<event::FieldCorrections> corrections_;  // Of the last part.
  LineReport report_;
  const LinesDone done_;
};

Result<Reading> read_origin(const Ingester& ingester, Lines& lines) {
  const IngestLimits limits = ingester.limits();
  const std::int64_t receipt_ns = limits.receipt_ns(ingester.clock().wall_ns());
  Reading reading{.options = TRY(parser_options(lines.origin, limits, receipt_ns))};
  lines.hints.sourcetype = lines.origin.sourcetype;
  // Of the body as it came: a retry brings the same.
  reading.content_crc = content_crc(lines.origin, lines.body.view());
  lines.body = TRY(body_in_lines(std::move(lines.body), lines.hints, lines.origin.rules,
                                 ingester.limits().body_bytes_max, reading.hints));
  const BodyPlan plan = TRY(plan_body(lines.hints, lines.body.view()));
  reading.options.format = plan.format;
  reading.options.cells_max = kBatchCellsMax;
  reading.batch_id = lines.origin.batch_id;
  reading.rules = lines.origin.rules;
  reading.origin = lines.origin;
  reading.declared_json = plan.declared_json;
  reading.written_ns = TRY(written_time(lines.origin, reading.options));
  if (plan.is_one_document) lines.body = make_body(compact_document(lines.body.view()));
  return reading;
}

}  // namespace

void store_lines(Ingester& ingester, Lines lines, LinesDone done) {
  Result<Reading> reading = read_origin(ingester, lines);
  if (!reading.has_value()) return done({.refusal = ingester.refusal(reading.error())});
  if (auto refusal = reserve_for_lines(lines.body.view(), ingester.limits(), lines.reserve))
    return done({.refusal = std::move(refusal)});
  std::make_shared<LineStore>(ingester, std::move(lines.body), std::move(*reading), std::move(done))
      ->append_next();
}

}  // namespace lynxdb::ingest
