#include "server/query/histogram_query.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "data/event/common_fields.h"
#include "query/engine/plan/rewrite.h"
#include "query/spl2/parser.h"
#include "query/spl2/traits.h"
#include "server/query/internal_query.h"

namespace lynxdb::server {
namespace {

// Of the last of the commands that count: whether the counts would be the same without it.
bool changes_no_count(const spl2::Command& command, const HistogramShape& shape) {
  if (!query::keeps_row_count(command)) return false;
  if (shape.by.empty() || spl2::is_any_of<spl2::FieldsCommand>(command)) return true;
  const auto* rex = std::get_if<spl2::RexCommand>(&command.node);
  query::FieldSet read;
  read.add(shape.by);
  if (shape.splits_5xx) read.add(event::kComputedError);
  return rex != nullptr &&
         std::ranges::none_of(rex->groups, [&](const auto& name) { return read.may_read(name); });
}

std::vector<spl2::Command> counted_commands(std::vector<spl2::Command> commands,
                                            const HistogramShape& shape) {
  commands = leading_row_commands(std::move(commands));
  while (!commands.empty() && changes_no_count(commands.back(), shape)) commands.pop_back();
  return commands;
}

// Carries a row's time and series past commands that remove or rename them, in the fields `#1` and
// `#2`.
class CountingPipeline {
 public:
  CountingPipeline(const HistogramShape& shape, base::FeatureLevel level) : shape_(shape) {
    options_.level = level;
    options_.zone = shape.zone;
  }

  Result<> add(spl2::Command command) {
    // LogQL's commands keep `_time`, but would drop its copy.
    const bool keeps_time = query::is_filter(command) || command.name.starts_with("logql_");
    if (!keeps_time && !std::exchange(carries_time_, true)) TRY(add_text("| eval `#1` = _time"));
    if (spl2::is_any_of<spl2::FieldsCommand, spl2::RenameCommand>(command)) TRY(carry_series());
    auto* fields = std::get_if<spl2::FieldsCommand>(&command.node);
    if (fields != nullptr && !fields->remove) {
      fields->fields.push_back({"#1", false, {}});
      if (carries_series_) fields->fields.push_back({"#2", false, {}});
    }
    if (fields == nullptr && !query::is_filter(command)) series_may_be_new_ = true;
    pipeline_.commands.push_back(std::move(command));
    return {};
  }

  Result<spl2::Pipeline> finish() {
    TRY(carry_series());
    if (carries_time_) TRY(add_text("| eval _time = `#1`"));
    if (!shape_.index.empty()) TRY(add_text("FROM " + queries::spl2_string(shape_.index)));
    TRY(add_text(shape_.by.empty()
                     ? fmt::format("| bin _time span={} | stats count by _time", shape_.span)
                     : fmt::format("| timechart cont=false span={} limit={} count by `#2`",
                                   shape_.span, shape_.series)));
    return std::move(pipeline_);
  }

 private:
  // Of a list, the first element: the series of a bucket add up to its events.
  Result<> carry_series() {
    if (shape_.by.empty() || !std::exchange(series_may_be_new_, false)) return {};
    std::string value = "mvindex(" + TRY(queries::spl2_field(shape_.by)) + ", 0)";
    if (shape_.splits_5xx)
      value = R"(if(coalesce(_error!=true, true) OR _level>="error", )" + value + R"(, "5xx"))";
    return add_text("| eval `#2` = " + (std::exchange(carries_series_, true)
                                            ? "coalesce(" + value + ", `#2`)"
                                            : value));
  }

  Result<> add_text(const std::string& text) {
    const auto parsed = spl2::parse(text, options_);
    const auto* more = std::get_if<spl2::Query>(&parsed);
    if (more == nullptr)
      return Error{ErrorCode::kInvalidArgument,
                   "by: " + std::get<std::vector<spl2::ParseError>>(parsed).front().message};
    for (const spl2::Command& command : more->main->commands) pipeline_.commands.push_back(command);
    if (!more->main->sources.empty()) pipeline_.sources = more->main->sources;
    return {};
  }

  const HistogramShape& shape_;
  spl2::ParseOptions options_;
  spl2::Pipeline pipeline_;
  bool carries_time_ = false;
  bool carries_series_ = false;
  bool series_may_be_new_ = true;
};

}  // namespace

std::vector<spl2::Command> leading_row_commands(std::vector<spl2::Command> commands) {
  std::erase_if(commands, spl2::is_any_of<spl2::SortCommand, spl2::ReverseCommand>);
  commands.erase(std::ranges::find_if_not(commands, query::is_transform), commands.end());
  return commands;
}

Result<std::shared_ptr<const spl2::Query>> histogram_query(spl2::Query query,
                                                           const HistogramShape& shape) {
  std::vector<spl2::Command> commands = query.main->commands;
  // It stands for the source.
  const auto rest = commands.begin() + (!commands.empty() && spl2::makes_rows(commands[0]) ? 1 : 0);
  CountingPipeline counting(shape, query.level);
  for (spl2::Command& command : counted_commands({rest, commands.end()}, shape))
    TRY(counting.add(std::move(command)));
  spl2::Pipeline pipeline = TRY(counting.finish());
  pipeline.commands.insert(pipeline.commands.begin(), commands.begin(), rest);
  if (pipeline.sources.empty()) pipeline.sources = query.main->sources;
  query.main = std::make_shared<const spl2::Pipeline>(std::move(pipeline));
  return std::make_shared<const spl2::Query>(std::move(query));
}

void reword_histogram_hint(std::string& hint) {
  for (const std::string_view carried : {", #1", ", #2"})
    if (const std::size_t at = hint.rfind(carried); at != std::string::npos)
      hint.erase(at, carried.size());
}

}  // namespace lynxdb::server
