// JSON text as Go decodes it into values of any type: every number is a float.
#include <cstddef>
#include <string>
#include <string_view>

#include "data/event/column.h"
#include "data/event/parse/json_reader.h"
#include "platform/base/utf8.h"
#include "query/logql/syntax/quantities.h"
#include "query/logql/templates/functions.h"

namespace lynxdb::logql::templates {
namespace {

constexpr std::size_t kJsonDepthMax = 128;

// Reads text that is known to be JSON.
class JsonDecoder {
 public:
  JsonDecoder(std::string_view text, Scratch& scratch) : reader_(text), scratch_(scratch) {}

  Returned value(std::size_t depth) {
    if (depth > kJsonDepthMax) return render_error("the JSON is nested more than 128 deep");
    TRY(scratch_.spend(kStepWork));
    reader_.skip_spaces();
    if (reader_.take('{')) return object(depth);
    if (reader_.take('[')) return array(depth);
    event::JsonString string;
    if (reader_.peek() == '"' && reader_.read_string(string)) return TRY(text_of(string));
    const char* start = reader_.position();
    reader_.skip_value();
    if (*start == 'n') return Value{};
    if (*start == 't' || *start == 'f') return Value{*start == 't'};
    const auto number = read_number({start, reader_.position()});
    return number ? Value{*number} : Value{};
  }

 private:
  Result<std::string_view> text_of(const event::JsonString& string) {
    if (!string.has_escapes) return string.raw;
    return scratch_.keep(std::string(event::unescaped_copy(string.raw, arena_)));
  }

  bool has_element(char close) {
    reader_.skip_spaces();
    return reader_.take(',') || !reader_.take(close);
  }

  Returned object(std::size_t depth) {
    Map& map = scratch_.new_map();
    while (has_element('}')) {
      event::JsonString name;
      reader_.skip_spaces();
      reader_.read_name(name);
      const std::string_view key = TRY(text_of(name));
      map.members.insert_or_assign(key, TRY(value(depth + 1)));
    }
    return Value{&map};
  }

  Returned array(std::size_t depth) {
    List& list = scratch_.new_list();
    while (has_element(']')) list.items.push_back(TRY(value(depth + 1)));
    return Value{&list};
  }

  event::JsonReader reader_;
  event::Arena arena_;
  Scratch& scratch_;
};

}  // namespace

Returned from_json(const Call& call) {
  std::string_view text = call.text(0);
  if (!base::is_utf8(text)) text = TRY(call.scratch.keep(event::with_valid_utf8(text)));
  event::JsonReader checker(text);
  checker.skip_spaces();
  if (!checker.skip_value()) return Value{};
  checker.skip_spaces();
  if (!checker.at_end()) return Value{};
  return JsonDecoder(text, call.scratch).value(0);
}

}  // namespace lynxdb::logql::templates
