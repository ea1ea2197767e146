#include "query/groups/keys/key_encoder.h"

#include <algorithm>

#include "platform/base/bytes.h"

namespace lynxdb::query {
namespace {

// False when the value is null.
bool append_key_value(event::ValueView value, std::string& scratch, std::string& out) {
  if (value.type() == event::Type::kList && value.list_size() == 1) value = value.list_at(0);
  if (value.is_null()) {
    out.push_back(0);
    return false;
  }
  out.push_back(1);
  if (value.type() == event::Type::kString) {
    base::put_string(value.as_string(), out);
    return true;
  }
  scratch.clear();
  event::append_text(value, scratch);
  base::put_string(scratch, out);
  return true;
}

}  // namespace

void RowKeys::encode_texts(std::span<const std::string_view> texts) {
  constexpr std::size_t kHeadBytesMax = 6;
  std::size_t bytes = 0;
  for (const std::string_view text : texts) bytes += kHeadBytesMax + text.size();
  if (bytes > bytes_.size()) bytes_.resize(bytes);
  char* at = bytes_.data();
  for (std::size_t row = 0; row < texts.size(); ++row) {
    *at++ = 1;
    std::size_t size = texts[row].size();
    for (; size >= 0x80; size >>= 7U) *at++ = static_cast<char>(size | 0x80U);
    *at++ = static_cast<char>(size);
    at = std::copy_n(texts[row].data(), texts[row].size(), at);
    ends_[row] = static_cast<std::size_t>(at - bytes_.data());
  }
}

void RowKeys::encode(std::span<const event::ColumnPtr> columns, std::size_t rows) {
  ends_.resize(rows);
  has_null_.assign(rows, 0);
  if (columns.size() == 1 && columns[0]->kind() == event::Kind::kString && !columns[0]->has_nulls())
    return encode_texts(columns[0]->string_values());
  if (columns.size() == 1 && columns[0]->kind() == event::Kind::kDictionary &&
      !columns[0]->has_nulls())
    return encode_texts(event::flatten(columns[0])->string_values());
  bytes_.clear();
  std::string scratch;
  for (std::size_t row = 0; row < rows; ++row) {
    for (const event::ColumnPtr& column : columns) {
      if (!append_key_value(column->view(row), scratch, bytes_)) has_null_[row] = 1;
    }
    ends_[row] = bytes_.size();
  }
}

}  // namespace lynxdb::query
