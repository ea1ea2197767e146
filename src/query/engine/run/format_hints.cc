#include "query/engine/run/format_hints.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "data/formats/formats.h"
#include "query/engine/engine.h"
#include "query/engine/plan/plan.h"
#include "query/engine/run/missing_fields.h"
#include "query/engine/run/usual_names.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/syntax/lexer.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kFormatSampleRows = 100;

bool calls_missing(std::string_view hint, const std::string& name) {
  if (hint.starts_with(name + " is null in all rows")) return true;
  const std::size_t from = std::min(hint.find("no field "), hint.find(" lack "));
  if (from == std::string_view::npos) return false;
  // Alternatives follow the semicolon.
  const std::string names(hint.substr(from, hint.find(';', from) - from));
  for (std::size_t at = names.find(name, 1); at != std::string::npos; at = names.find(name, at + 1))
    if (!spl2::is_name_char(names[at - 1]) && !spl2::is_name_char(names[at + name.size()]))
      return true;
  return false;
}

// What one format would add to the events of a sample.
struct FormatOffer {
  const formats::Format* format = nullptr;
  std::size_t fields = 0;
  std::map<std::string, std::string> names{};  // The format's name for each missing one.
  std::size_t exact_names = 0;

  auto rank() const { return std::tuple(names.size(), exact_names, fields); }
};

std::set<std::string> new_fields_of(const formats::Format& format,
                                    const event::EventBatch& sample) {
  constexpr std::size_t kFieldsMin = 4;  // Fewer may fit by chance.
  std::set<std::string> names;
  const Result<formats::Parser> parser = formats::make_parser(format.name);
  const event::ColumnPtr texts = resolve_field(sample, event::kRaw);
  const formats::Selection all;
  formats::Fields fields(all);
  for (std::size_t row = 0; parser && row < sample.rows(); ++row) {
    const event::ValueView text = texts->view(row);
    fields.clear();
    if (text.type() != event::Type::kString || !(*parser)(text.as_string(), fields) ||
        fields.size() < kFieldsMin)
      continue;
    for (const formats::Field& field : fields.all())
      if (const event::ColumnPtr* has = sample.find(field.name);
          has == nullptr || (*has)->is_null(row))
        names.emplace(field.name);
  }
  return names;
}

FormatOffer offer_of(const formats::Format& format, const event::EventBatch& sample,
                     const std::set<std::string>& missing) {
  const std::set<std::string> provided = new_fields_of(format, sample);
  const std::vector<std::string_view> names(provided.begin(), provided.end());
  FormatOffer offer{.format = &format, .fields = provided.size()};
  for (const std::string& name : missing) {
    const std::string own = provided.contains(name) ? name : usual_name_for(name, names);
    if (provided.contains(own)) offer.names[name] = own;
    if (own == name) ++offer.exact_names;
  }
  return offer;
}

// Whether `parse logfmt` of these texts is the way to the field. Where no line mentions it, pairs
// are the best guess for JSON, whose messages are not searched for them as plain lines are.
bool may_hold_pair(const event::EventBatch& sample, const event::Column& texts,
                   const std::string& name, bool may_guess) {
  const Result<formats::Parser> parser = formats::make_parser("logfmt");
  const formats::Selection all;
  formats::Fields fields(all);
  const event::ColumnPtr lines = resolve_field(sample, event::kRaw);
  bool is_mentioned = false;
  for (std::size_t row = 0; parser && row < texts.size(); ++row) {
    const std::string text = event::text(texts.view(row));
    const std::string line = event::text(lines->view(row));
    for (const char* sign : {":", "=", " ="})
      is_mentioned = is_mentioned || line.find(name + sign) != std::string::npos;
    fields.clear();
    if (text.find(name + "=") != std::string::npos && (*parser)(text, fields) &&
        std::ranges::count(fields.all(), name, &formats::Field::name) > 0)
      return true;
  }
  return may_guess && !is_mentioned && event::text(lines->view(0)).starts_with('{');
}

void prefer_logfmt_to_rex(const event::EventBatch& sample, const std::set<std::string>& missing,
                          std::vector<std::string>& hints) {
  std::set<std::string> advised;
  for (const std::string field : {"message", "msg", "log", "body"}) {
    if (!has_value_in(sample, {&field, 1})) continue;
    for (const std::string& name : missing) {
      // There is none where other events, or other nodes, may have the field.
      const auto rex = std::ranges::find_if(hints, [&](const std::string& hint) {
        return hint.starts_with(fmt::format("{} '{} =", kRexAdviceStart, name));
      });
      const bool has_rex = rex != hints.end();
      if ((!has_rex && (advised.contains(name) || has_value_in(sample, {&name, 1}))) ||
          !may_hold_pair(sample, **sample.find(field), name, has_rex))
        continue;
      (has_rex ? *rex : hints.emplace_back()) = fmt::format(
          "if {0} has pairs such as '{1}=42', this makes fields of them for the commands after "
          "it: | parse logfmt({0})",
          field, name);
      advised.insert(name);
    }
  }
}

}  // namespace

void BlankResult::see(const event::EventBatch& batch) {
  for (const event::Field& field : batch.fields()) {
    bool& has_value = has_value_[field.name];
    if (field.name == "NULL") continue;  // The series of a timechart whose key is missing.
    if (field.column->null_count() < batch.rows()) not_null_.insert(field.name);
    for (std::size_t row = 0; row < batch.rows() && !has_value; ++row) {
      const event::ValueView value = field.column->view(row);
      has_value = !value.is_null() && (value.type() != event::Type::kInt || value.as_int() != 0);
    }
  }
}

bool BlankResult::is_blank() const {
  return has_value_.empty() ||
         std::ranges::any_of(has_value_, [](const auto& column) { return !column.second; });
}

std::set<std::string> BlankResult::suspects(const spl2::Pipeline& pipeline,
                                            std::set<std::string> names) const {
  if (not_null_.size() == has_value_.size()) return {};
  for (const spl2::Command& command : pipeline.commands) {
    if (!is_filter(command)) break;
    const FieldSet read = fields_before(command, FieldSet());
    std::erase_if(names, [&](const std::string& name) { return read.may_read(name); });
  }
  return names;
}

FormatHints::FormatHints(const spl2::Query& query, const std::vector<std::string>& hints,
                         std::set<std::string> suspects)
    : query_(query), missing_(std::move(suspects)) {
  const std::vector<spl2::SourceName> sources = sources_of(*query.main, {});
  if (hints.empty() || sources.empty() || std::ranges::any_of(sources, &spl2::SourceName::cte))
    return;
  const CteShapes ctes(query);
  for (const std::string& name : MissingFields(*query.main, Shape(), ctes.lookup()).names()) {
    const auto has_other_name = [&](const std::string& hint) {
      return hint.find(fmt::format("no field '{}' found; did you mean", name)) !=
                 std::string::npos &&
             !usual_name_for(name, {}).empty();
    };
    if (std::ranges::any_of(hints, [&](const auto& hint) { return calls_missing(hint, name); }) &&
        std::ranges::none_of(hints, has_other_name))
      missing_.insert(name);
  }
}

std::shared_ptr<const spl2::Query> FormatHints::sample_query() const {
  const auto reads_missing = [&](const FieldSet& read) {
    return std::ranges::any_of(missing_, [&](const auto& name) { return read.may_read(name); });
  };
  spl2::Pipeline pipeline = *query_.main;
  pipeline.commands.clear();
  for (const spl2::Command& command : query_.main->commands) {
    if (!is_filter(command) || !spl2::subsearches_of(command).empty()) break;
    const auto* search = std::get_if<spl2::SearchCommand>(&command.node);
    if (!reads_missing(fields_before(command, FieldSet()))) {
      pipeline.commands.push_back(command);
    } else if (search != nullptr && search->expr->kind == spl2::SearchKind::kAnd) {
      for (const spl2::SearchPtr& term : search->expr->args)
        if (!reads_missing(fields_of(*term)))
          pipeline.commands.push_back({.node = spl2::SearchCommand{term}, .name = "search"});
    }
  }
  pipeline.commands.push_back({.node = spl2::HeadCommand{kFormatSampleRows}, .name = "head"});
  auto sample = std::make_shared<spl2::Query>(query_);
  sample->ctes.clear();
  sample->main = std::make_shared<const spl2::Pipeline>(std::move(pipeline));
  return sample;
}

event::EventBatch FormatHints::read_sample(QueryOptions options, const OpenSource& open) const {
  options.timeout = std::chrono::seconds(1);
  options.threads = 1;
  options.cpu = nullptr;  // The query's own workers may still hold its share.
  const auto running = start(sample_query(), std::move(options), open);
  if (!running) return {};
  std::vector<event::EventBatch> batches;
  for (auto batch = (*running)->next(); batch && *batch; batch = (*running)->next())
    batches.push_back(event::compact(**batch));
  return event::concat(batches);
}

void FormatHints::add(const event::EventBatch& sample, std::vector<std::string>& hints) const {
  FormatOffer best;
  for (const formats::Format& format : formats::all_formats()) {
    // Syslog only carries the lines of other formats, and is the last of them.
    if (format.description.empty() || (format.name == "syslog" && !best.names.empty())) continue;
    FormatOffer offer = offer_of(format, sample, missing_);
    if (offer.rank() > best.rank()) best = std::move(offer);
  }
  if (best.names.empty()) return prefer_logfmt_to_rex(sample, missing_, hints);
  std::vector<std::string> names;
  for (const auto& [name, own] : best.names)
    names.push_back(own == name ? name : fmt::format("{} (as {})", name, own));
  std::erase_if(hints, [](const std::string& hint) { return hint.starts_with(kRexAdviceStart); });
  hints.push_back(fmt::format("these events look like {}; | unpack_{} extracts {}",
                              best.format->description, best.format->name, fmt::join(names, ", ")));
}

}  // namespace lynxdb::query
