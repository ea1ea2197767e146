#include "storage/store/grouping/row_keys.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "platform/base/hash.h"
#include "storage/segment/encoding/template_tokens.h"

namespace lynxdb::storage {
namespace {

using NameCounts = std::map<std::string_view, std::size_t>;

std::vector<std::string> most_common_first(const NameCounts& counts) {
  std::vector<std::string> names;
  for (const auto& [name, count] : counts) names.emplace_back(name);
  std::ranges::sort(names, [&](const std::string& a, const std::string& b) {
    return std::tie(counts.at(b), a) < std::tie(counts.at(a), b);
  });
  return names;
}

std::uint64_t first_words_hash(std::string_view text) {
  constexpr std::size_t kWords = 4;
  constexpr std::size_t kBytesMax = 160;
  text = text.substr(0, kBytesMax);
  std::uint64_t hash = 0;
  for (std::size_t at = 0, words = 0; at < text.size() && words < kWords; ++at) {
    const std::size_t begin = at;
    std::uint64_t with_word = hash;
    unsigned classes = 0;
    for (; at < text.size() && segment::is_word_char(text[at]); ++at) {
      classes |= segment::char_class(text[at]);
      with_word = with_word * 131 + static_cast<unsigned char>(text[at]);
    }
    if (at - begin < 2 || (classes & segment::kDigitChar) != 0) continue;
    hash = with_word;
    ++words;
  }
  return base::mix64(hash);
}

}  // namespace

event::ValueView RowKeys::Field::value(const RowRef& row) {
  std::optional<const event::Column*>& column = columns_[row.batch];
  if (!column) {
    const event::ColumnPtr* found = batches_[row.batch]->find(name_);
    column = found == nullptr ? nullptr : found->get();
  }
  return *column == nullptr ? event::ValueView() : (*column)->view(row.row);
}

std::uint64_t RowKeys::Field::hash(const RowRef& row) {
  const event::ValueView view = value(row);
  if (view.is_null()) return 0;
  return view.type() == event::Type::kString ? base::xxh3(view.as_string())
                                             : base::xxh3(event::text(view));
}

std::vector<std::string> RowKeys::survey(std::span<const RowRef> sample) {
  constexpr std::size_t kMessageFieldsMax = 8;
  NameCounts labels;
  NameCounts messages;
  for (const RowRef& row : sample) {
    std::string_view message;
    std::size_t longest = 0;
    for (const event::Field& field : batches_[row.batch]->fields()) {
      if (field.name == event::kRaw || field.name.starts_with('\x01')) continue;
      const event::ValueView value = field.column->view(row.row);
      if (value.type() != event::Type::kString) continue;
      const std::string_view text = value.as_string();
      ++labels[field.name];
      if (text.size() <= longest || text.find(' ') == std::string_view::npos) continue;
      longest = text.size();
      message = field.name;
    }
    if (longest > 0) ++messages[message];
  }
  messages_.clear();
  for (const std::string& name : most_common_first(messages)) {
    // A label with spaces is only now and then the longest text of its row.
    if (messages_.size() == kMessageFieldsMax || 4 * messages[name] < labels[name]) continue;
    messages_.push_back(field(name));
    labels.erase(name);
  }
  messages_.push_back(field(event::kRaw));
  return most_common_first(labels);
}

std::uint64_t RowKeys::shape(const RowRef& row) {
  for (std::size_t i = 0; i < messages_.size(); ++i)
    if (const event::ValueView text = messages_[i].value(row); text.type() == event::Type::kString)
      return first_words_hash(text.as_string()) + i;
  return 0;
}

std::uint64_t RowKeys::schema(const RowRef& row) {
  std::vector<std::uint64_t>& hashes = schemas_[row.batch];
  if (!hashes.empty()) return hashes[row.row];
  const event::EventBatch& batch = *batches_[row.batch];
  hashes.resize(batch.rows());
  std::uint64_t of_all = 0;
  for (const event::Field& field : batch.fields()) {
    const event::Column& column = *field.column;
    if (field.name.starts_with('\x01') || column.kind() == event::Kind::kNull) continue;
    const std::uint64_t name = base::xxh3(field.name);
    if (column.kind() == event::Kind::kMixed) {
      for (std::size_t i = 0; i < hashes.size(); ++i) hashes[i] += column.is_null(i) ? 0 : name;
    } else if (column.null_bitmap().any()) {
      column.null_bitmap().for_each_present(hashes.size(), [&](auto i) { hashes[i] += name; });
    } else {
      of_all += name;
    }
  }
  for (std::uint64_t& hash : hashes) hash += of_all;
  return hashes[row.row];
}

}  // namespace lynxdb::storage
