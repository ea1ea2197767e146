#include "data/event/line_fields.h"

#include <algorithm>
#include <utility>

#include "data/event/label_fields.h"
#include "data/event/stream_marks.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

bool any_note(std::string_view notes, const auto& test) {
  while (!notes.empty())
    if (test(base::take_until(notes, ','))) return true;
  return false;
}

}  // namespace

std::string line_note(LineSyntax syntax, LineNote kind, std::string_view label) {
  return std::string{static_cast<char>(syntax), static_cast<char>(kind)}.append(label);
}

bool has_line_note(std::string_view notes, std::string_view note) {
  return any_note(notes, [note](std::string_view each) { return each == note; });
}

std::vector<std::string> doubts_in(std::string_view notes) {
  std::vector<std::string> doubts;
  any_note(notes, [&](std::string_view note) {
    if (note.size() > 1 && note[1] != static_cast<char>(LineNote::kAbsent))
      doubts.emplace_back(note);
    return false;
  });
  return doubts;
}

void append_as_in_line(ValueView value, std::string& out) {
  const std::size_t begin = out.size();
  append_text(value, out);
  if (value.type() == Type::kFloat && out.find('.', begin) == std::string::npos &&
      out.find('e', begin) == std::string::npos)
    out += ".0";
}

std::vector<std::string> doubts_about(std::span<const LineField> fields) {
  std::vector<std::string> doubts;
  for (const LineField& field : fields) {
    doubts.push_back(line_note(field.syntax, LineNote::kDoubt, spelling_of(field.name)));
    if (field.is_path)
      doubts.push_back(line_note(field.syntax, LineNote::kPathDoubt, spelling_of(field.name)));
  }
  return doubts;
}

std::string known_lines_request(std::span<const std::string> doubts) {
  // No UTF-8, so an event that is read straight from ingest cannot have a field of this name.
  std::string request = std::string(kKnownLines) + '\xff';
  for (const std::string& doubt : doubts) request.append(doubt) += ',';
  return request;
}

bool is_known_line(std::string_view notes, std::string_view request) {
  return !any_note(request.substr(request.find('\xff') + 1),
                   [notes](std::string_view doubt) { return has_line_note(notes, doubt); });
}

ColumnPtr known_lines(const ColumnPtr& notes, std::string_view request) {
  const auto is_known = [request](std::string_view list) { return is_known_line(list, request); };
  if (notes->kind() == Kind::kDictionary &&
      std::ranges::all_of(notes->dictionary()->string_values(), is_known))
    return notes;
  NameLists lists(notes.get(), notes->size());
  std::vector<std::uint8_t> is_unknown{1};
  for (const std::string_view list : std::span(lists.lists).subspan(1))
    is_unknown.push_back(is_known(list) ? 0 : 1);
  NullBitmap nulls;
  for (std::size_t row = 0; row < notes->size(); ++row)
    if (is_unknown[lists.list_of_row[row]] != 0) nulls.set(row);
  return Column::dictionary(std::move(lists.list_of_row),
                            Column::strings(std::move(lists.lists), {notes}), std::move(nulls));
}

}  // namespace lynxdb::event
