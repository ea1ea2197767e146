#include "query/expression/functions/json_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <span>
#include <utility>

#include "data/event/parse/json_containers.h"
#include "data/event/parse/json_escapes.h"
#include "data/event/parse/json_reader.h"
#include "data/event/value.h"
#include "platform/base/ascii.h"

namespace lynxdb::query {
namespace {

constexpr int kDepthMax = 512;

bool skip_json_digits(event::JsonReader& in) {
  if (!base::is_digit(in.peek())) return false;
  while (base::is_digit(in.peek())) in.take(in.peek());
  return true;
}

// JsonReader::read_plain() would also convert the number, which takes longer than checking it.
bool skip_json_number(event::JsonReader& in) {
  in.take('-');
  if (!in.take('0') && !skip_json_digits(in)) return false;
  if (in.take('.') && !skip_json_digits(in)) return false;
  if (!in.take('e') && !in.take('E')) return true;
  if (!in.take('+')) in.take('-');
  return skip_json_digits(in);
}

// JsonReader::skip_value() with the lower depth limit of these functions.
bool skip_json_value(event::JsonReader& in, int depth) {
  if (depth > kDepthMax) return false;
  const auto skip_inner = [&](const auto&...) { return skip_json_value(in, depth + 1); };
  switch (in.peek()) {
    case '{':
      return event::read_json_members(in, skip_inner);
    case '[':
      return event::read_json_elements(in, skip_inner);
    case '"': {
      event::JsonString ignored;
      return in.read_string(ignored);
    }
    case 't':
    case 'f':
    case 'n': {
      event::ValueView ignored;
      return in.read_plain(ignored);
    }
    default:
      return skip_json_number(in);
  }
}

// Moves past a value and returns its text, which is empty if it is not valid.
std::string_view take_json_value(event::JsonReader& in, int depth) {
  const char* const begin = in.position();
  return skip_json_value(in, depth) ? std::string_view(begin, in.position()) : std::string_view();
}

// The one value that `text` holds, without the spaces around it.
std::optional<std::string_view> only_value(std::string_view text) {
  std::string_view value;
  const auto read = [&](event::JsonReader& in) {
    value = take_json_value(in, 0);
    return !value.empty();
  };
  return event::read_whole_json(text, read) ? std::optional(value) : std::nullopt;
}

}  // namespace

std::string_view to_string(JsonType type) {
  constexpr std::string_view kNames[] = {"null",   "bool",  "int",   "float",
                                         "string", "array", "object"};
  return kNames[std::to_underlying(type)];
}

std::optional<JsonType> json_type(std::string_view text) {
  const std::optional<std::string_view> value = only_value(text);
  if (!value) return std::nullopt;
  switch (value->front()) {
    case '{':
      return JsonType::kObject;
    case '[':
      return JsonType::kArray;
    case '"':
      return JsonType::kString;
    case 't':
    case 'f':
      return JsonType::kBool;
    case 'n':
      return JsonType::kNull;
    default:
      break;
  }
  const auto number = event::parse_number(*value);
  return number && number->type() == event::Type::kInt ? JsonType::kInt : JsonType::kFloat;
}

std::optional<std::vector<JsonMember>> json_members(std::string_view text) {
  std::vector<JsonMember> members;
  const auto read = [&](event::JsonReader& in) {
    return event::read_json_members(in, [&](const event::JsonString& name) {
      const std::string_view quoted(name.raw.data() - 1, name.raw.size() + 2);
      members.push_back({quoted, take_json_value(in, 1)});
      return !members.back().value.empty();
    });
  };
  if (!event::read_whole_json(text, read)) return std::nullopt;
  return members;
}

std::optional<std::vector<std::string_view>> json_elements(std::string_view text) {
  std::vector<std::string_view> elements;
  const auto read = [&](event::JsonReader& in) {
    return event::read_json_elements(
        in, [&] { return !elements.emplace_back(take_json_value(in, 1)).empty(); });
  };
  if (!event::read_whole_json(text, read)) return std::nullopt;
  return elements;
}

std::string json_array_text(const std::vector<std::string_view>& elements) {
  return fmt::format("[{}]", fmt::join(elements, ","));
}

std::string json_unquote(std::string_view quoted) {
  std::string out;
  for (std::size_t at = 1; at + 1 < quoted.size();) {
    if (quoted[at] == '\\')
      at += event::append_json_escape(quoted.substr(at), out);
    else
      out += quoted[at++];
  }
  return out;
}

namespace {

using Step = JsonPath::Step;

// The last member of that name: duplicates are legal, and the last one counts.
std::optional<std::size_t> find_member(const std::vector<JsonMember>& members,
                                       std::string_view key) {
  for (std::size_t i = members.size(); i-- > 0;)
    if (json_unquote(members[i].key) == key) return i;
  return std::nullopt;
}

// Where `index` points in an array of `size`; `size` itself for one behind the end.
std::optional<std::size_t> element_index(std::int64_t index, std::size_t size) {
  if (index < 0) index += static_cast<std::int64_t>(size);
  if (index < 0 || static_cast<std::uint64_t>(index) > size) return std::nullopt;
  return static_cast<std::size_t>(index);
}

std::optional<std::string_view> step_into(std::string_view text, const Step& step) {
  if (step.kind == Step::Kind::kKey) {
    const auto members = json_members(text);
    const auto place = members ? find_member(*members, step.key) : std::nullopt;
    return place ? std::optional((*members)[*place].value) : std::nullopt;
  }
  if (step.kind == Step::Kind::kAll) return std::nullopt;
  const auto elements = json_elements(text);
  const auto place = elements ? element_index(step.index, elements->size()) : std::nullopt;
  return place && *place < elements->size() ? std::optional((*elements)[*place]) : std::nullopt;
}

std::string object_text(const std::vector<JsonMember>& members) {
  std::string out = "{";
  for (const JsonMember& member : members) {
    if (out.size() > 1) out += ',';
    out.append(member.key).append(":").append(member.value);
  }
  return out += '}';
}

// `steps` is not empty unless there is a value.
std::string replace_at(std::string_view text, std::span<const Step> steps,
                       std::optional<std::string_view> value) {
  if (steps.empty()) return std::string(*value);
  const Step& step = steps.front();
  const std::span<const Step> rest = steps.subspan(1);
  const bool removes = !value && rest.empty();
  // What the rest of the path is applied to in a member or element that does not exist yet.
  const std::string_view empty =
      !rest.empty() && rest.front().kind == Step::Kind::kKey ? "{}" : "[]";
  std::string piece;

  if (auto members = step.kind == Step::Kind::kKey ? json_members(text) : std::nullopt) {
    const auto place = find_member(*members, step.key);
    std::string key;
    if (place && removes) {
      members->erase(members->begin() + static_cast<std::ptrdiff_t>(*place));
    } else if (place) {
      piece = replace_at((*members)[*place].value, rest, value);
      (*members)[*place].value = piece;
    } else if (value) {
      event::append_json_string(step.key, key);
      piece = replace_at(empty, rest, value);
      members->push_back({key, piece});
    }
    return object_text(*members);
  }

  auto elements = step.kind == Step::Kind::kIndex ? json_elements(text) : std::nullopt;
  if (!elements) return std::string(text);
  const auto place = element_index(step.index, elements->size());
  if (place == elements->size() && value) elements->push_back(empty);
  if (place && *place < elements->size() && removes) {
    elements->erase(elements->begin() + static_cast<std::ptrdiff_t>(*place));
  } else if (place && *place < elements->size()) {
    piece = replace_at((*elements)[*place], rest, value);
    (*elements)[*place] = piece;
  }
  return json_array_text(*elements);
}

}  // namespace

std::optional<std::string_view> json_at(std::string_view text, const JsonPath& path) {
  std::optional<std::string_view> piece = only_value(text);
  for (const Step& step : path.steps()) {
    if (!piece) return std::nullopt;
    piece = step_into(*piece, step);
  }
  return piece;
}

std::optional<std::string> json_replace(std::string_view text, const JsonPath& path,
                                        std::optional<std::string_view> value) {
  const std::optional<std::string_view> whole = only_value(text);
  if (!whole) return std::nullopt;
  if (path.steps().empty() && !value) return std::nullopt;
  return replace_at(*whole, path.steps(), value);
}

std::optional<std::string> json_merge(std::string_view a, std::string_view b) {
  auto merged = json_members(a);
  const auto added = json_members(b);
  if (!merged || !added) return std::nullopt;
  std::map<std::string, std::size_t> places;  // As find_member has them.
  for (std::size_t i = 0; i < merged->size(); ++i) places[json_unquote((*merged)[i].key)] = i;
  for (const JsonMember& member : *added) {
    const auto [place, is_new] = places.try_emplace(json_unquote(member.key), merged->size());
    if (is_new)
      merged->push_back(member);
    else
      (*merged)[place->second].value = member.value;
  }
  return object_text(*merged);
}

}  // namespace lynxdb::query
