// A body with the lines of several files (`X-Format: files`, docs/guide/load-files.md). Each file
// is parsed as if it were a request of its own, and they are stored as one batch.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "data/event/parse/event_parser.h"
#include "ingest/core/body.h"
#include "ingest/core/moved_boundaries.h"
#include "ingest/core/placement.h"

namespace lynxdb::ingest {

inline constexpr std::string_view kBundleFormat = "files";

// Borrows from the body.
struct BundledFile {
  std::string_view source;  // Empty: the events keep their own.
  std::optional<std::int64_t> written_ns;
  std::string_view lines;
  std::optional<std::int64_t> clock_jump_ns{};  // For TimeProbe::set_clock_jump().
};

// Errors: kInvalidArgument.
Result<std::vector<BundledFile>> split_bundle(std::string_view body);

// Cuts the files of a body into batches of at most ParserOptions::cells_max. An ordinary body is
// one file.
class BundleParser {
 public:
  struct Part {
    event::ParsedChunk chunk{};
    Level10Reading level_10{};
  };

  BundleParser(Body body, std::vector<BundledFile> files, const event::ParserOptions& options);

  bool has_more() const { return held_ || next_file_ < files_.size(); }
  Part next();
  // How many more events than release 0.11 it may have found so far.
  std::size_t split_events() const { return moved_.split_events(); }

 private:
  Part parse_next();
  Part join_next();

  const Body body_;
  std::vector<BundledFile> files_;  // What is left of them.
  const std::size_t cells_max_;
  const bool has_source_;  // Of the request, which wins.
  // Freed after the last file. Otherwise the log's thread would do that, between its writes.
  std::optional<event::EventParser> parser_;
  std::optional<event::TimeProbe> probe_;
  std::size_t next_file_ = 0;
  std::optional<event::InputTraits> traits_;  // Of that file, once it is begun.
  std::optional<std::int64_t> time_before_ns_;
  std::optional<Part> held_;  // Did not fit into the last batch.
  MovedBoundaries moved_;
  bool has_exports_ = false;
  bool has_other_cuts_ = false;  // Than release 0.11 made.
};

}  // namespace lynxdb::ingest
