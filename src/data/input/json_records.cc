#include "data/input/json_records.h"

#include <algorithm>
#include <array>
#include <optional>

#include "data/event/parse/json_reader.h"
#include "data/event/time/timestamp.h"
#include "data/input/json_members.h"
#include "data/input/time_names.h"

namespace lynxdb::input {
namespace {

using event::JsonReader;
using event::JsonString;
using Form = JsonRecords::Form;
using Found = JsonRecords::Found;

constexpr std::array<std::string_view, 3> kWrapperNames = {"Records", "records", "logEvents"};
constexpr std::array<std::string_view, 2> kOtlpNames = {"resourceLogs", "resource_logs"};
constexpr std::array<std::string_view, 14> kGeneralNames = {
    "value", "values", "events", "Events",  "logs", "entries",  "items",
    "data",  "rows",   "result", "results", "hits", "messages", "log"};

// What lists say of themselves, page by page.
constexpr std::array<std::string_view, 20> kPageWords = {
    "next",    "prev",       "count", "total",   "@odata",
    "status",  "kind",       "page",  "limit",   "offset",
    "size",    "has",        "ok",    "success", "took",
    "version", "apiVersion", "meta",  "link",    "response_metadata"};

// What an event says of itself, and no list of events.
constexpr std::array<std::string_view, 7> kEventNames = {"level",   "severity", "lvl",     "msg",
                                                         "message", "event",    "trace_id"};

bool may_name_time(std::string_view name) {
  constexpr std::array<std::string_view, 7> kParts = {"time",    "Time",    "date", "Date",
                                                      "created", "Created", "when"};
  return std::ranges::contains(kTimeNames, name) ||
         std::ranges::any_of(kParts, [&](std::string_view part) {
           return name.find(part) != std::string_view::npos;
         });
}

// Of the object at which the reader stands, which does not move, or of one right in it.
bool has_time(JsonReader reader, bool is_inner = false) {
  reader.take('{');
  reader.skip_spaces();
  while (reader.peek() != '}') {
    JsonReader inner = reader;
    const std::optional<WrittenMember> member = next_member(reader);
    if (!member) return false;
    JsonString name;
    if (!is_inner && member->value.front() == '{' && inner.read_name(name) && has_time(inner, true))
      return true;
    if (may_name_time(member->name.raw) && is_json_time(member->value)) return true;
  }
  return false;
}

class Search {
 public:
  Search(std::string_view text, bool is_no_more)
      : text_(text), end_(text.data() + text.size()), is_no_more_(is_no_more), reader_(text) {}

  JsonRecords run() {
    if (!reader_.take('{')) return {};
    return look_in_object(Form::kEvents);
  }

 private:
  // `form`: of the records that the object around this one promises.
  JsonRecords look_in_object(Form form);
  // In the object behind `name`, at which the reader stands.
  Form promised_by(std::string_view name) const;
  // Of an array of that name, which has elements.
  Form form_of_list(std::string_view name, Form promised) const;
  // Of the array at which the reader stands, whose name may be a list's.
  void look_at_list();
  JsonRecords records_at(std::size_t begin, std::size_t labels);
  // At the end of the text or of the object.
  JsonRecords decide(bool is_whole);

  const std::string_view text_;
  const char* const end_;
  const bool is_no_more_;
  JsonReader reader_;
  std::vector<JsonMember> labels_;
  std::optional<std::size_t> list_;  // Where the first one begins.
  std::size_t labels_before_list_ = 0;
  bool list_has_times_ = false;
  bool is_event_ = false;
  std::size_t others_ = 0;  // Members that no list has.
};

JsonRecords Search::records_at(std::size_t begin, std::size_t labels) {
  labels_.resize(labels);
  return {.found = Found::kYes, .begin = begin, .open_objects = 1, .labels = std::move(labels_)};
}

void Search::look_at_list() {
  JsonReader ahead = reader_;
  ahead.take('[');
  ahead.skip_spaces();
  if (ahead.peek() != '{' || list_) {
    ++others_;
    return;
  }
  list_ = static_cast<std::size_t>(reader_.position() - text_.data()) + 1;
  labels_before_list_ = labels_.size();
  list_has_times_ = has_time(ahead);
}

JsonRecords Search::decide(bool is_whole) {
  if (!is_whole && !is_cut_at(reader_.position(), end_)) return {};
  if (!is_whole && !is_no_more_) return {.found = Found::kMoreCouldTell};
  const bool is_wrapper = list_has_times_ ? !is_event_ : is_whole && others_ == 0;
  return list_ && is_wrapper ? records_at(*list_, labels_before_list_) : JsonRecords();
}

// Enters the object at `reader`, and reads the name of its first member.
bool starts_with_member(JsonReader& reader, std::string_view name) {
  reader.take('{');
  reader.skip_spaces();
  JsonString first;
  return reader.peek() == '"' && reader.read_name(first) && first.raw == name;
}

Form Search::promised_by(std::string_view name) const {
  if (name == "hits") return Form::kHits;
  JsonReader ahead = reader_;
  JsonString first;
  const bool is_answer = name == "data" && starts_with_member(ahead, "resultType") &&
                         ahead.peek() == '"' && ahead.read_string(first) && first.raw == "streams";
  return is_answer ? Form::kStreams : Form::kEvents;
}

Form Search::form_of_list(std::string_view name, Form promised) const {
  if (promised == Form::kHits) return name == "hits" ? Form::kHits : Form::kEvents;
  if (promised == Form::kStreams) return name == "result" ? Form::kStreams : Form::kEvents;
  if (std::ranges::contains(kOtlpNames, name)) return Form::kOtlp;
  if (name != "streams") return Form::kEvents;
  JsonReader ahead = reader_;
  ahead.take('[');
  ahead.skip_spaces();
  return starts_with_member(ahead, "stream") ? Form::kStreams : Form::kEvents;
}

JsonRecords Search::look_in_object(Form promised) {
  reader_.skip_spaces();
  while (!reader_.take('}')) {
    const char* const begin = reader_.position();
    JsonString name;
    if (!reader_.read_name(name)) return decide(false);
    if (reader_.peek() == '{' && promised == Form::kEvents) {
      if (const Form form = promised_by(name.raw); form != Form::kEvents) {
        reader_.take('{');
        return look_in_object(form);
      }
    }
    if (reader_.peek() == '[') {
      JsonReader ahead = reader_;
      ahead.take('[');
      ahead.skip_spaces();
      if (ahead.at_end()) {
        reader_ = ahead;
        return decide(false);
      }
      const auto records = static_cast<std::size_t>(reader_.position() - text_.data()) + 1;
      const Form form = ahead.peek() == '{' ? form_of_list(name.raw, promised) : Form::kEvents;
      if (form != Form::kEvents)
        return {.found = Found::kYes,
                .begin = records,
                .open_objects = promised == Form::kEvents ? 1U : 2U,
                .form = form};
      if (std::ranges::contains(kWrapperNames, name.raw) && ahead.peek() == '{')
        return records_at(records, labels_.size());
      if (std::ranges::contains(kGeneralNames, name.raw))
        look_at_list();
      else
        ++others_;
    }
    reader_.rewind(begin);
    const std::optional<WrittenMember> member = next_member(reader_);
    if (!member) return decide(false);
    const char first = member->value.front();
    if (first != 'n' && !list_)
      labels_.push_back({'"' + std::string(name.raw) + '"', std::string(member->value)});
    if (first == '[') continue;
    is_event_ = is_event_ || std::ranges::contains(kEventNames, name.raw) ||
                (std::ranges::contains(kTimeNames, name.raw) && is_json_time(member->value));
    if (!is_page_word(name.raw)) ++others_;
  }
  return decide(true);
}

}  // namespace

bool is_list_name(std::string_view name) {
  return std::ranges::contains(kWrapperNames, name) || std::ranges::contains(kOtlpNames, name) ||
         std::ranges::contains(kGeneralNames, name);
}

bool is_page_word(std::string_view name) {
  return std::ranges::any_of(kPageWords,
                             [&](std::string_view word) { return name.starts_with(word); });
}

bool is_json_time(std::string_view value) {
  if (value.starts_with('"')) value = value.substr(1, value.size() - 2);
  return event::parse_timestamp(value, {}).has_value();
}

bool has_json_time(std::string_view text) {
  return text.starts_with('{') && has_time(JsonReader(text));
}

bool is_cut_at(const char* position, const char* end) {
  constexpr std::ptrdiff_t kTokenBytes = 6;  // `false`, or an escape.
  return end - position < kTokenBytes;
}

JsonRecords find_records(std::string_view text, bool is_no_more) {
  return Search(text, is_no_more).run();
}

bool is_search_result(std::string_view text) {
  JsonReader reader(text);
  return starts_with_member(reader, "preview") && (reader.peek() == 'f' || reader.peek() == 't');
}

std::vector<std::string_view> member_names(std::string_view object) {
  std::vector<std::string_view> names;
  for_each_member(object, [&](std::string_view name, std::string_view) { names.push_back(name); });
  return names;
}

}  // namespace lynxdb::input
