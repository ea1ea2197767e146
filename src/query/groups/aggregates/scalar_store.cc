#include "query/groups/aggregates/scalar_store.h"

#include "query/execution/event_names.h"

namespace lynxdb::query {

void ScalarStore::set(std::size_t group, ValueView scalar) {
  Cell& cell = cells_[group];
  cell.type = scalar.type() == Type::kList ? Type::kNull : scalar.type();
  if (cell.type != Type::kString) {
    cell.word = scalar.as_int();  // A view keeps bools and the bits of floats there, too.
    cell.fraction_digits = scalar.fraction_digits();
    return;
  }
  if (cell.text == kNoText) {
    cell.text = static_cast<std::uint32_t>(texts_.size());
    texts_.emplace_back();
  }
  std::string& text = texts_[cell.text];
  text_bytes_ -= text.capacity();
  text.assign(scalar.as_string());
  text_bytes_ += text.capacity();
}

ValueView ScalarStore::view(std::size_t group) const {
  const Cell& cell = cells_[group];
  switch (cell.type) {
    case Type::kBool:
      return ValueView::boolean(cell.word != 0);
    case Type::kInt:
      return ValueView::integer(cell.word);
    case Type::kTimestamp:
      return ValueView::timestamp(cell.word);
    case Type::kFloat:
      return ValueView::floating(std::bit_cast<double>(cell.word), cell.fraction_digits);
    case Type::kString:
      return ValueView::string(texts_[cell.text]);
    case Type::kNull:
    case Type::kList:
      break;
  }
  return {};
}

}  // namespace lynxdb::query
