// Where the events of a JSON document are that wraps many of them: `Records` of CloudTrail,
// `logEvents` of CloudWatch, `hits.hits` of Elasticsearch, `data.result` of Loki and others.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::input {

// A member of an object, both as JSON.
struct JsonMember {
  std::string name;
  std::string value;
};

struct JsonRecords {
  enum class Found : std::uint8_t { kNo, kYes, kMoreCouldTell };
  // What an element of the array holds.
  enum class Form : std::uint8_t {
    kEvents,    // One.
    kHits,      // One, in its `_source`.
    kStreams,   // The lines of a stream of Loki.
    kOtlp,      // The records of a resource, as OpenTelemetry sends them.
    kRows,      // One, as an array (json_responses.h).
    kWrappers,  // Another wrapper.
    // These have no array: `begin` is behind the object, and `lines` replace it.
    kLines,
    kEmpty,  // Its list is empty, so it may be an event if no wrappers follow.
    kDraft,  // A preview of results that come later.
  };

  Found found = Found::kNo;
  std::size_t begin = 0;         // Behind the `[` of the array that holds them.
  std::size_t open_objects = 0;  // There.
  Form form = Form::kEvents;
  std::vector<JsonMember> labels{};    // What the document says of all of them, before they begin.
  std::vector<std::string> columns{};  // Of kRows, as JSON.
  std::string lines{};
};

// In the object at the start of `text`, which may be cut anywhere. An event that has a list of
// objects is no wrapper: under general names such as `items` the elements must have times, and the
// object around them no time, level or message; or it must hold nothing else. That takes the whole
// object, unless there `is_no_more` text.
JsonRecords find_records(std::string_view text, bool is_no_more);

// Whether the event is the `result` of the object at the start of `text`: Splunk exports each in
// one that says whether it is a preview.
bool is_search_result(std::string_view text);

// Whether wrappers have their records under this name, and whether it describes a page of them.
bool is_list_name(std::string_view name);
bool is_page_word(std::string_view name);

// Whether a JSON value is a time, and whether `text` begins with an object that has one.
bool is_json_time(std::string_view value);
bool has_json_time(std::string_view text);

// The names of the members of a valid object, without their quotes.
std::vector<std::string_view> member_names(std::string_view object);

// Whether a reader that stopped at `position` could go on if there was more text behind `end`.
bool is_cut_at(const char* position, const char* end);

}  // namespace lynxdb::input
