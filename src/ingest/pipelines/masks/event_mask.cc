#include "ingest/pipelines/masks/event_mask.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "ingest/pipelines/columns.h"
#include "ingest/pipelines/masks/needle_set.h"
#include "ingest/pipelines/masks/value_ends.h"

namespace lynxdb::pipelines {
namespace {

using event::Type;

// A shorter secret, such as "1", is too common to be replaced wherever it stands.
constexpr std::size_t kCopyBytesMin = 4;
// Searching for the copies of many secrets takes memory for each of their bytes.
constexpr std::size_t kSecretsBytesMax = std::size_t{8} << 20U;

bool is_slice_of(std::string_view part, std::string_view whole) {
  return std::greater_equal<>()(part.data(), whole.data()) &&
         std::less_equal<>()(part.data() + part.size(), whole.data() + whole.size());
}

// As CSV and SQL write it between `quote`s.
std::string with_doubled(std::string_view text, char quote) {
  std::string doubled;
  for (const char c : text) doubled.append(c == quote ? 2 : 1, c);
  return doubled;
}

void sort_without_repeats(std::vector<std::string>& texts) {
  std::ranges::sort(texts);
  texts.erase(std::ranges::unique(texts).begin(), texts.end());
}

}  // namespace

EventMask::EventMask(const event::EventBatch& batch, std::span<const FieldRole> roles,
                     std::span<const FinderPtr> finders, std::string_view with,
                     SearchReserve& reserve)
    : batch_(batch),
      roles_(roles),
      finders_(finders),
      with_(with),
      reserve_(reserve),
      replacements_(roles.size()) {
  for (const event::Field& field : batch.fields())
    is_built_in_.push_back(is_built_in(field.name) ? 1 : 0);
}

EventMask::Outcome EventMask::mask(std::uint32_t row, bool must_fail) {
  read_items(row);
  const bool is_done = !must_fail && find_secrets() && find_copies(row) && apply_all_edits();
  if (is_done) {
    mask_pieces(row);
    remove_named_pieces(row);
  } else {
    mask_everything();
  }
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
        !find_edits(finders_, item.text, with_, reserve_, item.edits, &secrets_))
      return false;
    if (roles_[item.field] != FieldRole::kSecret) continue;
    item.masked = with_;
    if (item.value.type() != Type::kBool && item.text != with_) secrets_.emplace_back(item.text);
  }
  std::erase_if(secrets_, is_placeholder);
  sort_without_repeats(secrets_);
  return true;
}

// Numbers, short values and words such as `null` are replaced after their field's name. Adds to
// `copied` the short ones that _raw does not name. Null if there are no such values.
FinderPtr EventMask::short_value_finder(std::uint32_t row, std::vector<std::string>& copied) {
  std::vector<std::string> names;
  std::vector<std::string> values;
  std::vector<std::string> in_raw;
  for (const Item& item : items_) {
    const bool is_short = item.text.size() < kCopyBytesMin;
    if (roles_[item.field] != FieldRole::kSecret || item.text.empty() ||
        (!is_short && item.value.type() == Type::kString && !is_placeholder(item.text)))
      continue;
    // The text may spell a number differently, and has only the last part of a nested name.
    const std::string_view last = name_of(item).substr(name_of(item).rfind('.') + 1);
    const std::string_view name = last.empty() ? name_of(item) : last;
    if (names.empty() || names.back() != name) names.emplace_back(name);
    values.emplace_back(item.text);
    if (is_short && raw_ != nullptr && !is_attached(item.field, row))
      in_raw.emplace_back(item.text);
  }
  if (values.empty()) return nullptr;
  FinderPtr finder = make_known_value_finder(std::move(names), std::move(values));
  std::vector<Edit> edits;
  std::vector<std::string> named;
  if (in_raw.empty() || !find_edits({&finder, 1}, raw_->text, with_, reserve_, edits, &named))
    return finder;
  for (std::string& value : named) value = comparable(value);
  std::ranges::sort(named);
  // In a format without names, such as an access log, any such word may be the secret.
  for (std::string& value : in_raw)
    if (!std::ranges::binary_search(named, comparable(value))) copied.push_back(std::move(value));
  return finder;
}

bool EventMask::find_copies(std::uint32_t row) {
  std::vector<std::string> copied;
  for (const std::string& secret : secrets_) {
    if (secret.size() < kCopyBytesMin) continue;
    copied.push_back(secret);
    for (const char quote : {'"', '\''})
      if (secret.find(quote) != std::string::npos) copied.push_back(with_doubled(secret, quote));
  }
  const FinderPtr named = short_value_finder(row, copied);
  sort_without_repeats(copied);
  std::size_t bytes = 0;
  for (const std::string& secret : copied) bytes += secret.size();
  if (copied.size() > 1 && bytes > kSecretsBytesMax) return false;
  Finders copies = make_copy_finders(std::move(copied));
  if (named != nullptr) copies.push_back(named);
  for (Item& item : items_) {
    if (item.masked || item.text.empty()) continue;
    if (is_built_in_[item.field] == 0 &&
        std::ranges::binary_search(secrets_, item.text, std::less<>()))
      item.masked = with_;
    else if (!find_edits(copies, item.text, with_, reserve_, item.edits))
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
  sort_and_extend(raw_->edits);
  std::vector<Item*> others;
  std::vector<std::string> texts;
  for (Item& item : items_) {
    if (item.masked || item.text.empty() || is_built_in_[item.field] != 0) continue;
    if (!raw_->edits.empty() && is_slice_of(item.text, raw_->text)) {
      const auto begin = static_cast<std::size_t>(item.text.data() - raw_->text.data());
      if (overlaps_edit(raw_->edits, begin, begin + item.text.size())) item.masked = with_;
    } else if (item.text.size() <= raw_->text.size()) {
      others.push_back(&item);
      texts.emplace_back(item.text);
    }
  }
  const std::vector<bool> is_left = which_occur(texts, *raw_->masked);
  if (std::ranges::count(is_left, false) == 0) return;
  const std::vector<bool> was_there = which_occur(texts, raw_->text);
  for (std::size_t i = 0; i < others.size(); ++i)
    if (was_there[i] && !is_left[i] && !is_attached(others[i]->field, row))
      others[i]->masked = with_;
}

// A piece may also be a field's name: the parser reads `Bearer dG9rZW4==` as a pair.
void EventMask::remove_named_pieces(std::uint32_t row) {
  std::string secrets;
  for (const std::string& secret : secrets_)
    if (secret.find('=') != std::string::npos) secrets += secret + '\n';
  if (secrets.empty() || raw_ == nullptr) return;
  std::vector<Item*> firsts;
  std::vector<std::string> names;
  std::vector<std::string> pairs;
  for (Item& item : items_) {
    if (is_built_in_[item.field] != 0 || name_of(item).empty() ||
        (!firsts.empty() && firsts.back()->field == item.field))
      continue;
    firsts.push_back(&item);
    names.emplace_back(name_of(item));
    pairs.push_back(names.back() + '=' + std::string(item.masked ? "" : item.text));
  }
  const std::vector<bool> is_in_secret = which_occur(pairs, secrets);
  const std::vector<bool> is_left = which_occur(names, raw_->masked ? *raw_->masked : raw_->text);
  for (std::size_t i = 0; i < firsts.size(); ++i)
    firsts[i]->is_removed = is_in_secret[i] && !is_left[i] && !is_attached(firsts[i]->field, row);
}

void EventMask::mask_everything() {
  for (Item& item : items_) {
    const bool is_label = is_built_in_[item.field] != 0 && &item != raw_;
    if (!is_label || roles_[item.field] == FieldRole::kSecret ||
        may_hold_secret(finders_, item.text))
      item.masked = with_;
    // Before the padding of Base64, the name may be a token.
    item.is_removed = is_built_in_[item.field] == 0 && item.value.type() == Type::kString &&
                      (item.text.empty() || item.text == "=");
  }
}

bool EventMask::store(std::uint32_t row) {
  bool is_changed = false;
  for (auto first = items_.begin(); first != items_.end();) {
    const std::size_t field = first->field;
    const auto last = std::find_if(first, items_.end(),
                                   [field](const Item& item) { return item.field != field; });
    const std::span<const Item> items(std::exchange(first, last), last);
    if (!items.front().is_removed && std::ranges::none_of(items, [](const Item& item) {
          return item.masked && *item.masked != item.text;
        }))
      continue;
    is_changed = true;
    Replacements& replacements = replacements_[field];
    replacements.rows.push_back(row);
    if (items.front().is_removed) {
      replacements.values.append_null();
      continue;
    }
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
  return attached_->is_attached(batch_.fields()[field].name, row);
}

void EventMask::write_to(event::EventBatch& batch) {
  for (std::size_t field = 0; field < replacements_.size(); ++field)
    if (Replacements& replacements = replacements_[field]; !replacements.rows.empty())
      set_rows(batch, batch_.fields()[field].name, replacements.rows, replacements.values.finish());
}

}  // namespace lynxdb::pipelines
