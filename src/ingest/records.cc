#include "ingest/records.h"

#include <fmt/format.h>
#include <xxhash.h>

#include <algorithm>
#include <utility>

#include "event/column.h"
#include "event/parse/json_reader.h"
#include "event/value.h"
#include "ingest/documents.h"

namespace lynxdb::ingest {
namespace {

// Fields that records share are written for each of them.
constexpr std::size_t kBytesPerBodyByte = 4;
constexpr std::size_t kBytesMaxLeast = 16U << 20U;
// Labels are cut to less when they are stored.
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
    fmt::format_to(std::back_inserter(out), "{}", ns);
  else
    event::append_timestamp(ns, out);
  out += "\",";
}

void append_label(std::string_view name, std::string_view value, std::string& out) {
  if (value.empty()) return;
  out.append("\"").append(name).append("\":");
  event::append_json_string(value.substr(0, kLabelBytesMax), out);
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
  for (int back = 0; back < 3 && bytes > 0 && (text[bytes] & 0xc0) == 0x80; ++back) --bytes;
  return text.substr(0, bytes);
}

struct Numbered {
  std::vector<std::size_t> numbers;  // Of the records that became documents.
  RecordsOutcome outcome;
};

void note_refused(RecordsOutcome& outcome, std::size_t number, Reason reason,
                  std::string_view why) {
  ++outcome.refused;
  if (!outcome.first_refused || number < outcome.first_refused->number)
    outcome.first_refused = {.number = number, .reason = reason, .message = std::string(why)};
}

RecordsOutcome outcome_of(const Numbered& sent, const DocumentsOutcome& stored) {
  RecordsOutcome outcome = sent.outcome;
  outcome.refusal = stored.refusal;
  for (std::size_t i = 0; i < stored.documents.size(); ++i) {
    const DocumentOutcome& document = stored.documents[i];
    if (document.state == DocumentOutcome::State::kRefused)
      note_refused(outcome, sent.numbers[i], document.reason, document.message);
    else if (document.state != DocumentOutcome::State::kFailed)
      ++outcome.stored;
  }
  return outcome;
}

}  // namespace

Records::Records(const IngestLimits& limits)
    : line_bytes_max_(limits.line_bytes_max),
      bytes_max_(std::max(kBytesMaxLeast, kBytesPerBodyByte * limits.body_bytes_max)) {}

bool Records::has_room() {
  is_too_large_ = is_too_large_ || text_.size() + entries_.size() * kBytesPerRecord > bytes_max_;
  return !is_too_large_;
}

bool Records::add(const Record& given) {
  if (!has_room()) return false;
  Record record = given;
  std::string_view& message = record.message;
  while (message.ends_with('\n') || message.ends_with('\r')) message.remove_suffix(1);
  const std::size_t begin = text_.size();
  append_record(record, false, text_);
  while (text_.size() - begin > line_bytes_max_ && !message.empty()) {
    // Escapes make the line longer than the message, so what is too much is cut in proportion.
    const std::size_t line_bytes = text_.size() - begin;
    const std::size_t excess = line_bytes - line_bytes_max_;
    const std::size_t cut = std::max(excess * message.size() / line_bytes, message.size() / 1024);
    message = beginning(message, message.size() - std::clamp<std::size_t>(cut, 1, message.size()));
    text_.resize(begin);
    append_record(record, true, text_);
  }
  const std::string_view source = record.id.empty() ? "" : record.source.substr(0, kLabelBytesMax);
  const std::string_view index = record.id.empty() ? "" : record.index.substr(0, kLabelBytesMax);
  entries_.push_back({.begin = begin,
                      .json_bytes = text_.size() - begin,
                      .source_bytes = source.size(),
                      .index_bytes = index.size(),
                      .id_bytes = record.id.size(),
                      .host_bytes = record.fallback_host.size()});
  text_.append(source).append(index).append(record.id).append(record.fallback_host);
  return true;
}

void Records::refuse(std::string why) {
  if (!has_room()) return;
  entries_.push_back({.begin = text_.size(), .json_bytes = why.size(), .is_refused = true});
  text_ += why;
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
    document.source = take(entry.source_bytes);
    document.index = take(entry.index_bytes);
    document.id = take(entry.id_bytes);
    document.fallback_host = take(entry.host_bytes);
  }
  return documents;
}

void store_records(Ingester& ingester, const Records& records, Origin origin, RecordsDone done) {
  if (records.is_too_large())
    return done({.refusal = Refusal{
                     .reason = Reason::kTooLarge,
                     .error = {ErrorCode::kInvalidArgument,
                               "the events are too large once each has the fields that they share",
                               "send smaller batches, or raise ingest.max_body_size"}}});
  Numbered sent;
  std::vector<Document> documents;
  std::size_t number = 0;
  for (Document document : records.documents()) {
    if (!origin.source.empty()) document.source = {};
    if (records.is_refused(number)) {
      note_refused(sent.outcome, number, Reason::kMalformed, document.json);
    } else {
      documents.push_back(document);
      sent.numbers.push_back(number);
    }
    ++number;
  }
  ingester.counters().failed_events += sent.outcome.refused;
  store_documents(ingester,
                  {.documents = documents,
                   .content = records.text(),
                   .origin = std::move(origin),
                   .name_their_index = true},
                  [sent = std::move(sent), done = std::move(done)](const DocumentsOutcome& stored) {
                    done(outcome_of(sent, stored));
                  });
}

std::string batch_id_of(std::string_view sender, std::string_view content) {
  const XXH128_hash_t hash = XXH3_128bits_withSeed(content.data(), content.size(),
                                                   XXH3_64bits(sender.data(), sender.size()));
  return fmt::format("door-{:016x}{:016x}", hash.high64, hash.low64);
}

}  // namespace lynxdb::ingest
