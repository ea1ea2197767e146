#include "services/queries/other_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <numeric>
#include <utility>
#include <vector>

#include "platform/base/ascii.h"
#include "query/engine/hidden_fields.h"
#include "query/engine/rows/row_spool.h"
#include "query/scan/heads_ahead.h"
#include "query/spl2/traits.h"
#include "services/auth/caller.h"
#include "services/queries/query_text.h"

namespace lynxdb::queries {
namespace {

constexpr std::size_t kListedNamesBytesMax = 64U << 10U;

// Removes from `names` as many as fit into one command, and lists them, each after a comma.
std::string take_name_list(std::vector<std::string>& names) {
  std::string list;
  for (; !names.empty() && list.size() < kListedNamesBytesMax; names.pop_back())
    if (const Result<std::string> quoted = spl2_field(names.back())) list += ", " + *quoted;
  return list;
}

// `min` reads texts as numbers, and empty lists have none.
event::Value example_of(event::ValueView min, std::string_view types) {
  const auto has = [types](std::string_view type) {
    return types.find(type) != std::string_view::npos;
  };
  const bool is_number = min.type() == event::Type::kInt || min.type() == event::Type::kFloat;
  if (is_number && has("float")) return event::Value::floating(0.5);
  const bool is_text = min.is_null() || (is_number && !has("int") && !has("list"));
  return is_text ? event::Value::string("") : min.to_value();
}

// Then the segments name its fields, and it can be run on each by itself.
bool only_filters(const spl2::Query& query) {
  return query.ctes.empty() && std::ranges::all_of(query.main->commands, [](const auto& command) {
           return spl2::traits_of(command).filters() && spl2::subsearches_of(command).empty();
         });
}

class OtherFieldFinder {
 public:
  OtherFieldFinder(QueryContext& context, QueryView& view, FieldSearch search)
      : context_(context), view_(view), search_(std::move(search)) {
    for (const std::string_view name :
         {event::kTime, event::kRaw, event::kId, event::kSource, event::kSourcetype, event::kIndex})
      search_.known.emplace(name);
    // An incomplete list is better than a timeout. The last query may take as long as all before.
    end_ += (context.job().deadline - end_) / 4;
  }

  Result<OtherFields> run() {
    if (search_.selection != nullptr && !only_filters(*search_.selection)) return read_all();
    std::vector<std::string> known(search_.known.begin(), search_.known.end());
    TRY(describe(fmt::format("{} | fields - _time, _raw, _id{}", fields_with_prefix(search_.prefix),
                             take_name_list(known)),
                 {}));
    if (scan::SegmentOpener* opener = context_.segment_opener(); opener && view_.state())
      TRY(ask_segments(*opener));
    return std::move(found_);
  }

 private:
  using Cells = std::vector<event::ValueView>;

  bool goes_on() {
    if (std::chrono::steady_clock::now() >= end_) found_.is_complete = false;
    return found_.is_complete;
  }

  Result<OtherFields> read_all() {
    const auto running =
        TRY(context_.start(TRY(parsed(fields_with_prefix(search_.prefix))), search_.bounds));
    while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
      for (const event::Field& field : batch->fields()) {
        const std::size_t events = batch->rows() - field.column->null_count();
        if (events == 0 || !is_missing(field.name)) continue;
        std::size_t row = 0;
        while (field.column->is_null(row)) ++row;
        const event::ValueView value = field.column->view(row);
        const bool is_long =
            value.type() == event::Type::kString || value.type() == event::Type::kList;
        add(field.name, {is_long ? event::Value::string("") : value.to_value(), events});
      }
      if (!goes_on()) break;
    }
    return std::move(found_);
  }

  Result<> ask_segments(scan::SegmentOpener& opener) {
    query::ScanRequest range;
    range.from_ns = search_.bounds.from_ns.value_or(INT64_MIN);
    range.to_ns = search_.bounds.to_ns.value_or(INT64_MAX);
    std::vector<metadata::SegmentPtr> segments;
    const std::shared_ptr<const spl2::Query> selection = TRY(parsed(""));
    for (const query::SegmentSize& size : view_.segments(selection->main->sources, range))
      segments.push_back(view_.state()->segments.at(metadata::SegmentId(size.id)));
    std::ranges::sort(segments, std::greater<>(), &metadata::SegmentEntry::time_max_ns);
    event::ScanCounters counters;
    scan::FetchAccount account(counters);
    scan::HeadsAhead<scan::HeadPtr> heads(
        opener, account, [this] { return context_.cancelled() || context_.is_overdue(); }, segments,
        [](std::size_t /*i*/, const scan::HeadPtr& head) { return head; });
    // The segments that must be read share queries, in groups that double in size.
    std::set<std::string> tried;
    std::vector<std::uint64_t> group;
    std::set<std::string> sought;
    for (std::size_t i = 0, group_size = 1; i < segments.size() && goes_on(); ++i) {
      const scan::HeadPtr head = TRY(heads.next());
      bool has_news = false;
      for (const std::string& name : missing_of(head->footer()))
        has_news |= tried.insert(name).second;
      if (has_news && TRY(is_all_visible(*segments[i]))) TRY(add_descriptions(*head));
      const std::vector<std::string> names = missing_of(head->footer());
      sought.insert(names.begin(), names.end());
      if (!names.empty()) group.push_back(segments[i]->id.value());
      if (group.size() < group_size) continue;
      group_size *= 2;
      TRY(look_for(std::exchange(sought, {}), std::exchange(group, {})));
    }
    return look_for(sought, group);
  }

  // Filters, the time range, retention and pending deletes all show in the number of events.
  Result<bool> is_all_visible(const metadata::SegmentEntry& entry) {
    if (view_.caller() != nullptr && !view_.caller()->sees_whole(entry.index)) return false;
    std::uint64_t visible = 0;
    TRY(read("| stats count", {entry.id.value()}, {"count"},
             [&](const Cells& cells) { visible = static_cast<std::uint64_t>(cells[0].as_int()); }));
    return visible == entry.rows;
  }

  Result<> look_for(const std::set<std::string>& sought, std::vector<std::uint64_t> segments) {
    std::ranges::sort(segments);
    std::vector<std::string> names(sought.begin(), sought.end());
    while (!names.empty() && goes_on())
      if (const std::string list = take_name_list(names); !list.empty())
        TRY(describe("| fields" + list.substr(1), segments));
    return {};
  }

  // Leaves the lists and the fields of several types, which have no bounds.
  Result<> add_descriptions(const segment::SegmentHead& head) {
    std::vector<std::size_t> all(head.footer().row_groups.size());
    std::iota(all.begin(), all.end(), 0U);
    const segment::Footer footer = TRY(head.describe(all));
    std::vector<OtherFields::Field> fields(footer.columns.size());
    for (const segment::RowGroup& group : footer.row_groups) {
      for (const segment::ColumnChunk& chunk : group.columns) {
        if (fields[chunk.column].example.is_null()) fields[chunk.column].example = chunk.min;
        fields[chunk.column].events += group.rows - chunk.null_count;
      }
    }
    for (std::size_t i = 0; i < fields.size(); ++i) add(footer.columns[i], std::move(fields[i]));
    return {};
  }

  Result<> describe(const std::string& fields, const std::vector<std::uint64_t>& segments) {
    return read(fields + " | describe", segments, {"field", "min", "count", "types"},
                [this](const Cells& cells) {
                  add(std::string(cells[0].as_string()),
                      {example_of(cells[1], event::text(cells[3])),
                       static_cast<std::uint64_t>(cells[2].as_int())});
                });
  }

  bool is_missing(const std::string& name) const {
    return name.starts_with(search_.prefix) && !name.starts_with('\x01') &&
           !search_.known.contains(name) && !found_.fields.contains(name);
  }

  // Without those that all of the caller's roles hide, which it would look for everywhere in vain.
  std::vector<std::string> missing_of(const segment::Footer& footer) const {
    std::vector<query::HiddenFields> roles;
    if (view_.caller() != nullptr)
      for (const auth::RolePtr& role : view_.caller()->rights().grants())
        if (role->can(auth::Ability::kRead) && auth::covers(role->indexes, footer.index))
          roles.emplace_back(role->hide);
    std::vector<std::string> names;
    for (const std::string& name : footer.columns) {
      const auto hides = [&name](const query::HiddenFields& role) {
        return role.effect_on(name) == query::HiddenFields::Effect::kAll;
      };
      if (is_missing(name) && (roles.empty() || !std::ranges::all_of(roles, hides)))
        names.push_back(name);
    }
    return names;
  }

  void add(const std::string& name, OtherFields::Field field) {
    if (field.events == 0 || field.example.is_null() || !found_.is_complete || !is_missing(name))
      return;
    found_.fields.emplace(name, std::move(field));
    found_.is_complete = found_.fields.size() < search_.count_max;
  }

  Result<std::shared_ptr<const spl2::Query>> parsed(const std::string& commands) const {
    const std::string start = search_.selection == nullptr ? search_.events + " " : "";
    return own_query(context_, search_.selection, start + commands);
  }

  // Runs `commands` over the events of these segments, or without any over the unflushed ones.
  Result<> read(const std::string& commands, const std::vector<std::uint64_t>& segments,
                const std::vector<std::string>& columns,
                const std::function<void(const Cells&)>& take) {
    const auto open = [&](const auto& names, query::ScanRequest request,
                          query::Execution& execution) {
      request.segments = segments;
      return view_.open(names, request, execution);
    };
    const auto running = TRY(context_.start(TRY(parsed(commands)), search_.bounds, open));
    Cells cells(columns.size());
    while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
      const std::vector<event::ColumnPtr> resolved = query::resolve_fields(*batch, columns);
      for (std::size_t row = 0; row < batch->rows(); ++row) {
        for (std::size_t i = 0; i < cells.size(); ++i) cells[i] = resolved[i]->view(row);
        take(cells);
      }
    }
    return {};
  }

  QueryContext& context_;
  QueryView& view_;
  FieldSearch search_;
  std::chrono::steady_clock::time_point end_ = std::chrono::steady_clock::now();
  OtherFields found_;
};

}  // namespace

Result<OtherFields> find_other_fields(QueryContext& context, FieldSearch search) {
  QueryView* const view = TRY(context.view());
  return OtherFieldFinder(context, *view, std::move(search)).run();
}

Result<std::shared_ptr<const spl2::Query>> own_query(QueryContext& context,
                                                     const spl2::Query* before,
                                                     const std::string& text) {
  const std::string whole = (before == nullptr ? "" : "FROM main ") + text;
  spl2::ParseOptions options = context.parse_options();
  options.query_bytes_max = whole.size();
  auto parsed = spl2::parse(whole, options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return Error{ErrorCode::kInvalidArgument, errors->front().message};
  spl2::Query query = std::get<spl2::Query>(std::move(parsed));
  if (before != nullptr) {
    auto pipeline = std::make_shared<spl2::Pipeline>(*before->main);
    pipeline->commands.append_range(query.main->commands);
    query = *before;
    query.main = std::move(pipeline);
  }
  return std::make_shared<const spl2::Query>(std::move(query));
}

// Patterns cannot be quoted, so the characters that need quotes become wildcards.
std::string fields_with_prefix(std::string_view prefix) {
  std::string pattern = "*";
  for (const char c : prefix) {
    if (base::is_alphanumeric(c) || c == '_')
      pattern += c;
    else if (pattern.back() != '*')
      pattern += '*';
  }
  if (pattern.back() != '*') pattern += '*';
  return pattern == "*" ? "" : "| fields " + pattern;
}

}  // namespace lynxdb::queries
