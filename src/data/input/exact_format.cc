#include "data/input/exact_format.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "data/event/attached_fields.h"
#include "data/event/json_spacing.h"
#include "data/event/json_writer.h"
#include "data/event/label_fields.h"
#include "data/event/parse/json_containers.h"
#include "data/event/parse/json_reader.h"
#include "data/event/stream_marks.h"
#include "data/event/time/time_format.h"
#include "data/event/time/timestamp.h"
#include "platform/base/ascii.h"
#include "platform/base/hash.h"
#include "platform/base/hex.h"
#include "platform/base/index_name.h"
#include "platform/base/numbers.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::input {
namespace {

using event::Type;
using event::Value;
using event::ValueView;

constexpr std::int64_t kExactVersion = 1;
constexpr std::int64_t kExportVersion = 2;
constexpr std::size_t kExactNameBytesMax = 2048;
constexpr std::size_t kExactLabelBytesMax = 4096;
constexpr std::size_t kExactColumnsMax = 8192;
constexpr std::size_t kExactErrorsMax = 100;
// Built-in fields and marks such as `_truncated` do not count towards the limit on fields.
constexpr std::size_t kExactBuiltInsMax = 16;
// In `attached`, this stands for the first byte of a mark, which JSON cannot hold. No exported
// field begins with it, so releases that know no marks skip them.
constexpr char kExactMarkBegin = '\x01';
constexpr std::array kExactRequired = {event::kTime, event::kRaw, event::kId, event::kIndex};
// The fields that are members of their own in version 2.
constexpr std::array kExportColumns = {event::kTime,   event::kId,   event::kIndex,
                                       event::kSource, event::kHost, event::kSourcetype,
                                       event::kRaw};

bool is_internal_column(std::string_view name) {
  return name.starts_with('\x01') || name == event::kAttachedValues;
}

bool is_valid_exact_field(std::string_view name, ValueView value) {
  const bool is_text = value.type() == Type::kString;
  if (name == event::kTime)
    return value.type() == Type::kTimestamp && value.as_int() >= 0 && value.as_int() < INT64_MAX;
  if (name == event::kIndex) return is_text && base::is_index_name(value.as_string());
  if (name == event::kRaw) return is_text;
  if (name == event::kId || name == event::kSource || name == event::kSourcetype ||
      name == event::kHost)
    return is_text && value.as_string().size() <= kExactLabelBytesMax;
  return !name.empty() && name.size() <= kExactNameBytesMax && !is_internal_column(name);
}

void write_exact_value(ValueView value, event::JsonWriter& out) {
  if (value.type() == Type::kList) {
    out.begin_array();
    for (std::size_t i = 0; i < value.list_size(); ++i) write_exact_value(value.list_at(i), out);
    out.end_array();
  } else if (value.type() == Type::kTimestamp) {
    out.begin_object().member("time", value).end_object();
  } else if (value.type() == Type::kFloat) {
    // As a string, because JSON tools turn 5.0 into 5.
    out.begin_object().member("float", fmt::format("{}", value.as_float()));
    if (value.fraction_digits() > 0) out.member("digits", int{value.fraction_digits()});
    out.end_object();
  } else if (value.type() == Type::kString && !base::is_utf8(value.as_string())) {
    out.begin_object().member("hex", base::to_hex(value.as_string())).end_object();
  } else {
    out.value(value);
  }
}

// Whether plain JSON gives back the same value.
bool needs_no_tag(const Value& value) {
  if (value.type() == Type::kList) return std::ranges::all_of(value.as_list(), needs_no_tag);
  if (value.type() == Type::kString) return base::is_utf8(value.as_string());
  if (value.type() != Type::kFloat) return value.type() != Type::kTimestamp;
  const std::string text = event::text(value);
  ValueView read;
  return event::JsonReader(text).read_plain(read) && read.to_value() == value;
}

Error not_exportable(std::string_view name) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("an exact export needs whole events, but '{}' is missing or invalid", name),
          "keep _time, _raw, _id and _index, or use lynxdb query without --exact"};
}

// Null if `text` is invalid for that tag.
Value tagged_exact_value(std::string_view tag, std::string_view text, std::uint8_t digits) {
  if (tag == "time") {
    const std::optional<std::int64_t> ns = event::parse_timestamp(text, {});
    return ns ? Value::timestamp(*ns) : Value();
  }
  if (tag == "float") {
    double number = 0;
    return base::read_number(text, number) ? Value::floating(number, digits) : Value();
  }
  if (tag != "hex") return {};
  std::optional<std::string> bytes = base::from_hex(text);
  return bytes ? Value::string(*std::move(bytes)) : Value();
}

std::string invalid_field(std::string_view name) {
  return fmt::format("invalid or repeated field '{}'", name.substr(0, kExactNameBytesMax));
}

// Names are borrowed from the line or the arena.
using ExactEvent = std::map<std::string_view, Value>;

class ExactLineReader {
 public:
  ExactLineReader(std::string_view line, std::size_t fields_max, event::Arena& arena)
      : line_(line), in_(line), fields_max_(fields_max), arena_(arena) {}

  Result<ExactEvent> read() {
    in_.skip_spaces();
    const bool is_read = base::is_utf8(line_) &&
                         read_object([this](std::string_view name) { return read_member(name); });
    in_.skip_spaces();
    if (!problem_.empty()) return Error{ErrorCode::kParse, problem_};
    if (!is_read || !in_.at_end() || version_ == 0)
      return Error{ErrorCode::kParse,
                   fmt::format("invalid exact export at byte {}; write the file with lynxdb export "
                               "or lynxdb query --exact",
                               in_.position() - line_.data() + 1)};
    event_.merge(plain_);
    for (const auto& [name, value] : event_)
      if (!is_valid_exact_field(name, value)) return Error{ErrorCode::kParse, invalid_field(name)};
    for (const std::string_view name : kExactRequired)
      if (!event_.contains(name))
        return Error{ErrorCode::kParse, fmt::format("the event has no {}", name)};
    add_attached_names();
    return std::move(event_);
  }
  const std::vector<std::string_view>& attached() const { return attached_; }

 private:
  template <typename ReadMember>
  bool read_object(const ReadMember& read_one) {
    return event::read_json_items(in_, '{', '}', [&] {
      event::JsonString name;
      return in_.read_name(name) && read_one(event::unescaped(name, arena_));
    });
  }

  bool read_text(std::string_view& text) {
    event::JsonString string;
    if (in_.peek() != '"' || !in_.read_string(string)) return false;
    text = event::unescaped(string, arena_);
    return true;
  }

  bool read_integer(std::int64_t& number) {
    ValueView value;
    if (!in_.read_plain(value)) return false;
    number = value.as_int();
    return value.type() == Type::kInt;
  }

  // An object that is written as a string.
  template <typename ReadMember>
  bool read_quoted_object(const ReadMember& read_one) {
    std::string_view text;
    if (!read_text(text)) return false;
    const event::JsonReader outer = std::exchange(in_, event::JsonReader(text));
    const bool is_read = read_object(read_one) && in_.at_end();
    in_ = outer;
    return is_read;
  }

  bool read_member(std::string_view name) {
    if (name != "lynxdb_export")
      return version_ == kExportVersion ? read_column(name) : read_tagged_member(name);
    if (!read_integer(version_)) return false;
    if (version_ != kExactVersion && version_ != kExportVersion)
      problem_ = fmt::format("unsupported export version {}; upgrade LynxDB", version_);
    return problem_.empty();
  }

  bool read_tagged_member(std::string_view name) {
    if (name == "event")
      return read_object([this](auto field) { return add_field(field, read_value(), event_); });
    return name == "attached" && event::read_json_elements(in_, [this] {
             return attached_.size() < 2 * fields_max_ && read_text(attached_.emplace_back());
           });
  }

  bool read_column(std::string_view name) {
    if (name == "exact")
      return read_quoted_object([this](auto member) { return read_tagged_member(member); });
    if (name == "fields")
      return read_quoted_object(
          [this](auto field) { return add_field(field, read_value(), plain_); });
    std::string_view text;
    if (!std::ranges::contains(kExportColumns, name) || !read_text(text)) return false;
    if (name == event::kTime) return add_field(name, tagged_exact_value("time", text, 0), plain_);
    return text.empty() || add_field(name, Value::string(std::string(text)), plain_);
  }

  bool add_field(std::string_view name, Value value, ExactEvent& fields) {
    if (value.is_null() || !fields.emplace(name, std::move(value)).second)
      problem_ = invalid_field(name);
    else if (fields.size() > fields_max_)
      problem_ = "the event has too many fields; raise ingest.max_fields_per_event";
    return problem_.empty();
  }

  // These three return null for an invalid value.
  Value read_value() {
    if (in_.peek() != '[') return read_scalar();
    // What fits into a line of the default size. Each element takes 70 bytes here.
    constexpr std::size_t kElementsMax = std::size_t{1} << 19U;
    std::vector<Value> list;
    const bool is_read = event::read_json_elements(in_, [&] {
      return list.size() < kElementsMax && !list.emplace_back(read_scalar()).is_null();
    });
    return is_read ? Value::list(std::move(list)) : Value();
  }

  Value read_scalar() {
    if (in_.peek() == '{') return read_tagged();
    std::string_view text;
    if (in_.peek() == '"') return read_text(text) ? Value::string(std::string(text)) : Value();
    ValueView plain;
    return in_.read_plain(plain) ? plain.to_value() : Value();
  }

  Value read_tagged() {
    std::string_view tag;
    std::string_view text;
    std::int64_t digits = 0;
    const bool is_read = read_object([&](std::string_view name) {
      if (name == "digits") return read_integer(digits);
      return std::exchange(tag, name).empty() && read_text(text);
    });
    if (!is_read || digits < 0 || digits > event::kFractionDigitsMax) return {};
    return tagged_exact_value(tag, text, static_cast<std::uint8_t>(digits));
  }

  bool is_valid_mark(std::string_view entry) const {
    if (entry.size() < 2 || entry.front() != kExactMarkBegin || !base::is_alpha(entry[1]))
      return false;
    const std::string_view text = event::text_of_mark(entry);
    if (!event::is_about_field(event::kind_of_mark(entry)))
      return text.size() <= event::kSpacingBytesMax;
    return event_.contains(text) && std::ranges::count(kExactRequired, text) == 0;
  }

  void add_attached_names() {
    // A repeated name would have its value indexed once for each time.
    std::ranges::sort(attached_);
    attached_.erase(std::unique(attached_.begin(), attached_.end()), attached_.end());
    std::string names;
    for (const std::string_view name : attached_) {
      if (event_.contains(name) && std::ranges::count(kExactRequired, name) == 0)
        names.append(name) += event::kAttachedNameEnd;
      else if (is_valid_mark(name))
        event::append_mark(event::kind_of_mark(name), event::text_of_mark(name), names);
    }
    if (!names.empty()) event_.emplace(event::kAttachedNames, Value::string(std::move(names)));
  }

  std::string_view line_;
  event::JsonReader in_;
  std::size_t fields_max_;
  event::Arena& arena_;
  std::int64_t version_ = 0;
  ExactEvent event_;
  ExactEvent plain_;  // Of version 2: these count unless `event_` has the field.
  std::vector<std::string_view> attached_;
  std::string problem_;
};

class ExactColumns {
 public:
  explicit ExactColumns(std::size_t cells_max) : cells_max_(cells_max) {}

  // False, and nothing is added, if the batch is full.
  bool add(const ExactEvent& event) {
    const std::size_t width = columns_.size() + event.size();
    if (rows_ > 0 && (width > kExactColumnsMax || width * rows_ > cells_max_)) return false;
    for (const auto& [name, value] : event) {
      event::ColumnBuilder& column = columns_[name];
      column.append_nulls(rows_ - column.size());
      column.append(value);
    }
    ++rows_;
    return true;
  }

  event::EventBatch finish() {
    std::vector<event::Field> fields;
    for (auto& [name, column] : columns_) {
      column.append_nulls(rows_ - column.size());
      fields.push_back({std::string(name), column.finish()});
    }
    event::EventBatch batch(rows_);
    batch.replace_fields(std::move(fields));
    return batch;
  }

 private:
  std::size_t cells_max_;
  std::map<std::string_view, event::ColumnBuilder> columns_;
  std::size_t rows_ = 0;
};

void write_attached_names(std::string_view list, const event::EventBatch& batch, std::size_t row,
                          event::JsonWriter& out) {
  const auto is_exported = [&](std::string_view name) {
    return !batch.cell(name, row).is_null() && !is_internal_column(name);
  };
  std::vector<std::string> names;
  event::for_each_entry(list, [&](std::string_view entry) {
    if (!event::is_mark_entry(entry)) {
      if (is_exported(entry)) names.emplace_back(entry);
    } else if (!event::is_about_field(event::kind_of_mark(entry)) ||
               is_exported(event::text_of_mark(entry))) {
      names.emplace_back(entry).front() = kExactMarkBegin;
    }
  });
  if (names.empty()) return;
  std::ranges::sort(names);
  out.name("attached").strings(names);
}

}  // namespace

bool is_exact_export(std::string_view start) {
  if (start.starts_with(base::kByteOrderMark)) start.remove_prefix(base::kByteOrderMark.size());
  return base::trim_start(start, base::kBlanksAndNewlines).starts_with(R"({"lynxdb_export":)");
}

Result<> write_exact_lines(const event::EventBatch& batch, std::string& out) {
  if (batch.rows() == 0) return {};
  for (const std::string_view name : kExactRequired)
    if (const event::ColumnPtr* column = batch.find(name);
        column == nullptr || (*column)->has_nulls())
      return not_exportable(name);
  const event::NameLists attached(batch.column(event::kAttachedNames), batch.rows());
  const std::vector<std::size_t> order = event::print_order(batch);
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    event::JsonWriter json(out);
    json.begin_object().member("lynxdb_export", kExactVersion).name("event").begin_object();
    for (const std::size_t index : order) {
      const event::Field& field = batch.fields()[index];
      const ValueView value = field.column->view(row);
      if (value.is_null() || is_internal_column(field.name)) continue;
      if (!is_valid_exact_field(field.name, value)) return not_exportable(field.name);
      write_exact_value(value, json.name(field.name));
    }
    write_attached_names(attached.lists[attached.list_of_row[row]], batch, row, json.end_object());
    json.end_object();
    out += '\n';
  }
  return {};
}

Result<ExportLine> to_export_line(std::string_view line) {
  event::Arena arena;
  ExactLineReader reader(line, SIZE_MAX / 2, arena);
  ExactEvent event = TRY(reader.read());
  ExportLine out{.time_ns = event.at(event::kTime).as_int()};
  event.erase(event::kAttachedNames);
  // With nine decimals, times sort as text, and readers that guess types guess alike in each file.
  event[event::kTime] = Value::string(event::format_time(out.time_ns, "%Y-%m-%dT%H:%M:%S.%9NZ"));

  std::string fields;
  std::string exact;
  event::JsonWriter plain(fields);
  event::JsonWriter tagged(exact);
  plain.begin_object();
  tagged.begin_object().name("event").begin_object();
  for (const auto& [name, value] : event) {
    const bool is_column = std::ranges::contains(kExportColumns, name);
    if (!is_column) plain.name(name).value(value);
    if (!needs_no_tag(value) || (is_column && value.as_string().empty()))
      write_exact_value(value, tagged.name(name));
  }
  plain.end_object();
  tagged.end_object().name("attached").strings(reader.attached()).end_object();

  event::JsonWriter json(out.text);
  json.begin_object().member("lynxdb_export", kExportVersion);
  for (const std::string_view name : kExportColumns) {
    const std::string_view text = event[name].as_string();
    json.member(name, text);  // Empty if missing: nulls give a column no type.
    if (name == event::kIndex) out.identity[0] = base::xxh3(out.text);
    if (name == event::kSource && !text.empty()) out.identity[1] = base::xxh3(text);
    if (name == event::kHost && !text.empty()) out.identity[2] = base::xxh3(text);
  }
  json.member("fields", fields).member("exact", exact).end_object();
  out.text += '\n';
  return out;
}

event::ParsedChunk read_exact_lines(std::string_view lines, const ExactLimits& limits) {
  if (lines.starts_with(base::kByteOrderMark)) lines.remove_prefix(base::kByteOrderMark.size());
  event::ParsedChunk chunk;
  event::Arena arena;
  ExactColumns columns(limits.cells_max);
  const auto refuse = [&chunk](std::string code, std::string message) {
    const std::uint64_t number = chunk.counts.events + chunk.counts.errors++;
    if (chunk.errors.size() < kExactErrorsMax)
      chunk.errors.push_back({number, std::move(code), std::move(message)});
  };
  for (std::size_t end = 0; !lines.empty(); lines.remove_prefix(std::min(end + 1, lines.size()))) {
    end = std::min(lines.find('\n'), lines.size());
    const std::string_view line = lines.substr(0, end);
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    // Each field may have a `line.NAME` beside it.
    const auto read =
        ExactLineReader(line, 2 * limits.fields_max + kExactBuiltInsMax, arena).read();
    if (!read)
      refuse("PARSE_ERROR", read.error().message);
    else if (read->at(event::kRaw).as_string().size() > limits.line_bytes_max)
      refuse("EVENT_TOO_LARGE", "_raw is too long; raise ingest.max_line_bytes");
    else if (columns.add(*read))
      ++chunk.counts.events;
    else
      break;
  }
  chunk.rest = lines;
  chunk.batch = columns.finish();
  return chunk;
}

event::ParsedChunk parse_exact_lines(std::string_view lines, const event::ParserOptions& options) {
  ExactLimits limits{options.longest_line_bytes(), options.fields_max};
  if (options.cells_max > 0) limits.cells_max = options.cells_max;
  event::ParsedChunk chunk = read_exact_lines(lines, limits);
  event::EventBatch& batch = chunk.batch;
  if (options.source)
    batch.set(event::kSource,
              event::Column::constant(Value::string(*options.source), batch.rows()));
  if (const event::ColumnPtr* found = batch.find(event::kAttachedNames)) {
    const event::ColumnPtr names = *found;
    batch.remove(event::kAttachedNames);
    if (options.attached == event::AttachedColumn::kValues)
      batch.set(event::kAttachedValues,
                event::attached_values(event::AttachedFields(*names), batch));
    if (std::ranges::contains(options.projection.fields, event::kLabelNames))
      batch.set(event::kLabelNames, names);
  }
  return chunk;
}

}  // namespace lynxdb::input
