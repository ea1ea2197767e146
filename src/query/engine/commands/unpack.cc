// unpack_FORMAT: extracts the fields of a log format (docs/guide/parse.md).
#include "query/engine/commands/unpack.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>

#include "data/event/attached_fields.h"
#include "data/formats/fields.h"
#include "data/formats/formats.h"
#include "platform/base/utf8.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kUnpackPrefix = "unpack_";
constexpr std::string_view kUnpackArguments = "[field=f] [fields=a,b] [prefix=p] [keep_original]";

// False for the fields that are never changed, such as `_time`.
bool can_be_unpacked(std::string_view name) {
  constexpr std::string_view kKept[] = {event::kTime,          event::kRaw,   event::kId,
                                        event::kSource,        event::kIndex, event::kSourcetype,
                                        event::kAttachedValues};
  // The names of internal columns are not UTF-8.
  return std::ranges::count(kKept, name) == 0 && base::is_utf8(name);
}

// The columns that the rows of one batch add.
class UnpackedColumns {
 public:
  explicit UnpackedColumns(std::size_t rows) : rows_(rows) {}

  // Returns false when the query's memory is used up, which ends it.
  bool add_row(std::size_t row, std::span<const formats::Field> fields) {
    touched_.clear();
    for (const formats::Field& field : fields) {
      Output* const output = output_of(field.name);
      if (output == nullptr) return false;
      if (output->pending.is_null()) touched_.push_back(output);
      if (output->pending.is_null() || field.replaces) output->pending = field.value;
    }
    for (Output* const output : touched_) {
      const event::ValueView value = std::exchange(output->pending, {});
      if (!take_expression_memory(made_bytes(value) - sizeof(event::Value))) return false;
      output->values.append_nulls(row - output->values.size());
      output->values.append(value);
    }
    return true;
  }

  void move_to(event::EventBatch& batch, const UnpackOptions& command) {
    for (Output& output : outputs_) {
      const std::string name = command.prefix + output.name;
      if (!can_be_unpacked(name)) continue;
      output.values.append_nulls(rows_ - output.values.size());
      std::vector<event::ColumnPtr> choices{output.values.finish()};
      if (const event::ColumnPtr* before = batch.find(name))
        choices.insert(command.keep_original ? choices.begin() : choices.end(), *before);
      batch.set(name, choices.size() == 1 ? choices.front() : first_present(choices));
    }
  }

 private:
  struct Output {
    std::string name;
    event::ColumnBuilder values{};
    event::ValueView pending{};  // Of the current row.
  };

  Output* output_of(std::string_view name) {
    if (const auto known = by_name_.find(name); known != by_name_.end()) return known->second;
    if (!take_expression_memory(sizeof(Output) + name.size() + rows_ * sizeof(std::string_view)))
      return nullptr;
    outputs_.push_back({std::string(name)});
    return by_name_[outputs_.back().name] = &outputs_.back();
  }

  const std::size_t rows_;
  std::deque<Output> outputs_;
  std::unordered_map<std::string_view, Output*> by_name_;
  std::vector<Output*> touched_;
};

class UnpackTransform final : public Transform {
 public:
  UnpackTransform(UnpackOptions command, formats::Parser parser, event::TimeZone zone,
                  std::int64_t now_ns)
      : command_(std::move(command)),
        selection_(command_.fields.begin(), command_.fields.end()),
        parser_(std::move(parser)),
        zone_(zone),
        now_ns_(now_ns) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    const event::ColumnPtr texts = resolve_field(batch, command_.field);
    const event::ColumnPtr times = resolve_field(batch, event::kTime);
    formats::Fields fields(selection_);
    fields.set_zone(zone_);
    UnpackedColumns columns(batch.rows());
    for (std::size_t row = 0; row < batch.rows() && !interrupted(); ++row) {
      const event::ValueView time = times->view(row);
      fields.clear();
      fields.set_event_time(time.type() == event::Type::kTimestamp ? time.as_int() : now_ns_);
      parse(texts->view(row), fields);
      if (!columns.add_row(row, fields.all())) return batch;
    }
    columns.move_to(batch, command_);
    return batch;
  }
  std::string_view command() const override { return "unpack"; }

 private:
  // Of a list, the first element that fits.
  bool parse(event::ValueView value, formats::Fields& fields) const {
    if (value.type() == event::Type::kString) return parser_(value.as_string(), fields);
    if (value.type() != event::Type::kList)
      return !value.is_null() && parser_(fields.arena().copy(event::text(value)), fields);
    for (std::size_t i = 0; i < value.list_size(); ++i)
      if (parse(value.list_at(i), fields)) return true;
    return false;
  }

  const UnpackOptions command_;
  const formats::Selection selection_;
  const formats::Parser parser_;
  const event::TimeZone zone_;
  const std::int64_t now_ns_;
};

class UnpackDescriptor final
    : public DescriptorWith<UnpackOptions, spl2::UsualTraits::kSetsFields> {
 public:
  std::string text() const override {
    std::string result = std::string(kUnpackPrefix) + arguments.format;
    if (arguments.field != event::kRaw) result += " field=" + spl2::list_name(arguments.field);
    if (!arguments.fields.empty()) result += " fields=" + spl2::join_names(arguments.fields);
    if (!arguments.prefix.empty()) result += " prefix=" + spl2::in_quotes(arguments.prefix);
    if (arguments.keep_original) result += " keep_original=true";
    for (const auto& [name, value] : arguments.options)
      result += fmt::format(" {}={}", name, spl2::in_quotes(value));
    return arguments.zone.empty() ? result : result + " tz=" + spl2::in_quotes(arguments.zone);
  }
  bool is_repeatable(bool has_stored_time) const override { return has_stored_time; }
  bool is_costly() const override { return true; }

  // `_time` completes timestamps without a year; in rows without it, the query's time does.
  spl2::FieldUse fields() const override {
    spl2::FieldUse use{.reads = std::vector{arguments.field, std::string(event::kTime)}};
    if (arguments.field != event::kTime) use.optional_reads.emplace_back(event::kTime);
    return use;
  }

  bool may_change(const FieldSet& read) const override {
    return read.all() || !unpacked_for(read).empty();
  }

  Narrowed narrowed_to(const FieldSet& needed) const override {
    const std::set<std::string> names = unpacked_for(needed);
    if (names.empty()) return {.is_unused = true};
    UnpackOptions narrow = arguments;
    narrow.fields.assign(names.begin(), names.end());
    return {.replacement = make_descriptor<UnpackDescriptor>(std::move(narrow))};
  }

  Result<TransformPtr> build_transform(const CompileContext& context) const override {
    formats::Parser parser = TRY(formats::make_parser(arguments.format, arguments.options));
    const event::TimeZone zone = TRY(zone_named(arguments.zone));
    return TransformPtr(
        std::make_shared<UnpackTransform>(arguments, std::move(parser), zone, context.now_ns));
  }

 private:
  // The fields of the format, without the prefix, that the names in `read` depend on.
  std::set<std::string> unpacked_for(const FieldSet& read) const {
    const formats::Selection selection(arguments.fields.begin(), arguments.fields.end());
    const formats::Fields selected(selection);
    std::set<std::string> names;
    for (const std::string& name : read.names())
      for (const std::string& stored : stored_fields_of(name)) {
        if (!stored.starts_with(arguments.prefix) || !can_be_unpacked(stored)) continue;
        std::string own = stored.substr(arguments.prefix.size());
        if (selected.wants(own)) names.insert(std::move(own));
      }
    return names;
  }
};

// `a, b` or `(a, b)`.
bool read_unpacked_names(spl2::Context& context, std::vector<std::string>& names) {
  const bool has_parentheses = context.cursor.accept('(');
  do {
    if (!read_field(context, names.emplace_back()) || !context.allows_names(names.size()))
      return false;
  } while (context.cursor.accept(','));
  return !has_parentheses || context.cursor.accept(')') || context.fail_here("expected ',' or ')'");
}

bool read_unpack_option(spl2::Context& context, std::string_view word, UnpackOptions& command) {
  const spl2::Span span = context.token_span();
  const std::optional<std::string> name =
      read_option_name(context, word,
                       {"field", "fields", "prefix", "keep_original", "tz", "delim", "assign",
                        "quote", "pairdelim", "kvdelim", "header", "pattern"});
  if (!name) return false;
  if (*name == "field") return read_field(context, command.field);
  if (*name == "fields") return read_unpacked_names(context, command.fields);
  if (*name == "prefix") return read_text(context, command.prefix);
  if (*name == "keep_original") return read_bool(context, command.keep_original);
  if (*name == "tz") return read_text(context, command.zone);
  const formats::Format* format = formats::find_format(command.format);
  if (format == nullptr || std::ranges::count(format->options, *name) == 0)
    return context.fail(span, fmt::format("{} has no option '{}'", command.format, *name));
  return read_text(context, command.options.emplace_back(*name, "").second);
}

bool parse_unpack_command(spl2::Context& context, std::string_view word,
                          std::vector<spl2::Command>& commands) {
  const std::size_t start = context.cursor.position() - word.size();
  UnpackOptions command{.format = std::string(word.substr(kUnpackPrefix.size()))};
  return read_unpack_modifiers(context, word, command) &&
         append_checked_unpack(context, context.cursor.span_from(start), std::move(command),
                               commands);
}

}  // namespace

bool read_unpack_modifiers(spl2::Context& context, std::string_view word, UnpackOptions& command) {
  spl2::Cursor& cursor = context.cursor;
  while (!context.at_command_end()) {
    bool is_read = true;
    if (at_option(context)) {
      is_read = read_unpack_option(context, word, command);
    } else if (cursor.accept_keyword("from")) {
      is_read = read_field(context, command.field);
    } else if (cursor.accept_keyword("fields") || cursor.accept_keyword("extract")) {
      is_read = read_unpacked_names(context, command.fields);
    } else if (cursor.accept_keyword("as")) {
      is_read = read_field(context, command.prefix);
      command.prefix += '.';
    } else if (cursor.accept_keyword("keep_original") || cursor.accept_keyword("if_missing")) {
      command.keep_original = true;
    } else {
      return context.fail_here("expected an option",
                               fmt::format("unpack_{} field=message prefix=p.", command.format));
    }
    if (!is_read) return false;
  }
  return true;
}

void append_unpack(spl2::Context& context, UnpackOptions command,
                   std::vector<spl2::Command>& commands) {
  std::string name = std::string(kUnpackPrefix) + command.format;
  append_descriptor(context, commands, std::move(name),
                    make_descriptor<UnpackDescriptor>(std::move(command)));
}

bool append_checked_unpack(spl2::Context& context, spl2::Span span, UnpackOptions command,
                           std::vector<spl2::Command>& commands) {
  if (const auto parser = formats::make_parser(command.format, command.options); !parser)
    return context.fail(span, parser.error().message, parser.error().suggestion);
  if (command.zone.empty()) command.zone = context.options.log_zone;
  append_unpack(context, std::move(command), commands);
  return true;
}

extern constexpr CommandWords kUnpackWords = {
    {"unpack_json", parse_unpack_command, true, kUnpackArguments, "", "parses JSON objects"},
    {"unpack_logfmt", parse_unpack_command, true, kUnpackArguments, "", "parses logfmt lines"},
    {"unpack_kv", parse_unpack_command, true, "[field=f] [delim=\" \"] [assign=\"=\"]", "",
     "parses key=value pairs"},
    {"unpack_pattern", parse_unpack_command, true, "[field=f] pattern=\"%{ip} %{ms:int}ms\"",
     "pattern=\"%{c}\"", "parses text that fits a pattern"},
    {"unpack_syslog", parse_unpack_command, true, kUnpackArguments, "", "parses syslog messages"},
    {"unpack_clf", parse_unpack_command, true, kUnpackArguments, "",
     "parses Common Log Format lines"},
    {"unpack_combined", parse_unpack_command, true, kUnpackArguments, "",
     "parses combined access logs"},
    {"unpack_ingress_nginx", parse_unpack_command, true, kUnpackArguments, "",
     "parses ingress-nginx access logs"},
    {"unpack_traefik", parse_unpack_command, true, kUnpackArguments, "",
     "parses Traefik access logs"},
    {"unpack_envoy", parse_unpack_command, true, kUnpackArguments, "",
     "parses Envoy and Istio access logs"},
    {"unpack_haproxy", parse_unpack_command, true, kUnpackArguments, "", "parses HAProxy logs"},
    {"unpack_aws_alb", parse_unpack_command, true, kUnpackArguments, "",
     "parses AWS load balancer logs"},
    {"unpack_aws_s3", parse_unpack_command, true, kUnpackArguments, "", "parses S3 access logs"},
    {"unpack_w3c", parse_unpack_command, true, "[field=f] [header=\"date time c-ip\"]", "",
     "parses IIS and other W3C logs"},
    {"unpack_nginx_error", parse_unpack_command, true, kUnpackArguments, "",
     "parses nginx error logs"},
    {"unpack_apache_error", parse_unpack_command, true, kUnpackArguments, "",
     "parses Apache error logs"},
    {"unpack_postgres", parse_unpack_command, true, kUnpackArguments, "", "parses PostgreSQL logs"},
    {"unpack_mysql_slow", parse_unpack_command, true, kUnpackArguments, "",
     "parses MySQL slow query logs"},
    {"unpack_redis", parse_unpack_command, true, kUnpackArguments, "", "parses Redis logs"},
    {"unpack_docker", parse_unpack_command, true, kUnpackArguments, "",
     "parses Docker's JSON lines"},
    {"unpack_cri", parse_unpack_command, true, kUnpackArguments, "",
     "parses Kubernetes container logs"},
    {"unpack_cef", parse_unpack_command, true, kUnpackArguments, "", "parses CEF events"},
    {"unpack_leef", parse_unpack_command, true, kUnpackArguments, "", "parses LEEF events"},
    {"unpack_cloudtrail", parse_unpack_command, true, kUnpackArguments, "",
     "parses CloudTrail records"},
};

}  // namespace lynxdb::query
