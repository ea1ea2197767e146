#include "data/input/json_documents.h"

#include <algorithm>
#include <array>
#include <utility>

#include "data/event/parse/json_reader.h"
#include "data/input/json_members.h"
#include "data/input/json_responses.h"
#include "data/input/loki_streams.h"
#include "data/input/otlp_records.h"
#include "data/input/table_record.h"

namespace lynxdb::input {
namespace {

using event::JsonReader;
using event::JsonString;

using Form = JsonRecords::Form;

constexpr std::size_t kHeldRecordBytesMax = kRecordBytesMax / 2;

// Of the records of one resource or stream, each with what is said of all.
constexpr std::size_t kLabelledBytesMax = 4 * kRecordBytesMax;

// Objects that do not end before all that follows is text: each costs another look at it.
constexpr std::size_t kUnclosedMax = 50;

// Of text that turned out to be no JSON however kindly it is read, before that is tried no more:
// objects within it would have it read again and again.
constexpr std::size_t kUnmendedBytesMax = 4 * kRecordBytesMax;

constexpr std::string_view kBetweenDocuments = " \t\r\n\x1e";

std::string_view value_of(std::string_view object, std::string_view wanted) {
  JsonReader reader(object);
  reader.take('{');
  while (const std::optional<WrittenMember> member = next_member(reader))
    if (member->name.raw == wanted) return member->value;
  return {};
}

bool is_nested(const JsonMember& label) {
  return label.value.starts_with('{') || label.value.starts_with('[');
}

// Returns whether a label became `wrapper.NAME`, because the record has another value of its name.
bool append_with_labels(std::string_view line, const std::vector<JsonMember>& labels,
                        std::string& out) {
  if (labels.empty() || !line.starts_with('{') || !line.ends_with("}\n")) {
    out += line;
    return false;
  }
  std::vector<std::pair<std::string_view, std::string_view>> members;
  for_each_member(line, [&](auto name, auto value) { members.emplace_back(name, value); });
  std::ranges::sort(members);
  out += line.substr(0, line.size() - 2);
  bool is_first = members.empty();
  bool has_renamed = false;
  for (const JsonMember& label : labels) {
    const std::string_view name = std::string_view(label.name).substr(1, label.name.size() - 2);
    const auto own = std::ranges::lower_bound(members, std::pair(name, std::string_view()));
    const bool is_taken = own != members.end() && own->first == name;
    if (is_taken && own->second == label.value) continue;
    if (!std::exchange(is_first, false)) out += ',';
    out.append(is_taken ? "\"wrapper." : "\"").append(name).append("\":").append(label.value);
    has_renamed |= is_taken;
  }
  out += "}\n";
  return has_renamed;
}

// For people: the line of a mistake, or its beginning.
std::string line_at(std::string_view text, std::size_t mistake) {
  constexpr std::size_t kShownBytes = 60;
  const std::size_t before = text.substr(0, mistake).rfind('\n');
  text = text.substr(before == kNone ? 0 : before + 1);
  const std::size_t begin = std::min(text.find_first_not_of(" \t"), text.size());
  return std::string(text.substr(begin, std::min(text.find('\n', begin) - begin, kShownBytes)));
}

// Behind the bracket that closes the one at the start of `text`, whatever else is wrong. With
// `stops_at_next` at the latest behind the brace of another document, which begins a line.
std::size_t balanced_end(std::string_view text, bool stops_at_next = false) {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') {
      for (++at; at < text.size() && text[at] != '"' && text[at] != '\n'; ++at)
        if (text[at] == '\\') ++at;
    } else if (c == '{' || c == '[') {
      if (stops_at_next && c == '{' && at > 0 && text[at - 1] == '\n') return at + 1;
      ++depth;
    } else if ((c == '}' || c == ']') && --depth == 0) {
      return at + 1;
    }
  }
  return kNone;
}

// A space for each line break and the indentation behind it.
std::string in_one_line(std::string_view text) {
  std::string line;
  while (true) {
    const std::size_t end = text.find_first_of("\r\n");
    line += text.substr(0, end);
    if (end == kNone) return line;
    line += ' ';
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n", end), text.size()));
  }
}

}  // namespace

std::size_t JsonDocuments::take_records(std::string_view text, bool is_end, std::string& out) {
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t bytes = take_next(text.substr(at), is_end, out);
    if (bytes == kNone) break;
    at += bytes;
  }
  if (is_end) end_wrapper(out);
  if (is_end && std::exchange(awaits_final_, false) && trouble_.places++ == 0)
    trouble_.first =
        "preview rows were skipped, but no final results follow; export the finished search";
  constexpr std::size_t kArenaBytesMax = std::size_t{1} << 20U;
  if (arena_.memory_bytes() > kArenaBytesMax) arena_ = event::Arena();
  return at;
}

std::size_t JsonDocuments::take_next(std::string_view text, bool is_end, std::string& out) {
  if (place_ == Place::kLine) return take_line(text, is_end, out);
  const std::size_t spaces = std::min(text.find_first_not_of(kBetweenDocuments), text.size());
  if (spaces > 0) return spaces;
  if (place_ == Place::kTop) return take_top(text, is_end, out);
  if (text.front() == ',') return 1;
  if (place_ == Place::kWrapper) return take_member(text, is_end, out);
  if (text.front() != ']') return take_element(text, is_end, out);
  place_ = place_ == Place::kRecords ? Place::kWrapper : Place::kTop;
  return 1;
}

std::size_t JsonDocuments::take_top(std::string_view text, bool is_end, std::string& out) {
  if (open_lists_ > 0 && text.front() == ',') return 1;
  if (open_lists_ > 0 && text.front() == ']') {
    --open_lists_;
    place_ = Place::kWrapper;
    form_ = Form::kWrappers;
    open_objects_ = 1;
    return 1;
  }
  const bool may_wait = !is_end && text.size() <= kRecordBytesMax;
  if (text.front() == '[') {
    const std::size_t next = text.find_first_not_of(kBetweenDocuments, 1);
    if (next == kNone && may_wait) return kNone;
    if (next != kNone && text[next] == '[') {
      constexpr std::size_t kTellingBytes = 512;
      if (text.size() < kTellingBytes && may_wait) return kNone;
      if (has_rows_of_pairs(text.substr(0, kTellingBytes))) {
        place_ = Place::kArray;
        return 1;
      }
    }
    if (next == kNone || (text[next] != '{' && text[next] != ']'))
      return take_line(text, is_end, out);
    place_ = Place::kArray;
    return 1;
  }
  if (text.front() != '{' || unclosed_ == kUnclosedMax) return take_line(text, is_end, out);
  JsonRecords records = find_events(text, !may_wait, columns_);
  if (records.found == JsonRecords::Found::kMoreCouldTell && may_wait) return kNone;
  if (records.found != JsonRecords::Found::kYes) return take_element(text, is_end, out);
  awaits_final_ = records.form == Form::kDraft;
  if (records.form == Form::kWrappers) ++open_lists_;
  out += records.lines;
  if (records.form >= Form::kWrappers) return records.begin;
  columns_ = std::move(records.columns);
  place_ = Place::kRecords;
  open_objects_ = records.open_objects;
  form_ = records.form;
  has_given_records_ = false;
  for (const JsonMember& label : records.labels) add_label(label.name, label.value);
  return records.begin;
}

std::size_t JsonDocuments::take_element(std::string_view text, bool is_end, std::string& out) {
  JsonReader reader(text);
  const bool is_whole = reader.skip_value();
  const auto read = static_cast<std::size_t>(reader.position() - text.data());
  const bool may_wait = !is_end && text.size() <= kRecordBytesMax;
  // At the end of the text only a bracket or a quote ends a value for sure.
  const bool is_cut =
      is_whole ? read == text.size() && std::string_view("}]\"").find(text.back()) == kNone
               : is_cut_at(reader.position(), text.data() + text.size());
  if (is_cut && may_wait) return kNone;
  if (!is_whole) {
    const std::size_t taken = take_nearly_json(text, may_wait, out);
    return taken != 0 ? taken : take_wrong(text, read, is_end, out);
  }
  if (place_ == Place::kRecords) {
    add_record(text.substr(0, read));
    if (records_.size() > kHeldRecordBytesMax) give_records(out);
  } else if (text.front() == '[' && has_rows_of_pairs('[' + std::string(text.substr(0, read)))) {
    append_row(event::compacted(text.substr(0, read), arena_), {}, out);
  } else {
    const std::string_view document = event::compacted(text.substr(0, read), arena_);
    const std::string_view result = place_ == Place::kArray && is_search_result(document)
                                        ? value_of(document, "result")
                                        : std::string_view();
    out += result.starts_with('{') ? result : document;
    out += '\n';
  }
  return read;
}

// An object with NaN, a comma too many or the like becomes a line, which the parser mends. Takes
// nothing of other text.
std::size_t JsonDocuments::take_nearly_json(std::string_view text, bool may_wait,
                                            std::string& out) {
  if (text.front() != '{' || unmended_bytes_ > kUnmendedBytesMax) return 0;
  const std::size_t end = balanced_end(text, true);
  if (end == kNone && may_wait) return kNone;
  const std::string_view object = text.substr(0, end);
  const std::string line = object.ends_with('}') ? in_one_line(object) : std::string();
  const std::string_view strict = repair_.repaired(line);
  if (strict.empty()) {
    unmended_bytes_ += object.size();
    return 0;
  }
  if (place_ == Place::kRecords) {
    add_record(strict);
    if (records_.size() > kHeldRecordBytesMax) give_records(out);
  } else if (place_ == Place::kTop &&
             find_events(strict, true, columns_).found == JsonRecords::Found::kYes) {
    JsonDocuments records;
    records.take(strict, out);
    records.end(out);
  } else {
    out.append(line) += '\n';
  }
  return object.size();
}

// `text` begins with a value that is wrong at `mistake`.
std::size_t JsonDocuments::take_wrong(std::string_view text, std::size_t mistake, bool is_end,
                                      std::string& out) {
  const bool may_wait = !is_end && text.size() <= kRecordBytesMax;
  if (!may_wait && !is_end && is_cut_at(text.data() + mistake, text.data() + text.size())) {
    // A single line is passed on whole, and the parser has its own limit.
    if (place_ == Place::kTop && text.find('\n') == kNone) return take_line(text, is_end, out);
    if (trouble_.loss.empty())
      trouble_.loss = "a JSON document of more than 16 MB is read as text, without its fields";
  }
  std::size_t end = 0;
  if (place_ == Place::kTop) {
    // What follows the line of the mistake may be whole again. An object that never ends is wrong
    // from its first line.
    const bool is_unclosed = is_cut_at(text.data() + mistake, text.data() + text.size());
    end = text.find('\n', is_unclosed ? 0 : mistake);
    if (is_unclosed && !may_wait) ++unclosed_;
  } else if (text.front() == '{' || text.front() == '[') {
    end = balanced_end(text);
  } else {
    end = text.find_first_of(",]\n", 1);
  }
  if (end == kNone && may_wait) return kNone;
  if (trouble_.places++ == 0) trouble_.first = "not JSON, kept as text: " + line_at(text, mistake);
  end = std::min(end, text.size());
  std::string& lines = place_ == Place::kRecords ? records_ : out;
  lines += text.substr(0, end);
  lines += '\n';
  return end;
}

std::size_t JsonDocuments::take_line(std::string_view text, bool is_end, std::string& out) {
  const std::size_t line_end = text.find('\n');
  if (line_end == kNone && !is_end && text.size() <= kRecordBytesMax && place_ != Place::kLine)
    return kNone;
  place_ = line_end == kNone && !is_end ? Place::kLine : Place::kTop;
  const std::size_t end = line_end == kNone ? text.size() : line_end + 1;
  out += text.substr(0, end);
  if (is_end && line_end == kNone) out += '\n';
  return end;
}

std::size_t JsonDocuments::take_member(std::string_view text, bool is_end, std::string& out) {
  if (text.front() == '}') {
    if (--open_objects_ == 0) end_wrapper(out);
    return 1;
  }
  JsonReader reader(text);
  JsonString name;
  const bool has_name = reader.read_name(name);
  const char* const begin = reader.position();
  const bool is_whole = has_name && reader.skip_value();
  const auto read = static_cast<std::size_t>(reader.position() - text.data());
  if (!is_end && text.size() <= kRecordBytesMax &&
      is_cut_at(reader.position(), text.data() + text.size()))
    return kNone;
  if (!is_whole) {
    end_wrapper(out);
    return 0;  // It is no member, and another look will say what it is.
  }
  if (open_objects_ == 1 && form_ == Form::kEvents)
    add_label('"' + std::string(name.raw) + '"', std::string_view(begin, reader.position()));
  return read;
}

void JsonDocuments::add_record(std::string_view element) {
  bool have_labels = true;
  if (form_ == Form::kHits && element.starts_with('{')) {
    add_hit(element);
  } else if (form_ == Form::kRows && element.starts_with('[')) {
    append_row(event::compacted(element, arena_), columns_, records_);
  } else if (form_ == Form::kStreams) {
    have_labels = append_entries(event::compacted(element, arena_), kLabelledBytesMax, records_);
  } else if (form_ == Form::kOtlp) {
    have_labels =
        append_log_records(event::compacted(element, arena_), kLabelledBytesMax, records_);
  } else {
    records_ += event::compacted(element, arena_);
    records_ += '\n';
  }
  if (!have_labels && trouble_.places++ == 0)
    trouble_.first =
        "shared fields are added only to the first records, because there are too many";
}

void JsonDocuments::add_hit(std::string_view element) {
  const std::string_view index = value_of(element, "_index");
  const std::string_view document = value_of(element, "_source");
  const std::string_view text =
      event::compacted(document.starts_with('{') ? document : element, arena_);
  // What the document itself says comes behind it and wins.
  records_ += '{';
  if (index.starts_with('"')) records_.append("\"_source\":").append(index);
  if (index.starts_with('"') && text != "{}") records_ += ',';
  records_ += text.substr(1);
  records_ += '\n';
}

// Both are JSON.
void JsonDocuments::add_label(std::string_view name, std::string_view value) {
  // These describe a response or a delivery, and no event.
  constexpr std::array<std::string_view, 2> kListsOfServices = {R"("subscriptionFilters")",
                                                                R"("searchedLogStreams")"};
  value = event::compacted(value, arena_);
  if (value == "null" || value == "{}" || value == "[]" ||
      (name == R"("fields")" && value.starts_with(R"([{"name":)")) ||
      (value.starts_with('[') && std::ranges::count(kListsOfServices, name) > 0))
    return;
  if (has_given_records_)
    apart_.append(",").append(name).append(":").append(value);
  else
    labels_.push_back({std::string(name), std::string(value)});
}

void JsonDocuments::give_records(std::string& out) {
  // CloudWatch tests its destination with one. Its lines stay, since progress is kept by lines.
  const auto is_control = [](const JsonMember& label) {
    return label.name == R"("messageType")" && label.value == R"("CONTROL_MESSAGE")";
  };
  if (std::ranges::any_of(labels_, is_control))
    std::erase_if(records_, [](char c) { return c != '\n'; });
  // Splunk and Graylog describe their search beside its results.
  const auto is_one_of = [](std::initializer_list<std::string_view> names,
                            const JsonMember& label) {
    return std::ranges::count(names, label.name) > 0;
  };
  if (std::ranges::any_of(labels_, [&](const JsonMember& label) {
        return is_one_of({R"("preview")", R"("init_offset")", R"("used_indices")"}, label);
      }))
    std::erase_if(labels_, [&](const JsonMember& label) {
      return is_nested(label) &&
             is_one_of({R"("fields")", R"("messages")", R"("highlighted")", R"("used_indices")"},
                       label);
    });
  std::size_t label_bytes = 0;
  for (const JsonMember& label : labels_) label_bytes += label.name.size() + label.value.size();
  const auto records = static_cast<std::size_t>(std::ranges::count(records_, '\n'));
  if (label_bytes * records > kLabelledBytesMax) {
    for (const JsonMember& label : labels_)
      if (is_nested(label)) apart_.append(",").append(label.name).append(":").append(label.value);
    std::erase_if(labels_, is_nested);
  }
  keeps_more_ |= std::ranges::any_of(labels_, is_nested);
  std::string_view rest = records_;
  while (!rest.empty()) {
    const std::size_t end = rest.find('\n') + 1;
    keeps_more_ |= append_with_labels(rest.substr(0, end), labels_, out);
    rest.remove_prefix(end);
  }
  records_.clear();
  has_given_records_ = true;
}

void JsonDocuments::end_wrapper(std::string& out) {
  give_records(out);
  labels_.clear();
  if (!apart_.empty()) {
    out.append("{").append(std::exchange(apart_, {}), 1).append("}\n");
    keeps_more_ = true;
    if (trouble_.places++ == 0)
      trouble_.first =
          "members beside a very long list of records became an event of their own, instead of "
          "fields of each record";
  }
  if (place_ != Place::kLine) place_ = Place::kTop;
}

}  // namespace lynxdb::input
