#include "ingest/core/records.h"

#include <fmt/format.h>
#include <xxhash.h>

#include <algorithm>
#include <span>
#include <utility>

#include "data/event/column.h"
#include "data/event/parse/json_reader.h"
#include "data/event/value.h"
#include "data/input/json_members.h"
#include "ingest/core/documents.h"
#include "platform/base/check.h"
#include "platform/base/utf8.h"

namespace lynxdb::ingest {
namespace {

// Fields that records share are written for each of them.
constexpr std::size_t kBytesPerBodyByte = 4;
constexpr std::size_t kBytesMaxLeast = 16U << 20U;
// In Records::text().
constexpr std::size_t kLabelBytesMax = 1024;

bool is_object(std::string_view text) {
  if (!text.starts_with('{')) return false;
  event::JsonReader reader(text);
  return reader.skip_value() && reader.at_end();
}

void append_time(std::int64_t ns, std::string& out) {
  // The parser takes smaller numbers for other units.
  constexpr std::int64_t kSurelyNanoseconds = 1'000'000'000'000'000'000;
  out += "\"time\":\"";
  if (ns >= kSurelyNanoseconds)
    event::append_int(ns, out);
  else
    event::append_timestamp(ns, out);
  out += "\",";
}

void append_label(std::string_view name, std::string_view value, std::string& out) {
  if (value.empty()) return;
  out.append("\"").append(name).append("\":");
  event::append_json_string(value, out);
  out += ',';
}

// Between the members of valid JSON, line breaks are spaces.
void append_in_one_line(std::string_view json, std::string& out) {
  const auto begin = static_cast<std::ptrdiff_t>(out.size());
  out += json;
  if (json.find('\n') != std::string_view::npos)
    std::replace(out.begin() + begin, out.end(), '\n', ' ');
}

// As an envelope (docs/guide/ingest.md).
void append_record(const Record& record, bool is_cut, std::string& out) {
  out += '{';
  if (record.time_ns) append_time(*record.time_ns, out);
  append_label("host", record.host, out);
  append_label("source", record.source, out);
  append_label("sourcetype", record.sourcetype, out);
  append_label("index", record.index, out);
  if (!record.fields.empty() || is_cut) {
    out += "\"fields\":{";
    append_in_one_line(record.fields, out);
    if (is_cut) out += record.fields.empty() ? "\"_truncated\":true" : ",\"_truncated\":true";
    out += "},";
  }
  out += "\"event\":";
  if (is_object(record.message))
    append_in_one_line(record.message, out);
  else
    event::append_json_string(record.message, out);
  out += '}';
}

// The first `bytes` of the text or fewer, without half a character.
std::string_view beginning(std::string_view text, std::size_t bytes) {
  for (int back = 0; back < 3 && bytes > 0 && base::is_continuation(text[bytes]); ++back) --bytes;
  return text.substr(0, bytes);
}

// A value of JSON that is longer than `bytes`, as a string of about that length.
void append_cut_value(std::string_view json, std::size_t bytes, std::string& out) {
  if (!json.starts_with('"')) return event::append_json_string(beginning(json, bytes / 2), out);
  std::size_t end = 1;
  for (std::size_t next = 1; next < bytes;) {
    end = next;
    next += json[next] != '\\' ? 1 : json[next + 1] == 'u' ? 6 : 2;
  }
  out.append(beginning(json, end)) += '"';
}

// The longest values are cut first. Where that is not enough, the last members are left out.
std::string cut_fields(std::string_view fields, std::size_t bytes_max) {
  constexpr std::size_t kValueBytesLeast = 64;
  std::string members(fields);
  for (std::size_t value_bytes = bytes_max; members.size() > bytes_max;
       value_bytes = value_bytes * 3 / 4) {
    const std::string object = '{' + std::exchange(members, {}) + '}';
    const bool is_last = value_bytes < 2 * kValueBytesLeast;
    input::for_each_member(object, [&](std::string_view name, std::string_view value) {
      const std::size_t begin = members.size();
      members.append(members.empty() ? "\"" : ",\"").append(name).append("\":");
      if (value.size() > std::max(value_bytes, kValueBytesLeast))
        append_cut_value(value, std::max(value_bytes, kValueBytesLeast), members);
      else
        members += value;
      if (is_last && members.size() > bytes_max) members.resize(begin);
    });
  }
  return members;
}

void note_refused(RecordsOutcome& outcome, std::size_t number, Reason reason, std::string_view why,
                  std::string_view index = {}) {
  ++outcome.refused;
  outcome.all_refused.push_back({number, reason, std::string(why), std::string(index)});
  if (!outcome.first_refused || number < outcome.first_refused->number)
    outcome.first_refused = outcome.all_refused.back();
}

// `outcome` has the records that were refused before, and `numbers` that of each document.
RecordsOutcome with_documents(RecordsOutcome outcome, std::span<const std::size_t> numbers,
                              const DocumentsOutcome& stored) {
  LYNXDB_CHECK(stored.documents.size() <= numbers.size());
  outcome.refusal = stored.refusal;
  for (std::size_t i = 0; i < stored.documents.size(); ++i) {
    const DocumentOutcome& document = stored.documents[i];
    if (document.state == DocumentOutcome::State::kRefused)
      note_refused(outcome, numbers[i], document.reason, document.message, document.index);
    else if (document.state != DocumentOutcome::State::kFailed)
      ++outcome.stored;
  }
  return outcome;
}

}  // namespace

Records::Records(const IngestLimits& limits, Reserve reserve)
    : line_bytes_max_(limits.line_bytes_max),
      bytes_max_(std::max(kBytesMaxLeast, kBytesPerBodyByte * limits.body_bytes_max)),
      keeps_copies_(limits.keeps_copies),
      reserve_(std::move(reserve)) {}

bool Records::has_room() {
  constexpr std::size_t kReserveStepBytes = 64U << 10U;
  const std::size_t held_bytes = bytes() + entries_.size() * kBytesPerRecord;
  is_too_large_ = is_too_large_ || held_bytes + cut_bytes_ > bytes_max_;
  // Marks are bounded by the text, and must not turn away a request that older releases took.
  const std::size_t all_bytes = held_bytes + marks_.size() + overrides_.size();
  if (!is_too_large_ && reserve_ && all_bytes >= reserved_bytes_ + kReserveStepBytes) {
    is_out_of_budget_ = !reserve_(all_bytes - reserved_bytes_);
    is_too_large_ = is_out_of_budget_;
    reserved_bytes_ = all_bytes;
  }
  return !is_too_large_;
}

Refusal Records::size_refusal() const {
  if (is_out_of_budget_)
    return {.reason = Reason::kBusy,
            .error = {ErrorCode::kOverloaded,
                      "the memory for request bodies has no room for the decoded events",
                      "retry later, or send smaller batches"}};
  const bool are_many = entries_.size() * kBytesPerRecord > text_.size() + cut_bytes_;
  return {
      .reason = Reason::kTooLarge,
      .error = {ErrorCode::kInvalidArgument,
                fmt::format(
                    "{}: the first {} reach the limit of {} MB for decoded events ({} times "
                    "ingest.max_body_size, at least {} MB), where each counts as its "
                    "text and fields plus {} bytes",
                    are_many ? "the request has too many events"
                             : "the events are too large once the shared fields are added to each",
                    entries_.size(), bytes_max_ >> 20U, kBytesPerBodyByte, kBytesMaxLeast >> 20U,
                    kBytesPerRecord),
                "send smaller batches, or raise ingest.max_body_size"}};
}

// text() identifies a retry, also one whose first attempt release 0.11 stored. So it has a long
// record as that release cut it, although none is stored that way. Returns whether it is whole.
bool Records::append_to_text(Record record) {
  bool is_whole = true;
  for (std::string_view* label :
       {&record.host, &record.source, &record.sourcetype, &record.index}) {
    is_whole = is_whole && label->size() <= kLabelBytesMax;
    *label = label->substr(0, kLabelBytesMax);
  }
  std::string_view& message = record.message;
  const std::size_t begin = text_.size();
  const std::size_t whole_bytes = message.size();
  const bool is_cut = message.size() > line_bytes_max_;
  if (is_cut) message = beginning(message, line_bytes_max_);
  if (record.fields.size() <= line_bytes_max_) append_record(record, is_cut, text_);
  // Fields may then have half of the event.
  std::string fields;
  if (record.fields.size() > line_bytes_max_ / 2 &&
      std::max(record.fields.size(), text_.size() - begin) > line_bytes_max_) {
    fields = cut_fields(record.fields, line_bytes_max_ / 2);
    cut_bytes_ += record.fields.size() - fields.size();
    record.fields = fields;
    is_whole = false;
    text_.resize(begin);
    append_record(record, true, text_);
  }
  while (text_.size() - begin > line_bytes_max_ && !message.empty()) {
    // Escapes make the line longer than the message, so what is too much is cut in proportion.
    const std::size_t line_bytes = text_.size() - begin;
    const std::size_t excess = line_bytes - line_bytes_max_;
    const std::size_t cut = std::max(excess * message.size() / line_bytes, message.size() / 1024);
    message = beginning(message, message.size() - std::clamp<std::size_t>(cut, 1, message.size()));
    text_.resize(begin);
    append_record(record, true, text_);
  }
  return is_whole && message.size() == whole_bytes;
}

bool Records::add(const Record& given) {
  if (!has_room()) return false;
  Record record = given;
  if (!keeps_copies_) cut_bytes_ += std::exchange(record.copied_fields, {}).size();
  std::string_view& message = record.message;
  while (message.ends_with('\n') || message.ends_with('\r')) message.remove_suffix(1);
  const std::size_t begin = text_.size();
  const bool is_whole = append_to_text(record);
  const std::string_view source = record.id.empty() ? "" : record.source.substr(0, kLabelBytesMax);
  const std::string_view index = record.id.empty() ? "" : record.index.substr(0, kLabelBytesMax);
  entries_.push_back({.begin = begin,
                      .json_bytes = text_.size() - begin,
                      .source_bytes = source.size(),
                      .index_bytes = index.size(),
                      .id_bytes = record.id.size(),
                      .host_bytes = record.fallback_host.size()});
  text_.append(source).append(index).append(record.id).append(record.fallback_host);
  if (std::max(message.size(), record.fields.size()) > line_bytes_max_) {
    mark_too_long();
    return true;
  }
  if (!is_whole || !record.copied_fields.empty()) {
    std::string fields(record.copied_fields);
    input::append_members(record.fields, fields);
    record.fields = fields;
    entries_.back().other_begin = others_.size();
    append_record(record, false, others_);
    entries_.back().other_bytes = others_.size() - entries_.back().other_begin;
  }
  // Marks have the spacing of a pushed line. An object on several lines is a document.
  if (!record.is_object && record.marks.empty() && message.starts_with('{') &&
      !message.contains('\n'))
    entries_.back().line_bytes = message.size();
  if (!record.marks.empty()) add_marks(record.marks, record.line_marks);
  if (!record.overrides.empty()) {
    if (!overrides_.ends_with(record.overrides)) overrides_ += record.overrides;
    entries_.back().overrides_begin = overrides_.size() - record.overrides.size();
    entries_.back().overrides_bytes = record.overrides.size();
  }
  return true;
}

// Neighbours mostly have the same, and then share them.
void Records::add_marks(std::string_view marks, std::string_view line_marks) {
  const std::size_t end = marks_.size();
  const std::size_t bytes = marks.size() + line_marks.size();
  marks_.append(marks).append(line_marks);
  if (end >= bytes && marks_.compare(end - bytes, bytes, marks_, end) == 0) marks_.resize(end);
  entries_.back().marks_begin = marks_.size() - bytes;
  entries_.back().marks_bytes = bytes;
}

void Records::refuse(std::string why) {
  if (!has_room()) return;
  entries_.push_back({.begin = text_.size(), .json_bytes = why.size(), .is_refused = true});
  text_ += why;
}

void Records::refuse_long() {
  if (!has_room()) return;
  entries_.push_back({.begin = text_.size()});
  mark_too_long();
}

void Records::mark_too_long() {
  Entry& entry = entries_.back();
  entry.is_refused = entry.is_too_long = true;
  entry.other_begin = others_.size();
  others_ += fmt::format(
      "the event's text or fields are longer than {} bytes; raise ingest.max_line_bytes",
      line_bytes_max_);
  entry.other_bytes = others_.size() - entry.other_begin;
}

void Records::credit_to(std::string_view key) {
  if (keys_.empty() || keys_.back().first != key) keys_.emplace_back(key, 0);
  keys_.back().second = entries_.size();
}

std::vector<Document> Records::documents() const {
  std::vector<Document> documents;
  documents.reserve(entries_.size());
  for (const Entry& entry : entries_) {
    std::string_view rest = std::string_view(text_).substr(entry.begin);
    const auto take = [&rest](std::size_t bytes) {
      const std::string_view part = rest.substr(0, bytes);
      rest.remove_prefix(bytes);
      return part;
    };
    Document& document = documents.emplace_back();
    document.json = take(entry.json_bytes);
    if (entry.other_bytes > 0)
      document.json = std::string_view(others_).substr(entry.other_begin, entry.other_bytes);
    // append_record() ends with the message, as a string unless it is an object.
    if (entry.line_bytes > 0 && !document.json.ends_with("\"}"))
      document.line =
          document.json.substr(document.json.size() - 1 - entry.line_bytes, entry.line_bytes);
    document.source = take(entry.source_bytes);
    document.index = take(entry.index_bytes);
    document.id = take(entry.id_bytes);
    document.fallback_host = take(entry.host_bytes);
    document.marks = std::string_view(marks_).substr(entry.marks_begin, entry.marks_bytes);
    document.overrides = {overrides_.data() + entry.overrides_begin, entry.overrides_bytes};
  }
  std::size_t next = 0;
  for (const auto& [key, end] : keys_)
    for (; next < end; ++next) documents[next].key = key;
  return documents;
}

void store_records(Ingester& ingester, const Records& records, Origin origin, RecordsDone done) {
  if (records.is_too_large()) {
    const Refusal refusal = records.size_refusal();
    if (is_for_now(refusal.reason)) ++ingester.counters().refused;
    return done({.refusal = refusal});
  }
  origin.shipped_line = std::max(origin.shipped_line, event::ShippedLine::kLog);
  std::vector<Document> documents = records.documents();
  std::vector<std::size_t> numbers;
  RecordsOutcome outcome;
  bool lacks_documents = false;
  for (std::size_t number = 0; number < documents.size(); ++number) {
    const bool is_long = records.is_too_long(number);
    lacks_documents |= is_long;
    if (records.is_refused(number)) {
      note_refused(outcome, number, is_long ? Reason::kTooLarge : Reason::kMalformed,
                   documents[number].json);
      continue;
    }
    if (!origin.source.empty()) documents[number].source = {};
    documents[numbers.size()] = documents[number];
    numbers.push_back(number);
  }
  documents.resize(numbers.size());
  ingester.counters().failed_events += outcome.refused;
  auto answer = [outcome = std::move(outcome), numbers = std::move(numbers),
                 done = std::move(done)](const DocumentsOutcome& stored) mutable {
    done(with_documents(std::move(outcome), numbers, stored));
  };
  store_documents(ingester,
                  {.documents = documents,
                   .content = records.text(),
                   .origin = std::move(origin),
                   .name_their_index = true,
                   .lacks_documents = lacks_documents},
                  std::move(answer));
}

std::string batch_id_of(std::string_view sender, std::string_view content) {
  const XXH128_hash_t hash = XXH3_128bits_withSeed(content.data(), content.size(),
                                                   XXH3_64bits(sender.data(), sender.size()));
  return fmt::format("door-{:016x}{:016x}", hash.high64, hash.low64);
}

}  // namespace lynxdb::ingest
