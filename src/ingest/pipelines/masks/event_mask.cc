#include "ingest/pipelines/masks/event_mask.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "ingest/pipelines/columns.h"
#include "platform/base/text_search.h"

namespace lynxdb::pipelines {
namespace {

using event::Type;

// A shorter secret, such as "1", is too common to be replaced wherever it stands.
constexpr std::size_t kCopyBytesMin = 4;
// Each distinct secret takes another pass over the event.
constexpr std::size_t kCopiedSecretsMax = 1000;

bool is_slice_of(std::string_view part, std::string_view whole) {
  return std::greater_equal<>()(part.data(), whole.data()) &&
         std::less_equal<>()(part.data() + part.size(), whole.data() + whole.size());
}

// `edits` are sorted by where they begin.
bool overlaps_edit(const std::vector<Edit>& edits, std::size_t begin, std::size_t end) {
  for (const Edit& edit : edits) {
    if (edit.begin >= end) break;
    if (edit.end > begin) return true;
  }
  return false;
}

}  // namespace

EventMask::EventMask(const event::EventBatch& batch, std::span<const FieldRole> roles,
                     std::span<const FinderPtr> finders, std::string_view with)
    : batch_(batch), roles_(roles), finders_(finders), with_(with), replacements_(roles.size()) {
  for (const event::Field& field : batch.fields())
    is_built_in_.push_back(is_built_in(field.name) ? 1 : 0);
}

EventMask::Outcome EventMask::mask(std::uint32_t row, bool must_fail) {
  read_items(row);
  const bool is_done = !must_fail && find_secrets() && find_copies(row) && apply_all_edits();
  if (is_done)
    mask_pieces(row);
  else
    mask_everything();
  const bool is_changed = store(row);
  return !is_done ? Outcome::kFailed : is_changed ? Outcome::kMasked : Outcome::kUnchanged;
}

void EventMask::read_items(std::uint32_t row) {
  items_.clear();
  secrets_.clear();
  std::string number;
  const auto add = [&](std::size_t field, event::ValueView value) {
    if (value.type() == Type::kString) return items_.push_back({field, value, value.as_string()});
    // Booleans and times have no text that could match, or be a copy.
    number.clear();
    if (value.type() == Type::kInt || value.type() == Type::kFloat ||
        roles_[field] == FieldRole::kSecret)
      event::append_text(value, number);
    items_.push_back({field, value, number.empty() ? std::string_view() : numbers_.copy(number)});
  };
  for (std::size_t field = 0; field < roles_.size(); ++field) {
    if (roles_[field] == FieldRole::kIgnored) continue;
    const event::ValueView value = batch_.fields()[field].column->view(row);
    if (value.type() == Type::kList)
      for (std::size_t i = 0; i < value.list_size(); ++i) add(field, value.list_at(i));
    else if (!value.is_null())
      add(field, value);
  }
  const auto raw = std::ranges::find_if(items_, [this](const Item& item) {
    return is_built_in_[item.field] != 0 && name_of(item) == event::kRaw;
  });
  raw_ = raw == items_.end() ? nullptr : &*raw;
}

bool EventMask::find_secrets() {
  for (Item& item : items_) {
    if (item.text.empty()) continue;
    if (roles_[item.field] == FieldRole::kSearched &&
        !find_edits(finders_, item.text, with_, item.edits, &secrets_))
      return false;
    if (roles_[item.field] != FieldRole::kSecret) continue;
    item.masked = with_;
    if (item.value.type() != Type::kBool && item.text != with_) secrets_.emplace_back(item.text);
  }
  std::ranges::sort(secrets_);
  secrets_.erase(std::ranges::unique(secrets_).begin(), secrets_.end());
  return secrets_.size() <= kCopiedSecretsMax;
}

bool EventMask::find_copies(std::uint32_t row) {
  Finders copies;
  for (const std::string& secret : secrets_)
    if (secret.size() >= kCopyBytesMin) copies.push_back(make_copy_finder(secret));
  for (const Item& item : items_) {
    const bool is_short = item.text.size() < kCopyBytesMin;
    if (roles_[item.field] != FieldRole::kSecret || item.text.empty() ||
        (!is_short && item.value.type() == Type::kString))
      continue;
    // The text may spell a number differently, and has only the last part of a nested name.
    const std::string_view name = name_of(item).substr(name_of(item).rfind('.') + 1);
    const FinderPtr named = make_field_finder(name.empty() ? name_of(item) : name, item.text);
    copies.push_back(named);
    // In a format without names, such as an access log, any such word may be the secret.
    std::vector<Edit> found;
    if (is_short && raw_ != nullptr && !is_attached(item.field, row) &&
        find_edits({&named, 1}, raw_->text, with_, found) && found.empty())
      copies.push_back(make_copy_finder(item.text));
  }
  if (copies.size() > kCopiedSecretsMax) return false;
  for (Item& item : items_) {
    if (item.masked || item.text.empty()) continue;
    if (is_built_in_[item.field] == 0 &&
        std::ranges::binary_search(secrets_, item.text, std::less<>()))
      item.masked = with_;
    else if (!find_edits(copies, item.text, with_, item.edits))
      return false;
  }
  return true;
}

bool EventMask::apply_all_edits() {
  for (Item& item : items_) {
    if (item.masked || item.edits.empty()) continue;
    item.masked = item.value.type() == Type::kString ? apply_edits(item.text, item.edits)
                                                     : std::string(with_);
    if (!item.masked) return false;
  }
  return true;
}

// The parser may have cut a piece out of a secret: `card=4111 1111 1111 1111` gives card=4111. So a
// field goes if its text has gone from _raw.
void EventMask::mask_pieces(std::uint32_t row) {
  if (raw_ == nullptr || !raw_->masked) return;
  for (Item& item : items_) {
    if (item.masked || item.text.empty() || is_built_in_[item.field] != 0) continue;
    bool is_piece = false;
    if (!raw_->edits.empty() && is_slice_of(item.text, raw_->text)) {
      const auto begin = static_cast<std::size_t>(item.text.data() - raw_->text.data());
      is_piece = overlaps_edit(raw_->edits, begin, begin + item.text.size());
    } else {
      is_piece = raw_->masked->find(item.text) == std::string::npos &&
                 raw_->text.find(item.text) != std::string_view::npos &&
                 !is_attached(item.field, row);
    }
    if (is_piece) item.masked = with_;
  }
}

void EventMask::mask_everything() {
  for (Item& item : items_) {
    const bool is_label = is_built_in_[item.field] != 0 && &item != raw_;
    if (!is_label || roles_[item.field] == FieldRole::kSecret ||
        may_hold_secret(finders_, item.text))
      item.masked = with_;
  }
}

bool EventMask::store(std::uint32_t row) {
  bool is_changed = false;
  for (auto first = items_.begin(); first != items_.end();) {
    const std::size_t field = first->field;
    const auto last = std::find_if(first, items_.end(),
                                   [field](const Item& item) { return item.field != field; });
    const std::span<const Item> items(std::exchange(first, last), last);
    if (std::ranges::none_of(
            items, [](const Item& item) { return item.masked && *item.masked != item.text; }))
      continue;
    is_changed = true;
    Replacements& replacements = replacements_[field];
    replacements.rows.push_back(row);
    if (batch_.fields()[field].column->view(row).type() != Type::kList) {
      replacements.values.append_string(*items.front().masked);
      continue;
    }
    std::vector<event::Value> list;
    for (const Item& item : items)
      list.push_back(item.masked ? event::Value::string(*item.masked) : item.value.to_value());
    replacements.values.append(event::Value::list(std::move(list)));
  }
  return is_changed;
}

bool EventMask::is_attached(std::size_t field, std::uint32_t row) {
  const event::ColumnPtr* const names = batch_.find(event::kAttachedNames);
  if (names == nullptr) return false;
  if (!attached_) attached_.emplace(**names);
  return std::ranges::any_of(attached_->of(row), [&](std::uint32_t name) {
    return attached_->names()[name] == batch_.fields()[field].name;
  });
}

void EventMask::write_to(event::EventBatch& batch) {
  for (std::size_t field = 0; field < replacements_.size(); ++field)
    if (Replacements& replacements = replacements_[field]; !replacements.rows.empty())
      set_rows(batch, batch_.fields()[field].name, replacements.rows, replacements.values.finish());
}

}  // namespace lynxdb::pipelines
