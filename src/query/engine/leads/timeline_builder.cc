#include "query/engine/leads/timeline_builder.h"

#include <algorithm>
#include <cmath>

#include "data/event/common_fields.h"
#include "data/patterns/exceptions.h"
#include "data/patterns/merge.h"
#include "platform/base/hash.h"
#include "query/engine/leads/vocabulary.h"
#include "query/engine/stages/messages.h"
#include "query/execution/event_names.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/level.h"
#include "query/spl2/ast.h"

namespace lynxdb::query::leads {
namespace {

std::string_view string_at(const ColumnPtr& column, std::size_t row) {
  const ValueView value = column->view(row);
  return value.type() == Type::kString ? value.as_string() : "";
}

// The place of the last column if all are null.
std::size_t first_present(const std::vector<ColumnPtr>& columns, std::size_t row) {
  std::size_t place = 0;
  while (place + 1 < columns.size() && columns[place]->is_null(row)) ++place;
  return place;
}

Severity severity_of_status(ValueView value) {
  const ValueView code = event::to_number(value);
  if (code.type() != Type::kInt || code.as_int() < 400 || code.as_int() > 599)
    return Severity::kNormal;
  return code.as_int() >= 500 ? Severity::kError : Severity::kWarning;
}

// A few events from another day would squeeze all others into the last slots, where their start
// would look like an onset. The pause after them must be longer than the time on either side of it.
std::size_t count_strays(std::span<const Timeline::Event> events) {
  constexpr std::int64_t kPauseMinNs = std::int64_t{3600} * 1'000'000'000;
  std::size_t strays = 0;
  for (std::size_t i = 1; i <= events.size() / 100; ++i)
    if (events[i].time_ns - events[i - 1].time_ns >
        std::max({kPauseMinNs, events.back().time_ns - events[i].time_ns,
                  events[i - 1].time_ns - events[strays].time_ns}))
      strays = i;
  return strays;
}

void order_events(Timeline& timeline) {
  std::vector<std::size_t> sizes(timeline.fields.size());
  for (const Timeline::Term& term : timeline.terms) sizes[term.field] += term.count;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    timeline.fields[i].rows.reserve(sizes[i]);
    timeline.fields[i].terms.reserve(sizes[i]);
  }
  auto& events = timeline.events;
  std::ranges::sort(events, {}, [](const auto& each) {
    return std::tie(each.time_ns, each.message, each.fingerprint);
  });
  timeline.strays = count_strays(events);
  events.erase(events.begin(), events.begin() + static_cast<std::ptrdiff_t>(timeline.strays));
  for (Id row = 0; row < events.size(); ++row) {
    timeline.seconds.push_back(static_cast<double>(events[row].time_ns - events[0].time_ns) / 1e9);
    Timeline::Stream& stream = timeline.streams[events[row].stream];
    stream.rows.push_back(row);
    if (events[row].variant != kNoId) timeline.variants[events[row].variant].rows.push_back(row);
    timeline.sources[stream.source].rows.push_back(row);
    for (const Id term : timeline.terms_of(row)) {
      Timeline::Field& field = timeline.fields[timeline.terms[term].field];
      field.rows.push_back(row);
      field.terms.push_back(term);
    }
  }
  // A little more, because a period does not include its end.
  if (!events.empty()) timeline.length = timeline.seconds.back() * (1 + 1e-12);
}

void index_values(Timeline& timeline) {
  constexpr std::size_t kNumberedLabelsMax = 12;
  std::vector<Id> places(timeline.terms.size(), kNoId);
  for (Timeline::Field& field : timeline.fields) {
    constexpr std::size_t kValuesTried = 200;
    const auto tried = std::span(field.terms).first(std::min(field.terms.size(), kValuesTried));
    const auto is_number = [&](Id term) {
      return !event::to_number(timeline.terms[term].value).is_null();
    };
    field.is_measure =
        field.name == kMessageDuration ||
        ((field.distinct > kNumberedLabelsMax || names_duration(field.name)) &&
         !names_label(field.name) &&
         static_cast<double>(std::ranges::count_if(tried, is_number)) > 0.8 * size_of(tried));
    for (std::size_t i = 0; !field.is_measure && i < field.rows.size(); ++i) {
      const Id term = field.terms[i];
      if (timeline.terms[term].count < kFrequentRowsMin) continue;
      if (places[term] == kNoId) {
        places[term] = static_cast<Id>(field.frequent.size());
        field.frequent.push_back({.term = term});
      }
      field.frequent[places[term]].rows.push_back(field.rows[i]);
    }
  }
}

}  // namespace

struct TimelineBuilder::Input {
  const event::Field* field = nullptr;
  bool is_status = false;
  std::vector<Id> ids{};  // Of the field in each source.
};

TimelineBuilder::TimelineBuilder(const std::vector<std::string>& message_fields, bool skips_ids)
    : skips_ids_(skips_ids) {
  for (const std::string& name : message_fields)
    message_fields_.push_back(timeline_.texts.copy(name));
}

void TimelineBuilder::add(const event::EventBatch& batch) {
  std::vector<ColumnPtr> texts;
  for (const std::string_view name : message_fields_)
    texts.push_back(resolve_field(batch, std::string(name)));
  const ColumnPtr whole =
      texts.size() == 1 ? texts.front() : resolve_field(batch, event::kComputedMessage);
  const ColumnPtr messages = messages_of(whole);
  const ColumnPtr templates = message_templates(whole, /*with_exceptions=*/true);
  const ColumnPtr times = resolve_field(batch, std::string(event::kTime));
  const ColumnPtr levels = resolve_field(batch, std::string(kLevelField));
  const ColumnPtr weights = resolve_field(batch, std::string(kWeightField));
  const ColumnPtr errors = resolve_field(batch, event::kComputedError);
  const ColumnPtr services = resolve_field(batch, event::kComputedService);
  std::vector<Input> inputs = inputs_of(batch);
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    const ValueView time = times->view(row);
    if (time.type() != Type::kTimestamp || time.as_int() < 0) continue;
    const Id source = source_id(string_at(services, row));
    fingerprint_ = static_cast<Id>(base::xxh3(timeline_.sources[source].name));
    const auto first_cell = static_cast<Id>(timeline_.cells.size());
    const ValueView error = errors->view(row);
    const bool is_error = error.type() == Type::kBool && error.as_bool();
    Severity severity = add_cells(inputs, row, source);
    if (string_at(levels, row) == "warn") severity = std::max(severity, Severity::kWarning);
    if (is_error) severity = Severity::kError;
    // A lead names the stored field, unless the message is only a part of it.
    const std::size_t text = first_present(texts, row);
    const bool is_inner = string_at(texts[text], row).size() != string_at(whole, row).size();
    const std::string_view message = string_at(messages, row);
    const std::string_view pattern = string_at(templates, row);
    if (pattern.find("<duration>") != std::string_view::npos)
      if (const auto ms = milliseconds_in(message))
        add_cell(field_id(source, kMessageDuration), ValueView::floating(*ms));
    // The end of a failure often tells its cause.
    const std::string_view kept = severity == Severity::kNormal ? shortened(message) : message;
    timeline_.events.push_back(
        {.time_ns = time.as_int(),
         .message = timeline_.texts.copy(kept),
         .stream = stream_id({source, severity, pattern,
                              is_inner ? event::kComputedMessage : message_fields_[text]}),
         .first_cell = first_cell,
         .cell_count = static_cast<Id>(timeline_.cells.size()) - first_cell,
         .fingerprint = fingerprint_ + static_cast<Id>(severity),
         .weight = std::clamp(static_cast<float>(weights->view(row).as_int()), 1.0F, 1e9F),
         .is_error = is_error});
  }
}

std::vector<TimelineBuilder::Input> TimelineBuilder::inputs_of(
    const event::EventBatch& batch) const {
  std::vector<Input> inputs;
  for (const event::Field& field : batch.fields()) {
    const std::string_view name = field.name;
    const bool is_time = name == "time" || name == "ts" || name.ends_with("timestamp");
    if (!is_time && (!name.starts_with('_') || name == event::kSource) &&
        std::ranges::count(message_fields_, name) == 0 && !(skips_ids_ && names_request(name)) &&
        std::ranges::count(level_fields(), name) == 0)
      inputs.push_back({.field = &field, .is_status = names_status(name)});
  }
  return inputs;
}

Severity TimelineBuilder::add_cells(std::vector<Input>& inputs, std::size_t row, Id source) {
  Severity severity = Severity::kNormal;
  for (Input& input : inputs) {
    if (input.field->column->is_null(row)) continue;
    ValueView value = input.field->column->view(row);
    if (value.type() == Type::kList || value.type() == Type::kTimestamp) continue;
    if (value.type() == Type::kString) {
      if (value.as_string() == timeline_.sources[source].name) continue;
      value = ValueView::string(shortened(value.as_string()));
    }
    if (input.ids.size() <= source) input.ids.resize(source + 1, kNoId);
    if (input.ids[source] == kNoId) input.ids[source] = field_id(source, input.field->name);
    add_cell(input.ids[source], value);
    if (input.is_status) severity = std::max(severity, severity_of_status(value));
  }
  return severity;
}

Id TimelineBuilder::term_id(Id field, ValueView value) {
  const bool is_text = value.type() == Type::kString;
  const auto hash = static_cast<Id>(base::mix64(
      is_text ? base::xxh3(value.as_string()) : static_cast<std::uint64_t>(value.as_int())));
  fingerprint_ += hash;
  auto& terms = timeline_.terms;
  std::vector<Bucket>& table = term_tables_[field];
  if (2 * timeline_.fields[field].distinct >= table.size()) grow(table);
  for (std::size_t at = hash;; ++at) {
    Bucket& bucket = table[at & (table.size() - 1)];
    if (bucket.term == kNoId) {
      bucket = {hash, static_cast<Id>(terms.size())};
      if (is_text) value = ValueView::string(timeline_.texts.copy(value.as_string()));
      terms.push_back({.value = value, .field = field});
      ++timeline_.fields[field].distinct;
      return bucket.term;
    }
    if (bucket.hash != hash) continue;
    const ValueView known = terms[bucket.term].value;
    if (known.type() == value.type() &&
        (is_text ? known.as_string() == value.as_string() : known.as_int() == value.as_int()))
      return bucket.term;
  }
}

void TimelineBuilder::grow(std::vector<Bucket>& table) {
  std::vector<Bucket> larger(std::max<std::size_t>(16, 2 * table.size()));
  const std::size_t mask = larger.size() - 1;
  for (const Bucket& bucket : table) {
    if (bucket.term == kNoId) continue;
    std::size_t at = bucket.hash;
    while (larger[at & mask].term != kNoId) ++at;
    larger[at & mask] = bucket;
  }
  table = std::move(larger);
}

void TimelineBuilder::add_cell(Id field, ValueView value) {
  const Id term = term_id(field, value);
  ++timeline_.terms[term].count;
  timeline_.cells.push_back(term);
}

Id TimelineBuilder::source_id(std::string_view name) {
  constexpr std::size_t kSourcesMax = 1000;  // Further ones share a source without a name.
  if (sources_.size() >= kSourcesMax && !sources_.contains(name)) name = "";
  if (const auto found = sources_.find(name); found != sources_.end()) return found->second;
  name = timeline_.texts.copy(name);
  timeline_.sources.push_back({.name = name});
  return sources_[name] = static_cast<Id>(timeline_.sources.size() - 1);
}

Id TimelineBuilder::field_id(Id source, std::string_view name) {
  if (const auto found = fields_.find({source, name}); found != fields_.end()) return found->second;
  name = timeline_.texts.copy(name);
  term_tables_.emplace_back();
  timeline_.fields.push_back({.source = source, .name = name, .is_machine = names_machine(name)});
  return fields_[{source, name}] = static_cast<Id>(timeline_.fields.size() - 1);
}

std::size_t TimelineBuilder::StreamHash::operator()(const StreamKey& key) const {
  return base::xxh3(std::get<2>(key)) + std::get<0>(key);
}

Id TimelineBuilder::stream_id(StreamKey key) {
  if (const auto found = streams_.find(key); found != streams_.end()) return found->second;
  auto& [source, severity, text, field] = key;
  text = timeline_.texts.copy(text);
  template_bytes_ += patterns::merge_bytes(text);
  return streams_.emplace(key, static_cast<Id>(streams_.size())).first->second;
}

std::size_t TimelineBuilder::memory_bytes() const {
  constexpr std::size_t kEventBytes = 128;
  constexpr std::size_t kCellBytes = 28;
  constexpr std::size_t kTermBytes = 96;
  constexpr std::size_t kGroupBytes = 512;
  return timeline_.texts.memory_bytes() + template_bytes_ + kEventBytes * timeline_.events.size() +
         kCellBytes * timeline_.cells.size() + kTermBytes * timeline_.terms.size() +
         kGroupBytes * (streams_.size() + fields_.size());
}

Result<> TimelineBuilder::merge_streams(const Cancellation& cancellation) {
  std::vector<Id> counts(streams_.size());
  for (const Timeline::Event& each : timeline_.events) ++counts[each.stream];
  patterns::Templates templates;
  for (const auto& [key, id] : streams_)
    templates[std::string(patterns::split_exception(std::get<2>(key)).first)].count += counts[id];
  TRY(patterns::merge(templates, spl2::PatternsCommand().similar,
                      [&] { return cancellation.check(); }));
  std::map<std::tuple<Id, Severity, std::string, std::string_view>, Id> merged;
  std::vector<Id> new_ids(streams_.size());
  for (const auto& [key, id] : streams_) {
    const auto& [source, severity, text, field] = key;
    const auto [head, exception] = patterns::split_exception(text);
    std::string pattern = templates.find(head)->second.pattern;
    if (!exception.empty()) pattern = patterns::with_exception(pattern, exception);
    const auto [found, is_new] =
        merged.try_emplace({source, severity, pattern, field}, static_cast<Id>(merged.size()));
    if (is_new) timeline_.streams.push_back({source, std::move(pattern), field, severity});
    new_ids[id] = found->second;
  }
  std::vector<Id> sizes(merged.size());
  for (Id id = 0; id < counts.size(); ++id) sizes[new_ids[id]] += counts[id];
  std::vector<Id> variants(counts.size(), kNoId);
  for (const auto& [key, id] : streams_) {
    const Id size = sizes[new_ids[id]];
    if (counts[id] < kFrequentRowsMin || counts[id] == size || 4 * counts[id] < size) continue;
    const auto& [source, severity, text, field] = key;
    variants[id] = static_cast<Id>(timeline_.variants.size());
    timeline_.variants.push_back({source, std::string(text), field, severity});
  }
  for (Timeline::Event& each : timeline_.events) {
    each.variant = variants[each.stream];
    each.stream = new_ids[each.stream];
  }
  return {};
}

Result<Timeline> TimelineBuilder::finish(const Cancellation& cancellation) && {
  TRY(merge_streams(cancellation));
  order_events(timeline_);
  index_values(timeline_);
  return std::move(timeline_);
}

}  // namespace lynxdb::query::leads
