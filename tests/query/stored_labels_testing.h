// For tests: Loki pushes as batches, and the entries that LogQL sees in a source.
#pragma once

#include <fmt/ranges.h>

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "ingest/protocols/loki/push.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/restricted_scan.h"
#include "query/engine/transforms/search.h"
#include "query/execution/spill.h"
#include "query/logql/stored/event_labels.h"
#include "query/logql/syntax/parser.h"
#include "query/scan/stored_testing.h"
#include "query/spl2/printer.h"

namespace lynxdb::logql::stored_testing {

using scan::stored_testing::kStart;
using scan::stored_testing::Stored;
using Texts = std::vector<std::string>;

inline std::string json_string(std::string_view text) {
  std::string json;
  event::append_json_string(text, json);
  return json;
}

// Of one entry.
inline std::string stream_json(std::string_view labels, std::string_view line,
                               std::string_view metadata = "{}") {
  return fmt::format(R"({{"stream":{},"values":[["{}",{},{}]]}})", labels, kStart,
                     json_string(line), metadata);
}

inline ingest::Records push_records(const Texts& streams,
                                    ingest::SourceNames names = ingest::SourceNames::kLegacy,
                                    std::string_view tenant = "") {
  ingest::Records records({}, names);
  const std::string body = fmt::format(R"({{"streams":[{}]}})", fmt::join(streams, ","));
  LYNXDB_CHECK(protocols::loki::read_push(body, {.tenant = tenant}, records).has_value());
  return records;
}

// Without `has_marks`, as feature level 8 stored them.
inline event::EventBatch batch_of(const ingest::Records& records, bool has_marks = true) {
  event::ParserOptions options;
  options.attached = event::AttachedColumn::kNames;
  options.shipped_line = event::ShippedLine::kLog;
  std::vector<ingest::Document> documents = records.documents();
  if (!has_marks)
    for (ingest::Document& document : documents) document.marks = {};
  return ingest::parse_documents(documents, options).batch;
}

inline event::EventBatch pushed(const Texts& streams) { return batch_of(push_records(streams)); }

// Metadata is marked with `~`.
inline std::string labels_text(Labels labels) {
  std::ranges::sort(labels, {}, &Label::name);
  std::string text;
  for (const Label& label : labels)
    text += fmt::format("{}{}={} ", label.kind == LabelClass::kStream ? "" : "~", label.name,
                        label.value);
  return text;
}

using Open = std::function<Result<query::SourcePtr>(const query::ScanRequest&, query::Execution&)>;

inline Open open_stored(Stored& stored, event::ScanCounters& counters) {
  return [&](const query::ScanRequest& request, query::Execution& execution) {
    return scan::open_store_source(stored.view(), stored.opener(), {"main"}, request, execution,
                                   counters, scan::KeepOrder::kNo);
  };
}

struct Reading {
  std::string query;
  WantedLabels wanted{};
  bool only_stream_labels = false;
  bool reads_line = true;
  bool has_prefilter = true;
  std::function<bool(std::string_view)> keeps_line{};
};

struct Entries {
  Texts texts;  // Sorted: the labels, `| ` and the line.
  std::set<std::string> columns;
};

// With the prefilter as other nodes get it: printed, and parsed again.
inline query::PlannedCommands planned_prefilter(const LogQuery& logs) {
  std::string text = prefilter_text(logs, default_stream_labels());
  query::PlannedCommands commands;
  for (int round = 0; round < 2 && !text.empty(); ++round) {
    const auto parsed = spl2::parse(text);
    const auto* query = std::get_if<spl2::Query>(&parsed);
    EXPECT_NE(query, nullptr) << text;
    if (query == nullptr) break;
    text = spl2::to_text(*query);
    commands.clear();
    for (const spl2::Command& command : query->main->commands)
      commands.push_back({.command = command});
  }
  return commands;
}

inline void add_entries(const event::EventBatch& batch, const query::RowMask& rows,
                        const EventLabels& labels, const Reading& reading, Entries& entries) {
  for (const event::Field& field : batch.fields()) entries.columns.insert(field.name);
  const std::unique_ptr<BatchLabels> of_batch = labels.of(batch);
  event::Arena arena;
  Labels read;
  for (const std::uint32_t row : rows.selected()) {
    if (!of_batch->matches_selector(row)) continue;
    const std::string_view line = reading.reads_line ? of_batch->line(row, arena) : "";
    if (reading.keeps_line && !reading.keeps_line(line)) continue;
    of_batch->read(row, read);
    entries.texts.push_back(fmt::format("{}| {}", labels_text(read), line));
  }
}

inline Entries entries_of(const Open& open, const Reading& reading) {
  const Result<ExprPtr> parsed = parse(reading.query);
  EXPECT_TRUE(parsed.has_value()) << reading.query;
  if (!parsed) return {};
  const auto& logs = std::get<LogQuery>((*parsed)->node);
  const auto labels = EventLabels::make(
      {logs.selector, reading.wanted, default_stream_labels(), reading.only_stream_labels});
  query::FieldSet needed;
  for (const std::string& field : labels->fields()) needed.add(field);
  if (reading.reads_line) needed.add(event::kRaw);
  const auto commands = reading.has_prefilter ? planned_prefilter(logs) : query::PlannedCommands();
  query::SpillSpace spill(::testing::TempDir(), 0);
  query::Execution execution(scan::stored_testing::kRoomyBytes, spill);
  const query::ScanRequest request = query::scan_request(commands, needed, kStart);
  const query::SourcePtr source = *open(request, execution);
  Entries entries;
  while (const std::optional<event::EventBatch> batch = *source->next()) {
    query::RowMask rows(batch->rows(), true);
    for (const query::PlannedCommand& planned : commands)
      query::make_matcher(*std::get<spl2::SearchCommand>(planned.command.node).expr, kStart)
          ->filter(*batch, rows);
    add_entries(*batch, rows, *labels, reading, entries);
  }
  std::ranges::sort(entries.texts);
  return entries;
}

}  // namespace lynxdb::logql::stored_testing
