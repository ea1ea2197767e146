// The functions of Go's text/template itself, and those on values of any type.
#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <string>
#include <utility>

#include <compare>
#include "platform/base/percent_encoding.h"
#include "query/logql/templates/format.h"
#include "query/logql/templates/functions.h"

namespace lynxdb::logql::templates {
namespace {

Error incomparable(const Value& a, const Value& b) {
  return render_error(fmt::format("cannot compare {} with {}", type_name(a), type_name(b)));
}

Result<std::partial_ordering> order_of(const Value& a, const Value& b) {
  if (a.index() != b.index()) return incomparable(a, b);
  if (const auto* text = std::get_if<std::string_view>(&a))
    return std::partial_ordering(*text <=> std::get<std::string_view>(b));
  if (const auto* integer = std::get_if<Integer>(&a))
    return std::partial_ordering(integer->value <=> std::get<Integer>(b).value);
  if (const auto* number = std::get_if<double>(&a)) return *number <=> std::get<double>(b);
  return incomparable(a, b);
}

Result<bool> is_equal(const Value& a, const Value& b) {
  if (std::holds_alternative<Nil>(a) || std::holds_alternative<Nil>(b))
    return a.index() == b.index();
  if (std::holds_alternative<bool>(a) && std::holds_alternative<bool>(b))
    return std::get<bool>(a) == std::get<bool>(b);
  return std::is_eq(TRY(order_of(a, b)));
}

// Go derives all four from `<` and `==`, which shows with NaN.
template <bool OrEqual, bool Negated>
Returned ordered(const Call& call) {
  const std::partial_ordering order = TRY(order_of(call.arguments[0], call.arguments[1]));
  return Value{(OrEqual ? std::is_lteq(order) : std::is_lt(order)) != Negated};
}

Returned equals_any(const Call& call) {
  for (const Value& other : call.arguments.subspan(1))
    if (TRY(is_equal(call.arguments[0], other))) return Value{true};
  return Value{false};
}

Returned differs(const Call& call) {
  return Value{!TRY(is_equal(call.arguments[0], call.arguments[1]))};
}

Result<std::size_t> length_of(const Value& value) {
  if (const auto* text = std::get_if<std::string_view>(&value)) return text->size();
  if (const auto* list = std::get_if<const List*>(&value)) return (*list)->items.size();
  if (const auto* map = std::get_if<const Map*>(&value)) return (*map)->members.size();
  return render_error(fmt::format("{} has no elements", type_name(value)));
}

Returned length(const Call& call) {
  return Integer{static_cast<std::int64_t>(TRY(length_of(call.arguments[0])))};
}

Result<std::size_t> position_below(const Value& value, std::size_t limit) {
  const auto* integer = std::get_if<Integer>(&value);
  if (integer == nullptr)
    return render_error(fmt::format("cannot index with {}", type_name(value)));
  if (static_cast<std::size_t>(integer->value) >= limit)
    return render_error(fmt::format("index {} is out of range", integer->value));
  return static_cast<std::size_t>(integer->value);
}

Returned element(const Value& container, const Value& key) {
  if (const auto* map = std::get_if<const Map*>(&container)) {
    if (const auto* name = std::get_if<std::string_view>(&key)) return (*map)->at(*name);
    return render_error(fmt::format("cannot index a map with {}", type_name(key)));
  }
  const std::size_t size = TRY(length_of(container));
  const std::size_t at = TRY(position_below(key, size));
  if (const auto* list = std::get_if<const List*>(&container)) return (*list)->items[at];
  return Integer{static_cast<unsigned char>(std::get<std::string_view>(container)[at]),
                 Integer::Type::kByte};
}

Returned indexed(const Call& call) {
  Value value = call.arguments[0];
  for (const Value& key : call.arguments.subspan(1)) value = TRY(element(value, key));
  return value;
}

Returned sliced(const Call& call) {
  const auto arguments = call.arguments;
  if (arguments.size() > 3 || std::holds_alternative<const Map*>(arguments[0]))
    return render_error("expected a string or a list, a start and an end");
  std::size_t end = TRY(length_of(arguments[0]));
  if (arguments.size() > 2) end = TRY(position_below(arguments[2], end + 1));
  const std::size_t start = arguments.size() > 1 ? TRY(position_below(arguments[1], end + 1)) : 0;
  if (const auto* text = std::get_if<std::string_view>(arguments.data()))
    return text->substr(start, end - start);
  TRY(call.scratch.spend((end - start) * kStepWork));
  const auto items =
      std::span(std::get<const List*>(arguments[0])->items).subspan(start, end - start);
  List& list = call.scratch.new_list();
  list.items.assign(items.begin(), items.end());
  return Value{&list};
}

// A space separates two arguments unless one is a string.
Result<std::string> printed(const Call& call, bool always_separates, std::string_view nil) {
  std::string out;
  bool follows_text = true;
  for (const Value& value : call.arguments) {
    const bool is_nil = std::holds_alternative<Nil>(value);
    const bool is_text =
        std::holds_alternative<std::string_view>(value) || (is_nil && nil == kNoValue);
    if (&value != call.arguments.data() && (always_separates || (!is_text && !follows_text)))
      out += ' ';
    TRY(append_value(is_nil ? Value{nil} : value, call.scratch, out));
    follows_text = is_text;
  }
  return out;
}

Returned print(const Call& call) { return call.keep(TRY(printed(call, false, "<nil>"))); }
Returned print_line(const Call& call) {
  return call.keep(TRY(printed(call, true, "<nil>")) + '\n');
}

Returned print_formatted(const Call& call) {
  return call.keep(TRY(format_values(call.text(0), call.arguments.subspan(1), call.scratch)));
}

Returned url_escaped(const Call& call) {
  std::string text = base::percent_encode(TRY(printed(call, false, kNoValue)), " ");
  for (char& c : text) c = c == ' ' ? '+' : c;
  return call.keep(std::move(text));
}

Returned url_unescaped(const Call& call) {
  if (!base::has_valid_percent_escapes(call.text(0))) return render_error("invalid URL escape");
  return call.keep(base::percent_decode(call.text(0), base::PlusSign::kSpace));
}

Returned html_escaped(const Call& call) {
  constexpr std::string_view kSpecial("\"'&<>\0", 6);
  constexpr std::array<std::string_view, 6> kEscapes = {"&#34;", "&#39;", "&amp;",
                                                        "&lt;",  "&gt;",  "\ufffd"};
  const std::string text = TRY(printed(call, false, kNoValue));
  std::string out;
  for (const char c : text) {
    const std::size_t at = kSpecial.find(c);
    out += at == std::string_view::npos ? std::string_view(&c, 1) : kEscapes[at];
  }
  return call.keep(std::move(out));
}

Returned value_or_default(const Call& call) {
  return call.arguments[call.arguments.size() > 1 && is_true(call.arguments[1]) ? 1 : 0];
}

constexpr auto kBuiltinFunctions = std::to_array<Function>({
    {"and", "aa*"},
    {"or", "aa*"},
    {"not", "a", [](const Call& call) -> Returned { return Value{!is_true(call.arguments[0])}; }},
    {"eq", "aaa*", equals_any},
    {"ne", "aa", differs},
    {"lt", "aa", ordered<false, false>},
    {"le", "aa", ordered<true, false>},
    {"gt", "aa", ordered<true, true>},
    {"ge", "aa", ordered<false, true>},
    {"len", "a", length},
    {"index", "aa*", indexed},
    {"slice", "aa*", sliced},
    {"print", "a*", print},
    {"println", "a*", print_line},
    {"printf", "sa*", print_formatted},
    {"html", "a*", html_escaped},
    {"urlquery", "a*", url_escaped},
    {"urlencode", "s", url_escaped},
    {"urldecode", "s", url_unescaped},
    {"default", "aa*", value_or_default},
    {"fromJson", "s", from_json},
    {"__line__", "", [](const Call& call) -> Returned { return call.input.line; }},
});

}  // namespace

std::span<const Function> builtin_functions() { return kBuiltinFunctions; }

}  // namespace lynxdb::logql::templates
