// What decides the partition of each row of a batch, and where the batch is cut into parts
// (docs/decisions/049-retry-identity.md). It is taken before pipelines, retention and quotas act,
// so those do not change how a retry is recognised.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "data/event/event_batch.h"
#include "data/event/parse/event_parser.h"

namespace lynxdb::ingest {

// Release 0.11 placed a batch before its fields were edited and its exports were read. A part that
// is stored at feature level 10 does not say which events it holds, so attempts of both releases
// can only complete each other if they make the same parts. This says how to get those.
struct Level10Reading {
  // The hosts that it routed by, if they are not those of the batch. Null: no row had one.
  std::optional<event::ColumnPtr> hosts{};
  // How much larger the batch is now, unless that is unknown.
  std::ptrdiff_t extra_bytes = 0;
  bool has_unknown_size = false;
  // It made other events of the request, or other batches. The parts then get keys of their own.
  bool differs = false;

  // `before` and `after` have the same rows, parsed from about `body_bytes`.
  void note_edits(const event::EventBatch& before, const event::EventBatch& after,
                  std::size_t body_bytes);
};

// Calls let_go_of_body() (body.h) for a chunk that was parsed with ParserOptions::is_for_storage.
Level10Reading finish_chunk(event::ParsedChunk& chunk, std::size_t body_bytes);

// For event::concat() of `batches`, which have one of `readings` each.
Level10Reading join_readings(std::span<const event::EventBatch> batches,
                             std::span<const Level10Reading> readings);

struct Placement {
  event::ColumnPtr hosts{};  // Null: no row has one.
  event::ColumnPtr texts{};  // The `_raw` of each row; may be null.
  std::size_t bytes = 0;     // Of the batch, in memory.
  // As in Level10Reading.
  bool has_unknown_size = false;
  bool differs = false;
};

// Of rows that have their ids. Shares columns with `batch`.
Placement placement_of(const event::EventBatch& batch, const Level10Reading& level_10 = {});

}  // namespace lynxdb::ingest
