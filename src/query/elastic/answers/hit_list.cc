#include "query/elastic/answers/hit_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/ascii.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::elastic {
namespace {

// Of the nanoseconds within a millisecond, with which the second value of `sort` begins.
constexpr std::size_t kCursorDigits = 6;

bool is_unranked(const SortKey& key) {
  const std::string& name = key.field.name;
  return name == "_doc" || name == "_shard_doc" || name == "_score";
}

// It begins with a colon, so that it is never compared as a number.
std::string tie_expression() {
  return fmt::format(R"(":" . _id . " " . {})", Field::named(event::kIndex)->expression);
}

}  // namespace

Result<HitList> HitList::read(const Json& body, Clauses& clauses, std::uint64_t rows_max) {
  HitList list;
  list.skipped_ = TRY(body.count("from", 0));
  list.size_ = TRY(body.count("size", std::min(list.size_, rows_max)));
  if (const std::uint64_t most = std::min(kHitsMax, rows_max); list.skipped_ + list.size_ > most)
    return invalid(fmt::format("[from] and [size] must not add up to more than {}", most),
                   "sort by time, and get further hits with search_after");
  if (const Json* sort = body.find("sort")) TRY(list.read_sort(*sort, clauses));
  if (const Json* after = body.find("search_after"))
    TRY(list.read_cursor(*after, clauses.now_ns()));
  list.shape_ = TRY(HitShape::read(body, clauses));
  return list;
}

Result<> HitList::read_sort(const Json& sort, const Clauses& clauses) {
  keys_ = TRY(read_sort_keys(sort));
  std::erase_if(keys_, is_unranked);
  for (SortKey& key : keys_)
    if (clauses.is_event_time(key.field)) key.field = *Field::named(event::kTime);
  const bool is_by_time = !keys_.empty() && keys_[0].field.kind == Field::Kind::kTime &&
                          (keys_.size() == 1 || keys_[1].field.name == event::kId);
  if (!is_by_time) return {};
  is_descending_ = keys_[0].is_descending;
  keys_.clear();
  return {};
}

Result<> HitList::read_cursor(const Json& after, std::int64_t now_ns) {
  if (!keys_.empty())
    return invalid("[search_after] needs hits that are sorted by their time alone");
  const std::span<const Json> values = after.items();
  const Error wrong = invalid("[search_after] must be the [sort] of a hit, or a time alone");
  if (values.empty() || values.size() > 2) return wrong;
  cursor_ = {TRY(DateFormat().read(TRY(values[0].text()), now_ns)), std::nullopt};
  if (values.size() == 1) return {};
  const std::string rest = TRY(values[1].text());
  if (rest.find(':') != kCursorDigits ||
      !std::all_of(rest.begin(), rest.begin() + kCursorDigits, base::is_digit))
    return wrong;
  const std::int64_t ns = cursor_->time.from_ns + std::stol(rest.substr(0, kCursorDigits));
  cursor_ = {{ns, ns + 1}, rest.substr(kCursorDigits)};
  return {};
}

// Sorting whole events would read all of them. Their times alone tell where the hits end.
Result<TimeRange> HitList::range_of_hits(Selection selection, Events& events) const {
  TimeRange range = selection.range;
  if (!keys_.empty()) return range;
  if (cursor_) {
    const TimeRange& seen = cursor_->time;
    const auto beyond = [&](std::int64_t older_ns, std::int64_t newer_ns) {
      return range.within(is_descending_ ? TimeRange{0, older_ns} : TimeRange{.from_ns = newer_ns});
    };
    selection.range = beyond(seen.from_ns, seen.to_ns);
    range = cursor_->tie ? beyond(seen.to_ns, seen.from_ns) : selection.range;
  }
  const std::string commands = fmt::format(
      "| fields _time {}| head {} | stats count, {}(_time) AS edge",
      is_descending_ ? "" : "| sort _time ", skipped_ + size_, is_descending_ ? "min" : "max");
  TRY(selection.run(events, commands, [&](const event::EventBatch& batch) -> Result<> {
    const event::ValueView edge = batch.cell("edge", 0);
    if (edge.is_null() || edge.as_int() == TimeRange::kNoEnd) return {};
    range = range.within(is_descending_ ? TimeRange{.from_ns = edge.as_int()}
                                        : TimeRange{0, edge.as_int() + 1});
    return {};
  }));
  return range;
}

std::string HitList::commands() const {
  const std::string tie = own_name("tie");
  std::string text = fmt::format("| eval {} = {}", tie, tie_expression());
  std::string order;
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    const std::string value = own_name(fmt::format("s{}", i));
    const std::string lacks = own_name(fmt::format("m{}", i));
    text += fmt::format(", {0} = {1}, {2} = isnull({0})", value, keys_[i].field.expression, lacks);
    order += fmt::format("{}{}, {}{}, ", keys_[i].has_missing_first ? '-' : '+', lacks,
                         keys_[i].is_descending ? '-' : '+', value);
  }
  if (cursor_ && cursor_->tie)
    text += fmt::format(R"( | where _time != "{}" OR {} {} {})",
                        event::text(event::ValueView::timestamp(cursor_->time.from_ns)), tie,
                        is_descending_ ? '<' : '>', spl2::in_quotes(*cursor_->tie));
  return text + fmt::format(" | sort {0}{1}_time, {1}{2} | head {3} {4}", order,
                            is_descending_ ? '-' : '+', tie, skipped_ + size_, document_commands());
}

void HitList::write_sort(event::JsonWriter& out, const event::EventBatch& batch,
                         std::size_t row) const {
  out.name("sort").begin_array();
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    const event::ValueView value = batch.cell(own_column(fmt::format("s{}", i)), row);
    value.type() == event::Type::kTimestamp ? out.number(value.as_int() / kNsPerMs)
                                            : out.value(value);
  }
  if (keys_.empty()) {
    const std::int64_t ns = batch.cell(event::kTime, row).as_int();
    out.number(ns / kNsPerMs);
    out.string(fmt::format("{:0{}}{}", ns % kNsPerMs, kCursorDigits,
                           event::text(batch.cell(own_column("tie"), row))));
  }
  out.end_array();
}

Result<std::string> HitList::find(Selection selection, Events& events) const {
  if (size_ == 0) return std::string("[]");
  selection.range = TRY(range_of_hits(selection, events));
  std::string text;
  event::JsonWriter out(text);
  out.begin_array();
  std::uint64_t seen = 0;
  FieldNames as_text;
  const auto write_hits = [&](const event::EventBatch& batch) -> Result<> {
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      if (++seen <= skipped_) continue;
      shape_.write(out.begin_object(), batch, row, as_text);
      write_sort(out, batch, row);
      out.end_object();
      if (text.size() > kAnswerBytesMax)
        return invalid(fmt::format("the hits take more than {} MB", kAnswerBytesMax >> 20U),
                       fmt::format("ask for fewer than {}", seen - skipped_));
    }
    return {};
  };
  // Rows for the logs panel are held back, up to a limit, until their columns' types are known.
  std::vector<event::EventBatch> held;
  std::size_t held_bytes = 0;
  const auto write_held = [&]() -> Result<> {
    for (const event::EventBatch& batch : std::exchange(held, {})) TRY(write_hits(batch));
    return {};
  };
  TRY(selection.run(events, commands(), [&](const event::EventBatch& batch) -> Result<> {
    if (!shape_.is_for_logs_panel()) return write_hits(batch);
    add_spelled_fields(batch, as_text);
    held_bytes += held.emplace_back(batch).memory_bytes();
    return held_bytes > kAnswerBytesMax ? write_held() : Result<>();
  }));
  TRY(write_held());
  events.count_hits(seen - std::min<std::uint64_t>(seen, skipped_));
  out.end_array();
  return text;
}

}  // namespace lynxdb::elastic
