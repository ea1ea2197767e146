#include "data/input/journal_export.h"

#include <algorithm>
#include <cstdint>

#include "data/event/parse/field_edits.h"
#include "data/event/value.h"
#include "data/input/table_record.h"
#include "platform/base/ascii.h"
#include "platform/base/bytes.h"

namespace lynxdb::input {
namespace {

constexpr std::size_t kLengthBytes = 8;
constexpr std::size_t kValueBytesMax = kRecordBytesMax / 2;

bool is_field_name(std::string_view name) {
  constexpr std::size_t kFieldNameBytesMax = 64;
  return !name.empty() && name.size() <= kFieldNameBytesMax &&
         std::ranges::all_of(
             name, [](char c) { return (c >= 'A' && c <= 'Z') || base::is_digit(c) || c == '_'; });
}

}  // namespace

bool JournalExport::begins(std::string_view text) {
  return text.starts_with("__CURSOR=") || text.starts_with("__REALTIME_TIMESTAMP=");
}

std::size_t JournalExport::take_records(std::string_view text, bool is_end, std::string& out) {
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t skipped = std::min(left_out_, text.size() - at);
    left_out_ -= skipped;
    at += skipped;
    if (at == text.size()) break;
    const std::size_t bytes = take_field(text.substr(at), is_end, out);
    if (bytes == kNone) break;
    at += bytes;
  }
  if (is_end && at == text.size()) {
    const std::size_t before = out.size();
    end_entry(out);
    last_entry_bytes_ = out.size() - before;
  }
  taken_bytes_ += at;
  return at;
}

std::size_t JournalExport::take_field(std::string_view text, bool is_end, std::string& out) {
  const std::size_t line_end = text.find('\n');
  if (line_end == kNone && !is_end && text.size() <= kRecordBytesMax) return kNone;
  if (line_end == kNone && is_end) is_cut_ = true;
  const std::string_view line = text.substr(0, line_end);
  const std::size_t bytes = line_end == kNone ? text.size() : line_end + 1;
  if (line.empty()) {
    end_entry(out);
    return bytes;
  }
  const std::size_t equals = line.find('=');
  if (equals != kNone && is_field_name(line.substr(0, equals))) {
    add(line.substr(0, equals), line.substr(equals + 1));
    return bytes;
  }
  if (line_end != kNone && is_field_name(line)) {
    const std::size_t taken = take_long_value(text.substr(bytes), line, is_end);
    if (taken == kNone) return kNone;
    if (taken > 0) return bytes + taken;
  }
  note("not a field of an entry, kept as text");
  out.append(line).append("\n");
  return bytes;
}

// 0: there is no such value.
std::size_t JournalExport::take_long_value(std::string_view text, std::string_view name,
                                           bool is_end) {
  if (text.size() < kLengthBytes) {
    is_cut_ = is_end;
    return is_end ? 0 : kNone;
  }
  const auto length = base::ByteReader(text).fixed<std::uint64_t>();
  text.remove_prefix(kLengthBytes);
  constexpr std::uint64_t kLengthMax = std::uint64_t{1} << 40U;  // Else it is no length.
  if (length > kLengthMax) return 0;
  if (length > kValueBytesMax) {
    leave_out("a value longer than 8 MB is left out");
    if (line_bytes_max_ > 0) add(name, std::string(std::min(line_bytes_max_, kValueBytesMax), ' '));
    left_out_ = static_cast<std::size_t>(length) + 1;
    return kLengthBytes;
  }
  if (text.size() <= length) {
    if (!is_end) return kNone;
    is_cut_ = true;
    add(name, text);  // What a writer that died left.
    return kLengthBytes + text.size();
  }
  if (text[length] != '\n') return 0;
  add(name, text.substr(0, length));
  return kLengthBytes + length + 1;
}

void JournalExport::add(std::string_view name, std::string_view value) {
  if (line_bytes_max_ > 0) {
    constexpr std::size_t kKeptBytesLeast = 4096;
    const bool is_full = json_bytes_ > line_bytes_max_;
    value = value.substr(0, std::max(line_bytes_max_ / (is_full ? 16 : 1), kKeptBytesLeast));
  }
  if (entry_bytes_ + value.size() > kRecordBytesMax)
    return leave_out("what an entry has beyond 16 MB is left out");
  constexpr std::size_t kFieldBytes = 100;  // Beside its value, about.
  std::string& json = fields_.add(name);
  const std::size_t before = json.size();
  event::append_json_string(value, json);
  json_bytes_ += json.size() - before;
  entry_bytes_ += (line_bytes_max_ > 0 ? json.size() - before : value.size()) + kFieldBytes;
}

void JournalExport::leave_out(std::string_view what) {
  note(what);
  if (trouble_.loss.empty()) trouble_.loss = what;
  if (fields_.place_of(event::kTruncatedField) == fields_.size())
    fields_.add(event::kTruncatedField) += "true";
}

void JournalExport::end_entry(std::string& out) {
  if (fields_.size() > 0) fields_.give(out);
  entry_bytes_ = 0;
  json_bytes_ = 0;
}

void JournalExport::note(std::string_view what) {
  if (trouble_.places++ == 0) trouble_.first = what;
}

}  // namespace lynxdb::input
