#include "storage/segment/keys/row_group_keys.h"

#include <algorithm>
#include <bit>
#include <set>
#include <string>

#include "data/event/attached_fields.h"
#include "data/event/line_fields.h"
#include "data/event/stream_marks.h"
#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"
#include "platform/base/hash.h"
#include "platform/base/text.h"
#include "platform/base/text_hash.h"
#include "storage/segment/encoding/prefetch.h"

namespace lynxdb::segment::keys {
namespace {

using event::Column;
using event::Kind;
using event::Type;
using event::ValueView;

// Natural text has up to about 25,000 in a row group.
constexpr std::size_t kGramsMax = 60'000;

bool visit_scalars(ValueView value, const auto& visit) {
  if (value.type() != Type::kList) return value.is_null() || visit(value);
  for (std::size_t i = 0; i < value.list_size(); ++i)
    if (!visit_scalars(value.list_at(i), visit)) return false;
  return true;
}

LYNXDB_INLINE bool visit_rows(const Column& column, const auto& visit) {
  for (std::size_t begin = 0; begin < column.size(); begin += 64) {
    std::uint64_t present = ~column.null_bitmap().word_from(begin);
    if (column.size() - begin < 64) present &= (std::uint64_t{1} << (column.size() - begin)) - 1;
    for (; present != 0; present &= present - 1)
      if (!visit(begin + std::countr_zero(present))) return false;
  }
  return true;
}

// Visits each value and list element at least once, until `visit` returns false. A dictionary may
// have entries of other row groups or of erased rows, which must not be visited.
bool visit_values(const Column& column, const auto& visit) {
  const event::NullBitmap& nulls = column.null_bitmap();
  if (column.kind() == Kind::kString) {
    const std::span<const std::string_view> texts = column.string_values();
    return visit_rows(column, [&](std::size_t row) {
      prefetch_begin(texts, row, 0);
      return visit(ValueView::string(texts[row]));
    });
  }
  if (column.kind() == Kind::kInt)
    return visit_rows(
        column, [&](auto row) { return visit(ValueView::integer(column.int_values()[row])); });
  if (column.kind() == Kind::kDictionary) {
    const std::span<const std::string_view> entries = column.dictionary()->string_values();
    std::vector<std::uint8_t> used(entries.size());
    nulls.for_each_present(column.size(), [is_used = used.data(), codes = column.codes()](
                                              auto row) { is_used[codes[row]] = 1; });
    for (std::size_t i = 0; i < entries.size(); ++i)
      if (used[i] != 0 && !visit(ValueView::string(entries[i]))) return false;
    return true;
  }
  for (std::size_t row = 0; row < column.size(); ++row)
    if (!visit_scalars(column.view(row), visit)) return false;
  return true;
}

// Other types equal too many spellings.
bool can_have_key(ValueView value) {
  return value.type() == Type::kString || value.type() == Type::kInt;
}

// Collects distinct strings and ints. False at another type, or when there are more than `limit`.
__attribute__((flatten)) bool collect_distinct(const Column& column, std::size_t limit,
                                               std::vector<ValueView>& distinct) {
  std::vector<std::uint16_t> slots(std::bit_ceil(4 * limit));
  return visit_values(column, [&](ValueView value) {
    if (!can_have_key(value)) return false;
    const bool is_int = value.type() == Type::kInt;
    std::size_t slot = is_int ? base::mix64(value.as_int()) : base::text_hash(value.as_string());
    for (; slots[slot &= slots.size() - 1] != 0; ++slot) {
      const ValueView known = distinct[slots[slot] - 1];
      if (known.type() == value.type() &&
          (is_int ? known.as_int() == value.as_int()
                  : base::same_text(known.as_string(), value.as_string())))
        return true;
    }
    distinct.push_back(value);
    slots[slot] = static_cast<std::uint16_t>(distinct.size());
    return distinct.size() <= limit;
  });
}

bool begins_with_date(std::string_view text) {
  return text.size() > 10 && text[4] == '-' && text[7] == '-' && base::is_digit(text[0]) &&
         (text[10] == 'T' || text[10] == ' ');
}

bool is_near_time(std::int64_t number, std::int64_t time_ns) {
  constexpr std::int64_t kBillion = 1'000'000'000;
  constexpr std::int64_t kNearSeconds = 200'000;
  while (number >= 10 * kBillion) number /= 1000;
  return number > 0 && std::abs(number - time_ns / kBillion) < kNearSeconds;
}

// Nobody asks for a sentence, a time or a measure by its whole value.
bool looks_like_id(std::string_view field, ValueView value, std::int64_t time_ns) {
  constexpr std::size_t kIdBytesMax = 128;
  constexpr std::int64_t kIdMin = 1'000'000'000;
  if (field.ends_with("id") || field.ends_with("Id") || field.ends_with("ID")) return true;
  const ValueView number = event::to_number(value);
  if (number.type() == Type::kInt)
    return (number.as_int() >= kIdMin || number.as_int() <= -kIdMin) &&
           !is_near_time(number.as_int(), time_ns);
  const std::string_view text = value.as_string();
  return text.size() <= kIdBytesMax && !text.starts_with('/') && !begins_with_date(text) &&
         text.find(number.is_null() ? ' ' : '.') == std::string_view::npos;
}

void append_keys(KeyKind kind, const std::vector<std::uint32_t>& codes, std::vector<Key>& keys) {
  keys.resize(keys.size() + codes.size());
  std::ranges::transform(codes, keys.end() - std::ssize(codes),
                         [kind](std::uint32_t code) { return make_key(kind, code); });
}

}  // namespace

void KeyExtractor::enforce_id_limit() {
  if (codes_.ids.size() + codes_.addresses.size() <= ids_max_) return;
  has_ids_ = false;
  codes_.ids.clear();
  codes_.addresses.clear();
}

void KeyExtractor::add_value(std::uint64_t name, ValueView value) {
  if (value.type() == Type::kInt)
    return values_.add(
        static_cast<std::uint32_t>(number_key(name, static_cast<double>(value.as_int()))));
  const ValueKeys keys = value_keys(name, value.as_string());
  if (kind_of(keys.first) == KeyKind::kValue)
    return values_.add(static_cast<std::uint32_t>(keys.first));
  codes_.ids.add(static_cast<std::uint32_t>(keys.first));
  codes_.ids.add(static_cast<std::uint32_t>(keys.second));
  enforce_id_limit();
}

void KeyExtractor::add_field(const event::Field& field, bool is_searched) {
  constexpr std::size_t kSamples = 16;
  const Column& column = *field.column;
  const std::uint64_t name = field_hash(field.name);
  const auto mark = [&](FieldFact fact) {
    markers_.add(static_cast<std::uint32_t>(field_marker(name, fact)));
  };
  mark(FieldFact::kPresent);

  // Event ids count upwards, so their bounds serve.
  const bool is_exempt = field.name == event::kRaw || field.name == event::kId;
  std::vector<ValueView> distinct;
  const std::size_t labels_max = std::clamp<std::size_t>(column.size() / 16, kSamples, 512);
  if (!is_exempt && collect_distinct(column, labels_max, distinct)) {
    for (const ValueView value : distinct) add_value(name, value);
    if (!column.holds_strings()) mark(FieldFact::kWithoutText);
    if (is_searched || column.holds_strings())
      label_texts_.insert(label_texts_.end(), distinct.begin(), distinct.end());
    return;
  }
  distinct.resize(std::min(distinct.size(), kSamples));
  const auto is_id = [&](ValueView value) { return looks_like_id(field.name, value, time_ns_); };
  const bool has_values = 2 * std::ranges::count_if(distinct, is_id) > std::ssize(distinct) &&
                          visit_values(column, [&](ValueView value) {
                            if (!can_have_key(value) || values_.size() > ids_max_) return false;
                            add_value(name, value);
                            return true;
                          });
  if (!has_values) mark(FieldFact::kWithoutValues);
  const bool has_text =
      column.holds_strings() &&
      (is_searched || !(is_exempt || has_values || begins_with_date(distinct[0].as_string())));
  if (!has_text) mark(FieldFact::kWithoutText);
  if (has_text || is_searched) text_columns_.push_back(&column);
}

void KeyExtractor::for_each_text(const auto& take) {
  const auto take_value = [&](ValueView value) {
    value.type() == Type::kString ? take(value.as_string()) : take(event::text(value));
    enforce_id_limit();
    return true;
  };
  for (const ValueView value : label_texts_) take_value(value);
  const bool has_lines = raw_ != nullptr && raw_->kind() == Kind::kString && !raw_->has_nulls();
  for (const Column* column : text_columns_) {
    if (column->kind() != Kind::kString) {
      visit_values(*column, take_value);
      continue;
    }
    const std::span<const std::string_view> texts = column->string_values();
    column->null_bitmap().for_each_present(texts.size(), [&](std::size_t row) {
      if (column != raw_ && has_lines && base::lies_within(texts[row], raw_->string_values()[row]))
        return;
      prefetch_text(texts, row);
      take(texts[row]);
      enforce_id_limit();
    });
  }
}

void KeyExtractor::add_fields(const event::EventBatch& batch) {
  std::set<std::string> searched{std::string(event::kRaw)};
  if (const event::ColumnPtr* names = batch.find(event::kAttachedNames)) {
    const event::AttachedFields attached(**names);
    searched.insert(attached.names().begin(), attached.names().end());
  }
  if (const event::ColumnPtr* notes = batch.find(event::kLineFields))
    for (const std::string_view list : event::NameLists(notes->get(), batch.rows()).lists)
      for (const std::string& doubt : event::doubts_in(list))
        markers_.add(static_cast<std::uint32_t>(
            field_marker(field_hash(event::field_of_doubt(doubt)), FieldFact::kPresent)));
  raw_ = batch.column(event::kRaw);
  text_columns_.clear();
  label_texts_.clear();
  for (const event::Field& field : batch.fields()) {
    const bool is_searched = searched.contains(field.name);
    if (is_searched || !field.name.starts_with('\x01')) add_field(field, is_searched);
  }
}

std::vector<Key> KeyExtractor::extract(const event::EventBatch& batch, std::size_t ids_max) {
  const std::span<const std::int64_t> times = (*batch.find(event::kTime))->int_values();
  time_ns_ = times.front();
  scanner_.set_times(times.back(), times.front());
  ids_max_ = ids_max;
  has_ids_ = true;
  add_fields(batch);
  for_each_text([&](std::string_view text) { scanner_.add(text); });
  std::vector<std::uint32_t> grams = scanner_.finish();
  if (grams.size() > kGramsMax) {
    grams.clear();
    markers_.add(kWithoutGrams);
    if (has_ids_) for_each_text([&](std::string_view text) { add_word_samples(text, codes_.ids); });
  }
  enforce_id_limit();
  if (!has_ids_) {
    markers_.add(kWithoutIds);
    codes_.ids.clear();
    codes_.addresses.clear();
  }
  if (codes_.clocks.size() > 0) markers_.add(kHasClocks);

  const std::vector<std::uint32_t> ids = codes_.ids.sorted();
  std::vector<Key> keys;
  keys.reserve(markers_.size() + codes_.clocks.size() + grams.size() + ids.size() +
               codes_.addresses.size() + values_.size());
  append_keys(KeyKind::kMarker, markers_.sorted(), keys);
  append_keys(KeyKind::kClock, codes_.clocks.sorted(), keys);
  append_keys(KeyKind::kGram, grams, keys);
  append_keys(KeyKind::kId, ids, keys);
  append_keys(KeyKind::kAddress, codes_.addresses.sorted(), keys);
  append_keys(KeyKind::kValue, values_.sorted(), keys);
  return keys;
}

}  // namespace lynxdb::segment::keys
