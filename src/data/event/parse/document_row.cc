#include "data/event/parse/document_row.h"

#include <utility>
#include <vector>

namespace lynxdb::event {
namespace {

std::string_view first_present(std::span<const std::string_view> labels) {
  for (const std::string_view label : labels) {
    if (label.data() != nullptr) return label;
  }
  return {};
}

std::string_view best_host(std::span<const std::string_view, kHostRanks> hosts) {
  if (!hosts[kResourceHostRank - 1].empty()) return hosts[kResourceHostRank - 1];
  if (!hosts[kNodeRank - 1].empty()) return hosts[kNodeRank - 1];
  return first_present(hosts.first(kExportHostRank));
}

}  // namespace

void DocumentRow::begin() {
  assembler_.begin_row();
  clear();
}

void DocumentRow::begin_inside() {
  assembler_.begin_event_inside();
  clear();
}

void DocumentRow::clear() {
  times_.clear();
  if (has_label_) {
    hosts_.fill({});
    sources_.fill({});
    raw_ = {};
  }
  has_label_ = false;
}

// Labels are strings whatever the document made them.
std::string_view DocumentRow::text_of(ValueView value) {
  if (value.is_null()) return {};
  if (value.type() != Type::kString) return assembler_.arena().copy(text(value));
  return value.as_string().empty() ? std::string_view("") : value.as_string();
}

// What a list is to a name that stands for one value: a list of one is its element. Of a longer one
// a label is the text, so that it is not lost; it is no time and no event's text.
ValueView DocumentRow::as_one_value(const NameRole& role, std::span<const ValueView> elements) {
  if (elements.size() == 1) return elements.front();
  if (elements.empty() || !role.is_label()) return {};
  return ValueView::string(assembler_.arena().copy(text(BatchAssembler::list_of(elements))));
}

void DocumentRow::add_meaning(Slot slot, const NameRole& role, ValueView value) {
  if (role.time.rank != 0) times_.set(role.time, value);
  if (role.host_rank != 0) {
    hosts_[role.host_rank - 1U] = text_of(value);
    if (role.host_rank == kExportHostRank) assembler_.note_export(hosts_[kExportHostRank - 1]);
    attached_hosts_ |= 1U << (role.host_rank - 1U);
    has_label_ = true;
  }
  if (role.special == NameRole::Special::kSource) {
    sources_[assembler_.name(slot) == kSource ? 1 : 0] = text_of(value);
    has_label_ = true;
  } else if (role.special == NameRole::Special::kRaw) {
    raw_ = value.type() == Type::kString ? text_of(value) : std::string_view();
    has_label_ = true;
  }
}

std::string_view DocumentRow::host() const {
  return has_label_ ? best_host(hosts_) : std::string_view();
}

std::string_view DocumentRow::attached_host() const {
  if (attached_hosts_ == 0) return {};
  std::array<std::string_view, kHostRanks> hosts;
  for (unsigned i = 0; i < kHostRanks; ++i)
    if ((attached_hosts_ >> i & 1U) != 0) hosts[i] = hosts_[i];
  return best_host(hosts);
}

std::string_view DocumentRow::source() const { return first_present(sources_); }

RowHead DocumentRow::head(std::string_view raw) const {
  RowHead head;
  head.raw = raw_.data() != nullptr ? raw_ : raw;
  const std::optional<TimeFields::Found> found = time();
  head.time_ns = found ? found->ns : kNoDocumentTime;
  head.is_chosen_time = found && found->is_chosen;
  head.sourcetype = "json";
  head.host = host();
  head.source = source();
  return head;
}

}  // namespace lynxdb::event
