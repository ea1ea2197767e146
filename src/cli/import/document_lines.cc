#include "cli/import/document_lines.h"

#include <simdjson.h>

#include <array>
#include <optional>

#include "data/event/value.h"

namespace lynxdb::cli {
namespace {

using simdjson::dom::object;

constexpr std::array<const char*, 4> kActions = {"index", "create", "update", "delete"};

std::optional<object> object_in(const object& outer, const char* name) {
  object inner;
  if (outer[name].get(inner) != simdjson::SUCCESS) return std::nullopt;
  return inner;
}

void add_document(const object& document, std::string_view source, std::string& out) {
  std::string text = simdjson::minify(document);
  // What the document itself says comes behind it and wins.
  std::string label = "{\"_source\":";
  event::append_json_string(source, label);
  if (text != "{}") label += ',';
  text.replace(0, 1, label);
  out += text;
  out += '\n';
}

std::string index_of(const object& about) {
  std::string_view name;
  return about["_index"].get(name) == simdjson::SUCCESS ? std::string(name) : std::string();
}

}  // namespace

struct DocumentLines::Reader {
  void take_line(std::string_view line, std::string& out);
  bool take_action(const object& line);
  const std::string& source_of(const std::string& index_name) const {
    return index_name.empty() ? default_source : index_name;
  }

  std::string default_source;
  RefuseLine refuse;
  simdjson::dom::parser parser;
  std::uint64_t line_number = 0;
  // Of the action before, as long as its document did not come.
  std::uint64_t action_line = 0;  // 0: none.
  std::string action;
  std::string index;
};

bool DocumentLines::Reader::take_action(const object& line) {
  if (line.size() != 1) return false;
  for (const char* name : kActions) {
    const std::optional<object> about = object_in(line, name);
    if (!about) continue;
    action = name;
    action_line = line_number;
    index = index_of(*about);
    return true;
  }
  return false;
}

void DocumentLines::Reader::take_line(std::string_view line, std::string& out) {
  object read;
  const bool is_object =
      parser.parse(line.data(), line.size(), true).get(read) == simdjson::SUCCESS;
  const std::uint64_t awaited_by = std::exchange(action_line, 0);
  if (awaited_by != 0 && action == "update")
    return refuse(awaited_by, "events cannot be changed: update is not supported");
  if (!is_object) {
    out += line;  // The server says what is wrong with it.
    out += '\n';
    return;
  }
  if (awaited_by != 0) return add_document(read, source_of(index), out);
  if (take_action(read)) {
    if (action != "delete") return;
    action_line = 0;
    return refuse(line_number, "events cannot be changed: delete is not supported");
  }
  if (const auto document = object_in(read, "_source"))
    return add_document(*document, source_of(index_of(read)), out);
  add_document(read, default_source, out);
}

DocumentLines::DocumentLines(std::unique_ptr<query::ByteStream> input, std::string default_source,
                             RefuseLine refuse)
    : ConvertedLines(std::move(input)), reader_(std::make_unique<Reader>()) {
  reader_->default_source = std::move(default_source);
  reader_->refuse = std::move(refuse);
}

DocumentLines::~DocumentLines() = default;

bool DocumentLines::are_in(std::string_view first_line) {
  Reader reader;
  object line;
  if (reader.parser.parse(first_line.data(), first_line.size(), true).get(line) !=
      simdjson::SUCCESS)
    return false;
  return reader.take_action(line) || (object_in(line, "_source") && !index_of(line).empty());
}

Result<> DocumentLines::take_lines(std::string_view lines, std::string& out) {
  while (!lines.empty()) {
    const std::size_t end = lines.find('\n');
    const std::string_view line = lines.substr(0, end);
    ++reader_->line_number;
    if (line.find_first_not_of(" \t\r") != std::string_view::npos) reader_->take_line(line, out);
    lines.remove_prefix(end + 1);
  }
  return {};
}

Result<> DocumentLines::end_lines(std::string& /*out*/) {
  if (reader_->action_line != 0)
    reader_->refuse(reader_->action_line, "the document of the last action is missing");
  return {};
}

}  // namespace lynxdb::cli
