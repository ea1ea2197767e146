// JSON objects as fields, named and typed as at ingest.
#include <algorithm>
#include <utility>

#include "data/event/parse/json_containers.h"
#include "data/event/parse/json_reader.h"
#include "data/formats/readers.h"
#include "platform/base/text.h"

namespace lynxdb::formats {
namespace {

class JsonFields {
 public:
  struct Rules {
    std::span<const std::string_view> kept_as_text{};  // Objects that are not taken apart.
    std::string_view line{};                           // A string that loses its line end.
  };

  JsonFields(std::string_view text, Rules rules, Fields& fields)
      : in_(text), rules_(rules), fields_(fields) {}

  bool read() {
    in_.skip_spaces();
    if (!read_object(1)) return false;
    in_.skip_spaces();
    return in_.at_end();
  }

 private:
  static constexpr std::size_t kLevelsMax = 16;  // Deeper objects stay JSON text.

  bool read_object(std::size_t level) {
    return event::read_json_items(in_, '{', '}', [&] {
      event::JsonString name;
      if (!in_.read_name(name)) return false;
      const std::size_t parent_size = path_.size();
      path_ += event::unescaped(name, fields_.arena());
      const bool is_named = path_.size() > parent_size && path_.size() <= Fields::kNameBytesMax;
      if (!(is_named ? read_member(level) : in_.skip_value())) return false;
      path_.resize(parent_size);
      return true;
    });
  }

  bool read_member(std::size_t level) {
    const char first = in_.peek();
    if (first == '{' && level < kLevelsMax && std::ranges::count(rules_.kept_as_text, path_) == 0) {
      path_ += '.';
      return read_object(level + 1);
    }
    if (!fields_.wants(path_)) return in_.skip_value();
    const std::string_view name = fields_.arena().copy(path_);
    const char* const begin = in_.position();
    if (first == '[' && read_list(name)) return true;
    in_.rewind(begin);
    event::ValueView value;
    if (first == '[' || first == '{') {
      if (!in_.skip_value()) return false;
      value = event::ValueView::string({begin, in_.position()});
    } else if (!read_scalar(value)) {
      return false;
    }
    if (first == '"' && name == rules_.line)
      value = event::ValueView::string(base::without_line_end(value.as_string()));
    fields_.add(name, value, true);
    return true;
  }

  bool read_scalar(event::ValueView& value) {
    if (in_.peek() != '"') return in_.read_plain(value);
    event::JsonString string;
    if (!in_.read_string(string)) return false;
    value = event::ValueView::string(event::unescaped(string, fields_.arena()));
    return true;
  }

  // False unless it is an array of scalars.
  bool read_list(std::string_view name) {
    std::vector<event::Value> elements;
    const bool is_read = event::read_json_elements(in_, [&] {
      event::ValueView element;
      if (!read_scalar(element)) return false;
      elements.push_back(element.to_value());
      return true;
    });
    if (is_read) fields_.add_list(name, std::move(elements), true);
    return is_read;
  }

  event::JsonReader in_;
  const Rules rules_;
  Fields& fields_;
  std::string path_;
};

}  // namespace

bool read_json(std::string_view text, Fields& fields) {
  return JsonFields(text, {}, fields).read();
}

bool read_docker(std::string_view text, Fields& fields) {
  return JsonFields(text, {.line = "log"}, fields).read();
}

bool read_cloudtrail(std::string_view text, Fields& fields) {
  // Their keys differ by API call and would make thousands of columns.
  static constexpr std::string_view kOpaque[] = {"requestParameters", "responseElements",
                                                 "additionalEventData"};
  return JsonFields(text, {.kept_as_text = kOpaque}, fields).read();
}

}  // namespace lynxdb::formats
