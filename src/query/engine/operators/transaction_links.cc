#include "query/engine/operators/transaction_links.h"

#include <algorithm>
#include <iterator>

#include "platform/base/bytes.h"
#include "query/execution/budget_error.h"

namespace lynxdb::query {
namespace {

// An index entry, and its share of the transaction, apart from the texts.
constexpr std::size_t kLinkEntryBytes = 256;

bool has_key(KeyMask mask, std::size_t i) { return ((mask >> i) & 1U) != 0; }

}  // namespace

bool is_further_back(std::int64_t ns, std::int64_t from_ns, std::optional<std::int64_t> limit_ns) {
  std::int64_t distance = 0;
  return limit_ns && (__builtin_sub_overflow(from_ns, ns, &distance) || distance > *limit_ns);
}

bool is_full_before(const spl2::TransactionCommand& command, const TransactionSummary& summary,
                    std::optional<std::int64_t> ns) {
  if (summary.events >= command.maxevents) return true;
  if (!ns || !summary.first_ns) return false;
  return is_further_back(*ns, *summary.last_ns, command.maxspan_ns) ||
         is_further_back(*ns, *summary.first_ns, command.maxpause_ns);
}

void add_earlier_event(TransactionSummary& summary, std::optional<std::int64_t> ns) {
  if (!summary.last_ns) summary.last_ns = ns;
  if (ns) summary.first_ns = ns;
  ++summary.events;
}

KeyMask key_mask(std::span<const event::ColumnPtr> keys, std::size_t row) {
  KeyMask mask = 0;
  for (std::size_t i = 0; i < keys.size(); ++i)
    if (!keys[i]->is_null(row)) mask |= 1U << i;
  return mask;
}

TransactionLinks::TransactionLinks(const spl2::TransactionCommand& command,
                                   std::set<KeyMask> event_masks, Execution& execution)
    : command_(command),
      event_masks_(std::move(event_masks)),
      execution_(execution),
      memory_(execution.memory) {}

Result<std::int64_t> TransactionLinks::assign(const Event& event) {
  Keys keys{key_mask(event.keys, event.row), std::vector<std::string>(event.keys.size())};
  for (std::size_t i = 0; i < keys.texts.size(); ++i)
    if (has_key(keys.mask, i)) keys.texts[i] = event::text(event.keys[i]->view(event.row));
  while (!open_.empty() && is_full_before(command_, open_.begin()->second.summary, event.ns))
    close(open_.begin());

  auto open = find_admitting(keys, event);
  if (open == open_.end()) {
    open = open_.emplace(next_number_++, Open{std::move(keys)}).first;
    add_to_index(open->first, open->second.keys);
  } else if (Keys& known = open->second.keys; (keys.mask & ~known.mask) != 0) {
    remove_from_index(open->first, known);
    for (std::size_t i = 0; i < keys.texts.size(); ++i)
      if (has_key(keys.mask, i)) known.texts[i] = std::move(keys.texts[i]);
    known.mask |= keys.mask;
    add_to_index(open->first, known);
  }
  const std::int64_t number = open->first;
  add_earlier_event(open->second.summary, event.ns);
  if (event.is_start) close(open);
  if (!memory_.resize(bytes_)) return out_of_memory(execution_.memory, "transaction");
  return number;
}

// An end is the newest event of its transaction, so it closes the one that it would have joined.
TransactionLinks::OpenByNumber::iterator TransactionLinks::find_admitting(const Keys& keys,
                                                                          const Event& event) {
  while (const std::optional<std::int64_t> number = newest_match(keys)) {
    const auto open = open_.find(*number);
    if (!event.is_end && !is_full_before(command_, open->second.summary, event.ns)) return open;
    close(open);
    if (event.is_end) break;
  }
  return open_.end();
}

std::string TransactionLinks::index_key(KeyMask owner, KeyMask shared, const Keys& keys) {
  std::string key;
  base::put_fixed(owner, key);
  base::put_fixed(shared, key);
  for (std::size_t i = 0; i < keys.texts.size(); ++i) {
    if (!has_key(shared, i)) continue;
    base::put_fixed(static_cast<std::uint32_t>(keys.texts[i].size()), key);
    key += keys.texts[i];
  }
  return key;
}

std::optional<std::int64_t> TransactionLinks::newest_match(const Keys& keys) const {
  std::optional<std::int64_t> newest;
  for (const auto& [mask, count] : open_masks_) {
    if ((mask & keys.mask) == 0) continue;
    const std::pair<std::string, std::int64_t> bound(index_key(mask, mask & keys.mask, keys),
                                                     INT64_MAX);
    const auto after = index_.upper_bound(bound);
    if (after != index_.begin() && std::prev(after)->first == bound.first)
      newest = std::max(newest.value_or(0), std::prev(after)->second);
  }
  return newest;
}

void TransactionLinks::add_to_index(std::int64_t number, const Keys& keys) {
  ++open_masks_[keys.mask];
  for (const KeyMask mask : event_masks_) {
    if ((mask & keys.mask) == 0) continue;
    const auto [entry, is_new] =
        index_.emplace(index_key(keys.mask, mask & keys.mask, keys), number);
    if (is_new) bytes_ += kLinkEntryBytes + (2 * entry->first.size());
  }
}

void TransactionLinks::remove_from_index(std::int64_t number, const Keys& keys) {
  if (--open_masks_[keys.mask] == 0) open_masks_.erase(keys.mask);
  for (const KeyMask mask : event_masks_) {
    const std::pair<std::string, std::int64_t> entry(index_key(keys.mask, mask & keys.mask, keys),
                                                     number);
    if (index_.erase(entry) > 0) bytes_ -= kLinkEntryBytes + (2 * entry.first.size());
  }
}

void TransactionLinks::close(OpenByNumber::iterator open) {
  remove_from_index(open->first, open->second.keys);
  open_.erase(open);
}

}  // namespace lynxdb::query
