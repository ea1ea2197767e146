#include "query/logql/templates/value.h"

#include <array>
#include <utility>
#include "platform/base/utf8_decoding.h"

namespace lynxdb::logql::templates {

Value Map::at(std::string_view key) const {
  if (const auto found = members.find(key); found != members.end()) return found->second;
  return is_labels ? Value{std::string_view{}} : Value{};
}

std::string_view type_name(const Value& value) {
  constexpr std::array<std::string_view, 3> kIntegers = {"int", "int64", "uint8"};
  constexpr std::array<std::string_view, 8> kOthers = {"<nil>",
                                                       "bool",
                                                       "",
                                                       "float64",
                                                       "string",
                                                       "time.Time",
                                                       "[]interface {}",
                                                       "map[string]interface {}"};
  if (const auto* integer = std::get_if<Integer>(&value))
    return kIntegers[static_cast<std::size_t>(integer->type)];
  const auto* map = std::get_if<const Map*>(&value);
  return map != nullptr && (*map)->is_labels ? "map[string]string" : kOthers[value.index()];
}

bool is_true(const Value& value) {
  if (const auto* flag = std::get_if<bool>(&value)) return *flag;
  if (const auto* text = std::get_if<std::string_view>(&value)) return !text->empty();
  if (const auto* integer = std::get_if<Integer>(&value)) return integer->value != 0;
  if (const auto* number = std::get_if<double>(&value)) return *number != 0;
  if (const auto* list = std::get_if<const List*>(&value)) return !(*list)->items.empty();
  if (const auto* map = std::get_if<const Map*>(&value)) return !(*map)->members.empty();
  return std::holds_alternative<Time>(value);
}

Error render_error(std::string message) {
  return {ErrorCode::kInvalidArgument, std::move(message)};
}

Result<> Scratch::spend(std::size_t work) {
  if (work > work_left_) return render_error("the template does too much work for one line");
  work_left_ -= work;
  return {};
}

Result<> Scratch::check_size(std::size_t bytes) {
  if (bytes > kTextBytesMax) return render_error("the text would be longer than 1 MiB");
  return {};
}

Result<std::string_view> Scratch::keep(std::string text) {
  TRY(check_size(text.size()));
  TRY(spend(text.size()));
  return std::string_view(texts_.emplace_front(std::move(text)));
}

Rune first_rune(std::string_view text) {
  if (static_cast<unsigned char>(text[0]) < 0x80) return {text[0], 1};
  const auto [code, bytes] = base::first_character(text);
  return bytes > 0 ? Rune{code, bytes} : Rune{};
}

std::size_t count_runes(std::string_view text) {
  std::size_t count = 0;
  for (; !text.empty(); ++count) text.remove_prefix(first_rune(text).bytes);
  return count;
}

std::string_view first_runes(std::string_view text, std::size_t count) {
  std::size_t end = 0;
  for (; count > 0 && end < text.size(); --count) end += first_rune(text.substr(end)).bytes;
  return text.substr(0, end);
}

}  // namespace lynxdb::logql::templates
