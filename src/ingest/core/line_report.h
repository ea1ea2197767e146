// What became of the lines of one request, chunk by chunk.
#pragma once

#include <cstdint>
#include <vector>

#include "data/event/parse/event_parser.h"
#include "ingest/core/event_sink.h"
#include "ingest/core/expiry.h"
#include "ingest/core/lines.h"

namespace lynxdb::ingest {

// Belongs to one thread at a time.
class LineReport {
 public:
  void add(event::ParsedChunk& chunk);
  // What became of the last chunk beside being stored: rows of it that have expired, those that the
  // store refused, and how many of a retry its first try did not store.
  void refuse_expired(const std::vector<ExpiredRow>& expired, const IngestLimits& limits);
  void refuse(const std::vector<RefusedRows>& refused, Reason reason = Reason::kIndexLimit);
  void refuse_unnamed(std::uint64_t count);

  LinesOutcome outcome(const IngestLimits& limits) const;

 private:
  std::uint64_t rows_ = 0;
  std::uint64_t chunk_line_ = 0;         // Where the last chunk begins.
  std::vector<std::uint64_t> unparsed_;  // Its lines that were no events; ascending.
  std::uint64_t expired_ = 0;
  std::uint64_t unnamed_ = 0;
  event::ParseCounts counts_;
  std::vector<RefusedLine> refused_;
  std::vector<std::string> oversized_;
};

}  // namespace lynxdb::ingest
