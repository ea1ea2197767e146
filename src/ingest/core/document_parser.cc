#include "ingest/core/document_parser.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/json_spacing.h"
#include "data/event/kubernetes_names.h"
#include "data/event/parse/field_edits.h"
#include "data/event/parse/label_column.h"
#include "data/input/json_members.h"
#include "ingest/core/body.h"

namespace lynxdb::ingest {
namespace {

void refuse(DocumentOutcome& outcome, Reason reason, std::string message) {
  outcome.state = DocumentOutcome::State::kRefused;
  outcome.reason = reason;
  outcome.message = std::move(message);
}

// What does not even begin as an object must not reach the parser: it would skip a blank line, and
// take a first line that begins an array for a body that is one.
bool starts_object(std::string_view document) {
  const std::size_t first = document.find_first_not_of(" \t\r");
  return first != std::string_view::npos && document[first] == '{';
}

// The parser lists a bounded number of errors: with more of them the documents are parsed in
// halves.
class DocumentParser {
 public:
  DocumentParser(std::span<const Document> documents, event::ParserOptions options,
                 ParsedDocuments& parsed)
      : documents_(documents), options_(std::move(options)), parsed_(parsed) {}

  void parse(std::span<const std::size_t> wanted) {
    if (wanted.empty()) return;
    const Body lines = lines_of(wanted);
    event::EventParser parser(options_);
    event::ParsedChunk chunk = parser.parse(lines.view(), lines.bytes);
    parsed_.has_new_columns |= chunk.exports.has_any;
    if (!chunk.rest.empty()) {
      const auto left = static_cast<std::size_t>(std::ranges::count(chunk.rest, '\n'));
      parsed_.outcomes.resize(wanted[wanted.size() - left]);
      wanted = wanted.first(wanted.size() - left);
    }
    if (chunk.counts.errors > chunk.errors.size()) {
      options_.cells_max = 0;  // Together they are known to fit.
      parse(wanted.first(wanted.size() / 2));
      parse(wanted.subspan(wanted.size() / 2));
      return;
    }
    std::vector<bool> failed(wanted.size(), false);
    for (event::LineError& error : chunk.errors) {
      failed[error.line] = true;
      refuse(parsed_.outcomes[wanted[error.line]], reason_of(error), std::move(error.message));
    }
    for (std::size_t i = 0; i < wanted.size(); ++i)
      if (!failed[i]) parsed_.rows.push_back(wanted[i]);
    readings_.push_back(finish_chunk(chunk, lines.size));
    batches_.push_back(std::move(chunk.batch));
  }

  event::EventBatch batch() const {
    return batches_.size() == 1 ? batches_.front() : event::concat(batches_);
  }

  Level10Reading level_10() const { return join_readings(batches_, readings_); }

 private:
  Body lines_of(std::span<const std::size_t> wanted) const {
    std::string lines;
    std::size_t size = event::EventParser::kPaddingBytes;
    for (const std::size_t i : wanted) size += documents_[i].json.size() + 1;
    lines.reserve(size);
    for (const std::size_t i : wanted) {
      lines.append(documents_[i].json);
      lines.push_back('\n');
    }
    return make_body(std::move(lines));
  }

  const std::span<const Document> documents_;
  event::ParserOptions options_;
  ParsedDocuments& parsed_;
  std::vector<event::EventBatch> batches_;
  std::vector<Level10Reading> readings_;  // One for each.
};

void set_sources(std::span<const Document> documents, ParsedDocuments& parsed) {
  if (std::ranges::all_of(documents, [](const Document& one) { return one.source.empty(); }))
    return;
  const event::ColumnPtr* said = parsed.batch.find(event::kSource);
  event::LabelColumn sources;
  for (std::size_t row = 0; row < parsed.rows.size(); ++row) {
    const std::string_view source = documents[parsed.rows[row]].source;
    if (!source.empty())
      sources.append(source);
    else if (said != nullptr && !(*said)->is_null(row))
      sources.append((*said)->view(row).as_string());
    else
      sources.append_null();
  }
  if (event::ColumnPtr column = sources.finish())
    parsed.batch.set(event::kSource, std::move(column));
}

// `said` and the result are null if no row has a host.
event::ColumnPtr with_fallbacks(const event::ColumnPtr& said, std::span<const Document> documents,
                                const ParsedDocuments& parsed) {
  event::LabelColumn hosts;
  for (std::size_t row = 0; row < parsed.rows.size(); ++row) {
    const std::string_view fallback = documents[parsed.rows[row]].fallback_host;
    if (said != nullptr && !said->is_null(row))
      hosts.append(said->view(row).as_string());
    else if (!fallback.empty())
      hosts.append(fallback);
    else
      hosts.append_null();
  }
  return hosts.finish();
}

void set_missing_hosts(std::span<const Document> documents, ParsedDocuments& parsed) {
  if (std::ranges::all_of(documents, [](const Document& one) { return one.fallback_host.empty(); }))
    return;
  const event::ColumnPtr* said = parsed.batch.find(event::kHost);
  if (auto hosts = with_fallbacks(said == nullptr ? nullptr : *said, documents, parsed))
    parsed.batch.set(event::kHost, std::move(hosts));
  if (!parsed.level_10.hosts) return;
  parsed.level_10.hosts = with_fallbacks(*parsed.level_10.hosts, documents, parsed);
  parsed.level_10.has_unknown_size = true;
}

void add_marks(std::span<const Document> documents, ParsedDocuments& parsed) {
  if (std::ranges::all_of(documents, [](const Document& one) { return one.marks.empty(); })) return;
  const event::ColumnPtr* names = parsed.batch.find(event::kAttachedNames);
  event::LabelColumn lists;
  std::string list;
  for (std::size_t row = 0; row < parsed.rows.size(); ++row) {
    list.clear();
    if (names != nullptr && !(*names)->is_null(row)) list = (*names)->view(row).as_string();
    list += documents[parsed.rows[row]].marks;
    if (list.empty())
      lists.append_null();
    else
      lists.append(list);
  }
  const event::ColumnPtr column = lists.finish();
  if (column == nullptr) return;
  parsed.batch.set(event::kAttachedNames, column);
  parsed.level_10.has_unknown_size = true;  // Release 0.11 counted other kinds of marks.
}

bool differs_only_by_spaces(std::string_view line, std::string_view raw) {
  if (line.size() <= raw.size()) return false;
  for (const char c : line) {
    if (raw.starts_with(c))
      raw.remove_prefix(1);
    else if (!event::is_token_space(c))
      return false;
  }
  return raw.empty();
}

// The parser makes `_raw` of an object compact, where a search for the line as it was logged would
// miss it. Parsing it as text instead could route it otherwise than release 0.11 does.
void restore_spaces(std::span<const Document> documents, ParsedDocuments& parsed) {
  const event::ColumnPtr* const raw = parsed.batch.find(event::kRaw);
  if (raw == nullptr || (*raw)->kind() != event::Kind::kString) return;
  const std::span<const std::string_view> compact = (*raw)->string_values();
  const auto arena = std::make_shared<event::Arena>();
  std::vector<std::string_view> lines;
  for (std::size_t row = 0; row < parsed.rows.size(); ++row) {
    const std::string_view line = documents[parsed.rows[row]].line;
    if (!differs_only_by_spaces(line, compact[row])) continue;
    if (lines.empty()) lines.assign(compact.begin(), compact.end());
    lines[row] = arena->copy(line);
  }
  if (lines.empty()) return;
  std::vector<event::Column::Owner> owners = (*raw)->owners();
  owners.emplace_back(arena);
  parsed.batch.set(event::kRaw, event::Column::strings(std::move(lines), std::move(owners)));
  parsed.level_10.has_unknown_size = true;
}

void displace_other_spellings(std::string_view name, std::size_t row,
                              const event::EventBatch& batch, event::FieldEdits& edits) {
  for (const auto& spellings : event::kKubernetesSpellings) {
    if (std::ranges::count(spellings, name) == 0) continue;
    for (const std::string_view other : spellings)
      if (other != name && batch.find(other) != nullptr) edits.yield_to(row, other, name);
  }
}

void add_overrides(std::span<const Document> documents, ParsedDocuments& parsed) {
  event::Arena arena;
  event::FieldEdits edits;
  for (std::size_t row = 0; row < parsed.rows.size(); ++row) {
    const std::string_view overrides = documents[parsed.rows[row]].overrides;
    if (overrides.empty()) continue;
    input::for_each_member(overrides, [&](std::string_view name, std::string_view json) {
      const event::ValueView before = parsed.batch.cell(name, row);
      event::JsonString string;
      if (!event::JsonReader(json).read_string(string)) return;
      const auto value = event::ValueView::string(event::unescaped(string, arena));
      displace_other_spellings(name, row, parsed.batch, edits);
      if (event::have_same_text(before, value)) return;
      edits.set(row, name, value);
      if (name != event::kRaw) edits.keep_line_value(row, name, before);
    });
  }
  if (edits.empty()) return;
  const event::EventBatch before = parsed.batch;
  std::move(edits).apply(parsed.batch);
  std::size_t bytes = 0;
  for (const std::size_t document : parsed.rows) bytes += documents[document].json.size();
  parsed.level_10.note_edits(before, parsed.batch, bytes);
}

}  // namespace

ParsedDocuments parse_documents(std::span<const Document> documents, event::ParserOptions options) {
  ParsedDocuments parsed;
  parsed.outcomes.resize(documents.size());
  std::vector<std::size_t> wanted;
  wanted.reserve(documents.size());
  for (std::size_t i = 0; i < documents.size(); ++i) {
    if (starts_object(documents[i].json))
      wanted.push_back(i);
    else
      refuse(parsed.outcomes[i], Reason::kMalformed, "the document is not a JSON object");
  }
  options.format = event::Format::kJson;
  const bool records_names = options.attached == event::AttachedColumn::kNames;
  DocumentParser parser(documents, std::move(options), parsed);
  parser.parse(wanted);
  if (parsed.rows.empty()) return parsed;
  parsed.batch = parser.batch();
  parsed.level_10 = parser.level_10();
  set_sources(documents, parsed);
  set_missing_hosts(documents, parsed);
  if (records_names) add_marks(documents, parsed);
  add_overrides(documents, parsed);
  restore_spaces(documents, parsed);
  return parsed;
}

}  // namespace lynxdb::ingest
