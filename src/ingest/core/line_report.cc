#include "ingest/core/line_report.h"

#include <algorithm>
#include <string>
#include <utility>

namespace lynxdb::ingest {
namespace {

constexpr std::size_t kListedMax = 100;

std::vector<std::string> parse_hints(const event::ParseCounts& counts) {
  std::vector<std::string> hints;
  const auto add = [&hints](std::uint64_t count, const std::string& text) {
    if (count > 0)
      hints.push_back(std::to_string(count) + (count == 1 ? " event " : " events ") + text);
  };
  add(counts.misfits, "did not fit the format and were kept as text");
  add(counts.broken_json, "began with { but could not be read as JSON: kept as text");
  add(counts.undecided_dates,
      "had a date such as 03/04/2026, where no other line shows which number is the month: the "
      "first was assumed");
  add(counts.dateless_times,
      "had a time of day and no date: their dates are counted back from the file's modification "
      "time, else from now");
  add(counts.unknown_zones,
      "had an unknown zone after the time: read in the zone of ingest.default_timezone");
  return hints;
}

}  // namespace

void LineReport::add(event::ParsedChunk& chunk) {
  chunk_line_ = counts_.events + counts_.errors;
  unparsed_.clear();
  for (event::LineError& error : chunk.errors) {
    if (refused_.size() == kListedMax) break;
    unparsed_.push_back(error.line + chunk_line_);
    refused_.push_back({unparsed_.back(), reason_of(error), std::move(error.message)});
  }
  oversized_.append_range(std::exchange(chunk.oversized, {}));
  rows_ += chunk.batch.rows();
  counts_ += chunk.counts;
}

void LineReport::refuse_expired(const std::vector<ExpiredRow>& expired,
                                const IngestLimits& limits) {
  if (expired.empty()) return;
  RefusedRows refused{.why = expiry_reason(limits), .rows = {}};
  refused.rows.reserve(expired.size());
  for (const ExpiredRow& one : expired) refused.rows.push_back(one.row);
  refuse({std::move(refused)}, Reason::kExpired);
  expired_ += expired.size();
}

void LineReport::refuse_unnamed(std::uint64_t count) {
  rows_ -= count;
  counts_.events -= count;
  counts_.errors += count;
  unnamed_ += count;
}

void LineReport::refuse(const std::vector<RefusedRows>& refused, Reason reason) {
  std::vector<std::pair<std::uint32_t, const std::string*>> by_row;
  for (const RefusedRows& some : refused)
    for (const std::uint32_t row : some.rows) by_row.emplace_back(row, &some.why);
  std::ranges::sort(by_row);
  rows_ -= by_row.size();
  counts_.events -= by_row.size();
  counts_.errors += by_row.size();
  if (by_row.size() > kListedMax) by_row.resize(kListedMax);
  for (const auto& [row, why] : by_row) {
    // Lines that were no events have no row.
    std::uint64_t line = chunk_line_ + row;
    for (const std::uint64_t other : unparsed_) line += other <= line ? 1 : 0;
    refused_.push_back({line, reason, *why});
  }
  std::ranges::sort(refused_, {}, &RefusedLine::line);
  if (refused_.size() > kListedMax) refused_.resize(kListedMax);
}

LinesOutcome LineReport::outcome(const IngestLimits& limits) const {
  LinesOutcome outcome{
      .stored = rows_, .refused = counts_.errors, .expired = expired_, .refused_lines = refused_};
  outcome.oversized = oversized_;
  outcome.hints = parse_hints(counts_);
  if (expired_ > 0) outcome.hints.push_back(expiry_hint(expired_, limits));
  if (unnamed_ > 0) outcome.hints.push_back(first_try_hint(unnamed_));
  return outcome;
}

}  // namespace lynxdb::ingest
