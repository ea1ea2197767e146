// The tables of pipe mode: CSV files in one directory. Servers never use this.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "query/lookups/table.h"
#include "query/lookups/table_write.h"

namespace lynxdb::lookups {

// A table is the file NAME.csv, NAME.csv.gz or NAME. `geoip_file` may be empty.
std::shared_ptr<Tables> directory_tables(std::string directory, std::string geoip_file);

// Replaces files atomically, and only those that end in .csv or .csv.gz. It refuses `collect`.
std::shared_ptr<Writer> directory_writer(std::string directory);

// All of a file, or of standard input for "-", decompressed. Errors: kNotFound, kIo, kCorruption;
// kOutOfBudget beyond `bytes_max`.
Result<std::string> read_table_file(const std::string& path, std::uint64_t bytes_max,
                                    const query::Cancellation& cancellation);

}  // namespace lynxdb::lookups
