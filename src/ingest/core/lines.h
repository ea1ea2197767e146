// Lines of text or JSON, or one JSON document, to stored events: for protocols whose bodies the
// parser reads as they are.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "ingest/core/body.h"
#include "ingest/core/body_format.h"
#include "ingest/core/ingester.h"
#include "ingest/core/line_budget.h"
#include "ingest/core/origin.h"
#include "ingest/core/refusal.h"

namespace lynxdb::ingest {

struct Lines {
  Body body;
  BodyHints hints{};  // Read before store_lines returns.
  Origin origin{};
  ReserveMemory reserve{};  // Called before store_lines returns.
  bool returns_oversized = false;
};

struct RefusedLine {
  std::uint64_t line = 0;  // From 0, blank lines not counted. Elements of an array count as lines.
  Reason reason = Reason::kMalformed;
  std::string message;
};

struct LinesOutcome {
  // Why the request failed: none of it is stored, unless the reason says otherwise.
  std::optional<Refusal> refusal{};
  std::uint64_t stored = 0;
  std::uint64_t refused = 0;
  std::uint64_t expired = 0;                 // Of these, for being older than the retention.
  std::vector<RefusedLine> refused_lines{};  // The first 100.
  bool is_retry = false;       // The batch was stored before; the rest is as it was then.
  bool declared_json = false;  // The sender says that it is JSON.
  // For people: what the parser dropped, cut or kept as text.
  std::vector<std::string> hints{};
  std::vector<std::string> oversized{};  // See event::ParsedChunk.
};

// Called once, within store_lines or later, mostly on a worker. But that all lines are stored is
// told on a thread of the store: be quick then.
using LinesDone = std::function<void(const LinesOutcome&)>;

// Parses on the caller's thread. `ingester` must outlive the call of `done`.
void store_lines(Ingester& ingester, Lines lines, LinesDone done);

}  // namespace lynxdb::ingest
