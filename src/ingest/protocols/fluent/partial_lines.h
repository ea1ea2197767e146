// Joins the pieces of 16 KB into which Docker cuts long lines.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ingest/core/records.h"

namespace lynxdb::protocols::fluent {

// Of one connection; belongs to one thread. Holds at most 16 lines: for one more, the oldest is
// added as it is. A line keeps the time and the fields of its first piece.
class PartialLines {
 public:
  // Of a line, `line_bytes_max` bytes are kept.
  explicit PartialLines(std::size_t line_bytes_max) : line_bytes_max_(line_bytes_max) {}

  // Adds the line to `records` once it is whole.
  void add(std::string_view id, bool is_last, const ingest::Record& piece,
           ingest::Records& records);
  // Adds all lines, though their ends are missing.
  void flush(ingest::Records& records);

  bool empty() const { return lines_.empty(); }
  std::size_t held_bytes() const;

 private:
  struct Line {
    std::string id;
    std::optional<std::int64_t> time_ns;
    std::string fields;
    std::string source;
    std::string fallback_host;
    std::string text{};
    bool is_cut = false;
  };

  void end(std::vector<Line>::iterator line, bool is_whole, ingest::Records& records);

  const std::size_t line_bytes_max_;
  std::vector<Line> lines_;  // Oldest first.
};

}  // namespace lynxdb::protocols::fluent
