// Readers of the progress files that releases up to 0.11.0 wrote (docs/formats/progress.md).
#pragma once

#include <string_view>

namespace lynxdb::progress {

class Progress;

// Fills an empty `out`. False if the bytes are damaged.
using OldReader = bool (*)(std::string_view bytes, Progress& out);

// The key of the one file that it describes is the journal's name, and is left 0.
bool read_old_journal(std::string_view bytes, Progress& out);
bool read_old_bundles(std::string_view bytes, Progress& out);
bool read_old_positions(std::string_view bytes, Progress& out);
bool read_old_cursor(std::string_view bytes, Progress& out);
bool read_old_ledger(std::string_view bytes, Progress& out);

}  // namespace lynxdb::progress
