// Lines of JSON or text, each changed or dropped by commands of SPL2 before it is sent.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/import/converted_stream.h"
#include "cli/session.h"
#include "data/event/parse/event_parser.h"
#include "query/engine/run/missing_fields.h"
#include "query/execution/operator.h"
#include "query/execution/spill.h"

namespace lynxdb::cli {

struct ImportTransform {
  std::vector<query::TransformPtr> steps;
  std::vector<std::string> hints;  // About its text.
  query::MissingFields fields;
};

// The steps of commands that see one event at a time (eval, rex, where, fields, rename...). Errors:
// kInvalidArgument, with a message for the user. `is_text`: the events are lines of a log, which
// keep their text.
Result<ImportTransform> read_transform(const std::string& text, std::int64_t now_ns, bool is_text);

// `written_ns`: the last change of the file. `hint` is told at the end of fields that no event had.
class TransformedLines final : public ConvertedLines {
 public:
  TransformedLines(std::unique_ptr<query::ByteStream> input, ImportTransform transform,
                   const event::ParserOptions& parser, std::optional<std::int64_t> written_ns,
                   std::function<void(const std::string&)> hint);

 private:
  Result<> take_lines(std::string_view lines, std::string& out) override;
  Result<> end_lines(std::string& out) override;
  Result<> take_events(std::string_view lines, std::string& out);

  const ImportTransform transform_;
  const query::TransformPtr watch_;  // May be null.
  const std::function<void(const std::string&)> hint_;
  std::set<std::string> first_fields_;
  const std::optional<std::int64_t> written_ns_;
  event::EventParser parser_;
  event::TimeProbe probe_;
  std::optional<event::InputTraits> traits_;  // Learned from the first lines.
  std::optional<std::int64_t> time_before_ns_;
  std::string last_event_;  // More of its lines may come.
};

}  // namespace lynxdb::cli
