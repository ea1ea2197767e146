// For tests: tables from and as text, and a query's context.
#pragma once

#include <gtest/gtest.h>

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/random_id.h"
#include "platform/base/result_testing.h"
#include "query/execution/spill.h"
#include "query/lookups/csv_table.h"

namespace lynxdb::lookups::testing {

struct TestQuery {
  explicit TestQuery(std::size_t memory_bytes = std::size_t{1} << 30U)
      : execution(memory_bytes, spill) {}

  query::SpillSpace spill{"", 0};
  query::Execution execution;
};

// Removed with its contents when it is destroyed.
struct TemporaryDirectory {
  TemporaryDirectory() { std::filesystem::create_directory(path); }
  ~TemporaryDirectory() { std::filesystem::remove_all(path); }
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;

  std::string write(const std::string& name, std::string_view bytes) const {
    std::ofstream(path + "/" + name, std::ios::binary) << bytes;
    return path + "/" + name;
  }

  const std::string path = ::testing::TempDir() + "lookups-" + base::random_id();
};

inline Result<TablePtr> csv_table(std::string text) {
  const auto owner = std::make_shared<const std::string>(std::move(text));
  return open_csv_text("t.csv", *owner, owner);
}

inline Result<std::vector<event::EventBatch>> blocks_of(const Table& table) {
  std::vector<event::EventBatch> blocks;
  for (std::size_t block = 0; block < table.blocks(); ++block)
    blocks.push_back(TRY(table.read(block, table.all_columns())));
  return blocks;
}

// Each row as ` / ` and its values in JSON.
inline std::string rows_text(const event::EventBatch& batch) {
  std::string text;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    text += " /";
    for (const event::Field& field : batch.fields())
      event::append_json(field.column->view(row), text += ' ');
  }
  return text;
}

// As in `user|floor / "amy" 1 / "bob" null`, or the first error as outcome_of() gives it.
inline std::string table_text(const Result<TablePtr>& table) {
  if (!table) return base::testing::outcome_of(table);
  if (*table == nullptr) return "no table";
  const auto blocks = blocks_of(**table);
  if (!blocks) return base::testing::outcome_of(blocks);
  std::string text;
  for (const std::string& name : (*table)->columns()) text += (text.empty() ? "" : "|") + name;
  for (const event::EventBatch& block : *blocks) text += rows_text(block);
  return text;
}

}  // namespace lynxdb::lookups::testing
