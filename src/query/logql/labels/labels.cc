#include "query/logql/labels/labels.h"

#include <algorithm>
#include <charconv>

#include "data/event/label_fields.h"

namespace lynxdb::logql {
namespace {

// A label is one of these letters, then its name and its value, each as `LENGTH:TEXT`.
constexpr std::string_view kClassLetters = "smp";

void append_counted(std::string_view text, std::string& out) {
  char digits[20];
  out.append(digits, std::to_chars(digits, digits + sizeof digits, text.size()).ptr);
  out += ':';
  out += text;
}

bool take_counted(std::string_view& rest, std::string_view& text) {
  std::size_t size = 0;
  const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), size);
  if (error != std::errc()) return false;
  rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
  if (!rest.starts_with(':') || size >= rest.size()) return false;
  text = rest.substr(1, size);
  rest.remove_prefix(size + 1);
  return true;
}

}  // namespace

const Label* find_label(const Labels& labels, std::string_view name) {
  const auto found = std::ranges::find(labels, name, &Label::name);
  return found == labels.end() ? nullptr : &*found;
}

std::string_view label_value(const Labels& labels, std::string_view name) {
  const Label* const label = find_label(labels, name);
  return label == nullptr ? std::string_view() : label->value;
}

std::string label_name_of(std::string_view field) { return event::spelling_of(field); }

void encode_labels(Labels& labels, std::string& out) {
  std::ranges::sort(labels, {}, &Label::name);
  for (const Label& label : labels) {
    out += kClassLetters[static_cast<std::size_t>(label.kind)];
    append_counted(label.name, out);
    append_counted(label.value, out);
  }
}

std::optional<Labels> decode_labels(std::string_view text) {
  Labels labels;
  while (!text.empty()) {
    const std::size_t kind = kClassLetters.find(text.front());
    text.remove_prefix(1);
    Label label;
    if (kind == std::string_view::npos || !take_counted(text, label.name) ||
        !take_counted(text, label.value) || (!labels.empty() && label.name <= labels.back().name))
      return std::nullopt;
    label.kind = static_cast<LabelClass>(kind);
    labels.push_back(label);
  }
  return labels;
}

}  // namespace lynxdb::logql
