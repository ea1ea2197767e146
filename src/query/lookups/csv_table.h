// A CSV file as a table. Opening it finds where blocks begin; reading a block parses it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "query/lookups/table.h"

namespace lynxdb::lookups {

struct CsvInput {
  std::string label;  // For errors.
  std::uint64_t size_bytes = 0;
  // Exactly these bytes. Thread-safe.
  std::function<Result<std::string>(std::uint64_t offset, std::size_t size)> read;
  // Short rows are padded with nulls. This refuses a block of over 16 cells per byte, so that time
  // and memory stay linear in the input.
  bool limits_padding = false;
};

// The text must not need recode_csv(). Errors, also of reading: kInvalidArgument, with the line.
Result<TablePtr> open_csv(CsvInput input);

// Of any bytes, which `owner` keeps alive (null: the caller does).
Result<TablePtr> open_csv_text(std::string label, std::string_view text,
                               std::shared_ptr<const void> owner = nullptr,
                               bool limits_padding = false);

}  // namespace lynxdb::lookups
