// A cluster's nodes as a table that fits a terminal.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cli/status/readable.h"

namespace lynxdb::cli::status {

struct NodeTable {
  std::vector<std::string> lines;           // A header and one line per node.
  std::vector<std::string> hidden_columns;  // For lack of room.
};

// Columns that no node has a value for are left out. `is_detailed` adds those of `cluster nodes`.
NodeTable node_table(const std::vector<Json>& nodes, std::int64_t now_ns, std::size_t width,
                     bool is_detailed);

}  // namespace lynxdb::cli::status
