#include "query/logql/stored/event_labels.h"

#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

#include "data/event/common_fields.h"
#include "data/event/json_spacing.h"
#include "data/event/label_fields.h"
#include "data/event/stream_marks.h"
#include "platform/base/ascii.h"
#include "platform/base/hash.h"
#include "query/expression/nodes/level.h"
#include "query/logql/stored/label_sources.h"
#include "query/logql/stored/shape.h"
#include "query/logql/syntax/regex.h"

namespace lynxdb::logql {
namespace {

// Besides labels and metadata.
constexpr std::array<std::string_view, 3> kIdentityFields = {event::kRaw, event::kIndex, "tenant"};

struct SelectorTerm {
  Matcher matcher;
  query::BoundedRegexPtr regex{};
};

struct LabelQuery {
  bool wants(std::string_view label) const {
    return !options.wanted || options.wanted->contains(label);
  }
  bool wants_level() const { return !options.only_stream_labels && wants(kDetectedLevel); }

  EventLabels::Options options;
  std::vector<SelectorTerm> selector{};
};

// A shape with the places that one query reads.
struct QueriedShape {
  struct Wanted {
    std::string_view name;
    const LabelPlace* place = nullptr;
    std::string clash_name{};  // Empty if another label has it.
    bool is_level = false;
  };

  StoredShape stored;
  std::vector<const LabelPlace*> selector{};
  std::vector<Wanted> wanted{};
};

std::unique_ptr<const QueriedShape> queried_shape(StoredShape stored, const LabelQuery& query) {
  auto shape = std::make_unique<QueriedShape>(QueriedShape{.stored = std::move(stored)});
  auto& labels = shape->stored.labels;
  if (query.wants_level()) labels.try_emplace(std::string(kDetectedLevel));
  for (const auto& [name, place] : labels) {
    std::string clash_name = name + std::string(event::kOverriddenMetadataSuffix);
    if (labels.contains(clash_name)) clash_name.clear();
    if (query.wants(name) || query.wants(clash_name))
      shape->wanted.push_back(
          {name, &place, std::move(clash_name), name == kDetectedLevel && query.wants_level()});
  }
  for (const SelectorTerm& term : query.selector)
    shape->selector.push_back(&labels[term.matcher.name]);
  return shape;
}

// Asks the regular expression once for each value.
class RegexVerdicts {
 public:
  bool matches(const query::BoundedRegex& regex, std::string_view value) {
    if (!known_.empty() && value == last_) return last_matches_;
    const auto [known, is_new] = known_.try_emplace(value, false);
    if (is_new) known->second = regex.find(value);
    last_ = value;
    last_matches_ = known->second;
    return last_matches_;
  }

 private:
  std::unordered_map<std::string_view, bool> known_;
  std::string_view last_;
  bool last_matches_ = false;
};

class StoredBatchLabels final : public BatchLabels {
 public:
  StoredBatchLabels(std::shared_ptr<const LabelQuery> query, const event::EventBatch& batch)
      : query_(std::move(query)),
        batch_(batch),
        raw_(batch.column(event::kRaw)),
        names_(label_names_of(batch), batch.rows()),
        shapes_(names_.lists.size()),
        verdicts_(query_->selector.size()) {}

  bool matches_selector(std::size_t row) override {
    const QueriedShape& shape = shape_of(row);
    for (std::size_t i = 0; i < shape.selector.size(); ++i) {
      std::string_view value = stream_value(*shape.selector[i], row);
      if (value.empty() && !shape.stored.has_classes)
        value = first_text(shape.selector[i]->metadata, row, Lists::kSkip);
      const auto& [matcher, regex] = query_->selector[i];
      const bool is_same = regex ? verdicts_[i].matches(*regex, value) : value == matcher.value;
      if (is_same != (matcher.op == MatchOp::kEqual || matcher.op == MatchOp::kRegex)) return false;
    }
    return true;
  }

  void read(std::size_t row, Labels& labels) override {
    labels.clear();
    const QueriedShape& shape = shape_of(row);
    for (const QueriedShape::Wanted& wanted : shape.wanted) {
      const std::string_view label = stream_value(*wanted.place, row);
      if (!label.empty())
        labels.push_back({wanted.name, label, LabelClass::kStream, wanted.place->is_derived});
      if (query_->options.only_stream_labels) continue;
      std::string_view value = first_text(wanted.place->metadata, row, Lists::kAsJson);
      if (wanted.is_level && value.empty() && label.empty()) value = level_of(row, shape.stored);
      const std::string_view name = label.empty() ? wanted.name : wanted.clash_name;
      if (!value.empty() && !name.empty())
        labels.push_back({name, value, LabelClass::kMetadata, wanted.place->is_derived});
    }
  }

  std::string_view line(std::size_t row, event::Arena& arena) override {
    const StoredShape& shape = shape_of(row).stored;
    std::string_view line = raw_ == nullptr ? "" : text_at(*raw_, row, Lists::kAsJson);
    if (!shape.spacing.empty()) line = event::with_spacing(line, shape.spacing, arena);
    if (shape.line_end.empty() || shape.line_end.find_first_not_of("\r\n") != line.npos)
      return line;
    char* const whole = arena.allocate(line.size() + shape.line_end.size());
    std::ranges::copy(shape.line_end, std::ranges::copy(line, whole).out);
    return {whole, line.size() + shape.line_end.size()};
  }

  bool may_be_envelope(std::size_t row) override { return shape_of(row).stored.may_be_envelope; }
  bool is_pushed(std::size_t row) override {
    const StoredShape& shape = shape_of(row).stored;
    return shape.has_classes && !shape.is_rebuilt;
  }

  std::uint64_t identity(std::size_t row) override {
    const StoredShape& shape = shape_of(row).stored;
    std::uint64_t hash = base::xxh3(shape.spacing, base::xxh3(shape.line_end));
    for (const std::string_view field : kIdentityFields) {
      const event::Column* const column = batch_.column(field);
      hash = base::xxh3(column == nullptr ? "" : text_at(*column, row, Lists::kAsJson), hash);
    }
    for (const auto& [name, place] : shape.labels) {
      const std::string_view label = first_text(place.stream, row, Lists::kSkip);
      const std::string_view metadata = first_text(place.metadata, row, Lists::kAsJson);
      if (!label.empty() || !metadata.empty())
        hash = base::xxh3(metadata, base::xxh3(label, base::xxh3(name, hash)));
    }
    return hash;
  }

 private:
  // Selectors and streams have no lists: searches compare their elements, not their text.
  enum class Lists : std::uint8_t { kSkip, kAsJson };

  const QueriedShape& shape_of(std::size_t row) {
    const std::uint32_t list = names_.list_of_row[row];
    if (shapes_[list] == nullptr)
      shapes_[list] = queried_shape(
          stored_shape(names_.lists[list], batch_, query_->options.stream_labels), *query_);
    return *shapes_[list];
  }

  std::string_view text_at(const event::Column& column, std::size_t row, Lists lists) {
    if (column.is_null(row)) return {};
    if (column.kind() == event::Kind::kDictionary)
      return column.dictionary()->string_values()[column.codes()[row]];
    if (column.kind() == event::Kind::kString) return column.string_values()[row];
    const event::ValueView value = column.view(row);
    if (value.type() == event::Type::kString) return value.as_string();
    scratch_.clear();
    if (value.type() != event::Type::kList)
      event::append_text(value, scratch_);
    else if (lists == Lists::kAsJson)
      event::append_json(value, scratch_);
    return texts_.copy(scratch_);
  }

  std::string_view first_text(std::span<const event::Column* const> columns, std::size_t row,
                              Lists lists) {
    for (const event::Column* column : columns)
      if (const std::string_view text = text_at(*column, row, lists); !text.empty()) return text;
    return {};
  }

  std::string_view stream_value(const LabelPlace& place, std::size_t row) {
    const std::string_view value = first_text(place.stream, row, Lists::kSkip);
    return value.empty() ? place.stream_default : value;
  }

  // `_level`, except where Loki sees it differently.
  std::string_view level_of(std::size_t row, const StoredShape& shape) {
    if (levels_ == nullptr) levels_ = query::derive_level(batch_);
    const std::string_view level = text_at(*levels_, row, Lists::kSkip);
    if (level.empty() && !shape.level_word.empty()) return shape.level_word;
    if (level.empty()) return "unknown";
    return level == "fatal" && is_critical(row) ? "critical" : level;
  }

  bool is_critical(std::size_t row) {
    for (const std::string_view field : {"level", "severity", "levelname", "lvl"}) {
      const event::Column* const column = batch_.column(field);
      const std::string_view text = column == nullptr ? "" : text_at(*column, row, Lists::kSkip);
      if (!text.empty())
        return std::ranges::equal(text, std::string_view("critical"), {}, base::to_lower);
    }
    return false;
  }

  const std::shared_ptr<const LabelQuery> query_;
  const event::EventBatch& batch_;
  const event::Column* const raw_;
  const event::NameLists names_;
  std::vector<std::unique_ptr<const QueriedShape>> shapes_;  // For each of names_, on demand.
  std::vector<RegexVerdicts> verdicts_;                      // For each matcher.
  event::ColumnPtr levels_;
  event::Arena texts_;  // Of values that are no strings.
  std::string scratch_;
};

class StoredEventLabels final : public EventLabels {
 public:
  explicit StoredEventLabels(std::shared_ptr<const LabelQuery> query) : query_(std::move(query)) {}

  std::vector<std::string> fields() const override {
    const Options& options = query_->options;
    std::set<std::string> fields{std::string(event::kLabelNames)};
    const auto add = [&fields](std::span<const std::string_view> names) {
      for (const std::string_view name : names) fields.emplace(name);
    };
    if (!options.wanted)
      fields.emplace(options.only_stream_labels ? event::kAllStreamLabels : event::kAllAttached);
    const std::set<std::string> labels = named_labels();
    for (const std::string& label : labels)
      for (std::string& request : spelling_requests(label, options.stream_labels))
        fields.insert(std::move(request));
    // The parser of files takes exact names only.
    const bool wants_service = labels.contains(std::string(kServiceName));
    if (wants_service) fields.emplace(event::kSource);
    if (wants_service) add(event::kServiceFields);
    if (!options.wanted && options.only_stream_labels) add(kResourceLabels);
    if (options.identifies) {
      fields.emplace(event::kAllAttached);
      add(kIdentityFields);
    }
    for (const std::string& entry : options.stream_labels) {
      const std::string label = label_name_of(entry);
      if (labels.contains(label) ||
          (wants_service && std::ranges::count(kServiceLabels, label) > 0))
        for (std::string& field : fields_of_setting(entry)) fields.insert(std::move(field));
    }
    if (query_->wants_level())
      fields.insert(query::level_fields().begin(), query::level_fields().end());
    return {fields.begin(), fields.end()};
  }

  std::unique_ptr<BatchLabels> of(const event::EventBatch& batch) const override {
    return std::make_unique<StoredBatchLabels>(query_, batch);
  }

 private:
  // Those that the query reads and whose names are known beforehand.
  std::set<std::string> named_labels() const {
    const Options& options = query_->options;
    std::set<std::string> labels;
    for (const SelectorTerm& term : query_->selector) labels.insert(term.matcher.name);
    if (!options.wanted) {
      labels.emplace(kServiceName);
      for (const std::string& entry : options.stream_labels) labels.insert(label_name_of(entry));
      return labels;
    }
    for (const std::string& label : *options.wanted) {
      labels.insert(label);
      if (label.ends_with(event::kOverriddenMetadataSuffix))
        labels.insert(label.substr(0, label.size() - event::kOverriddenMetadataSuffix.size()));
    }
    return labels;
  }

  const std::shared_ptr<const LabelQuery> query_;
};

}  // namespace

// Batches that come straight from ingest have the stored column.
const event::Column* label_names_of(const event::EventBatch& batch) {
  const event::Column* const names = batch.column(event::kLabelNames);
  return names != nullptr ? names : batch.column(event::kAttachedNames);
}

std::vector<std::string> default_stream_labels() {
  return {"index", "source", "host", "namespace", "pod", "container"};
}

std::shared_ptr<const EventLabels> EventLabels::make(Options options) {
  auto query = std::make_shared<LabelQuery>(LabelQuery{.options = std::move(options)});
  for (const Matcher& matcher : query->options.selector) {
    const bool is_regex = matcher.op == MatchOp::kRegex || matcher.op == MatchOp::kNotRegex;
    // The parser has compiled it in the same way.
    query->selector.push_back(
        {matcher,
         is_regex ? *syntax::compile_regex(matcher.value, syntax::kMatcherRegex) : nullptr});
  }
  return std::make_shared<StoredEventLabels>(std::move(query));
}

}  // namespace lynxdb::logql
