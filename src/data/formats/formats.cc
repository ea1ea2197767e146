#include "data/formats/formats.h"

#include <fmt/format.h>

#include <algorithm>

#include "data/formats/layout.h"
#include "data/formats/readers.h"
#include "platform/base/text.h"

namespace lynxdb::formats {
namespace {

template <bool (*Read)(std::string_view, Fields&)>
Result<Parser> of_reader(const Format& /*format*/, const Options& /*options*/) {
  return Parser(Read);
}

Parser parser_of(Layout layout) {
  return [layout = std::move(layout)](std::string_view text, Fields& fields) {
    return match_layout(layout, text, fields);
  };
}

Result<Parser> of_layout(const Format& format, const Options& /*options*/) {
  return parser_of(TRY(compile_layout(layout_of(format.name))));
}

Result<Parser> of_pattern(const Format& /*format*/, const Options& options) {
  if (options.empty())
    return Error{ErrorCode::kInvalidArgument, "the pattern is missing",
                 R"(pattern="%{ip} %{ms:int}ms %{note:rest}")"};
  return parser_of(TRY(compile_pattern(options.front().second)));
}

constexpr std::string_view kPairOptions[] = {"delim", "assign", "quote", "pairdelim", "kvdelim"};
constexpr std::string_view kW3cOptions[] = {"header"};
constexpr std::string_view kPatternOptions[] = {"pattern"};

constexpr Format kFormats[] = {
    {"json", of_reader<read_json>, Envelopes::kPrefixes},
    {"logfmt", of_reader<read_logfmt>, Envelopes::kAll},
    {"kv", make_pair_parser, Envelopes::kNone, {}, kPairOptions},
    {"pattern", of_pattern, Envelopes::kNone, {}, kPatternOptions},
    {"docker", of_reader<read_docker>, Envelopes::kNone},
    {"cri", of_reader<read_cri>, Envelopes::kNone},
    {"cloudtrail", of_reader<read_cloudtrail>, Envelopes::kPrefixes},
    {"clf", of_layout},
    {"combined", of_layout, Envelopes::kAll, "access logs"},
    {"ingress_nginx", of_layout, Envelopes::kAll, "ingress-nginx access logs"},
    {"traefik", of_layout, Envelopes::kAll, "Traefik access logs"},
    {"envoy", of_layout, Envelopes::kAll, "Envoy access logs"},
    {"haproxy", of_layout, Envelopes::kAll, "HAProxy logs"},
    {"aws_alb", of_layout, Envelopes::kAll, "AWS load balancer logs"},
    {"aws_s3", of_layout, Envelopes::kAll, "S3 access logs"},
    {"w3c", make_w3c_parser, Envelopes::kAll, "IIS logs", kW3cOptions},
    {"nginx_error", of_layout, Envelopes::kAll, "nginx error logs"},
    {"apache_error", of_layout, Envelopes::kAll, "Apache error logs"},
    {"postgres", of_layout, Envelopes::kAll, "PostgreSQL logs"},
    {"mysql_slow", of_reader<read_mysql_slow>, Envelopes::kAll, "MySQL slow query logs"},
    {"redis", of_layout, Envelopes::kAll, "Redis logs"},
    {"cef", of_reader<read_cef>, Envelopes::kAll, "CEF events"},
    {"leef", of_reader<read_leef>, Envelopes::kAll, "LEEF events"},
    {"syslog", of_reader<read_syslog>, Envelopes::kContainers, "syslog messages"},
};

// The innermost text goes first: a lenient format could take a header for its own first columns.
bool parse_within(const Parser& parser, Envelopes envelopes, std::string_view text, Fields& fields,
                  int depth) {
  constexpr int kDepthMax = 3;
  if (envelopes != Envelopes::kNone && depth < kDepthMax) {
    const std::optional<std::string_view> inner = text_inside(text, envelopes, fields);
    if (inner && parse_within(parser, envelopes, *inner, fields, depth + 1)) return true;
  }
  const std::size_t before = fields.size();
  if (parser(text, fields)) return true;
  fields.truncate(before);
  return false;
}

}  // namespace

std::span<const Format> all_formats() { return kFormats; }

const Format* find_format(std::string_view name) {
  const auto* const found = std::ranges::find(kFormats, name, &Format::name);
  return found == std::end(kFormats) ? nullptr : found;
}

Result<Parser> make_parser(std::string_view name, const Options& options) {
  const Format* format = find_format(name);
  if (format == nullptr)
    return Error{ErrorCode::kInvalidArgument, fmt::format("unknown format '{}'", name)};
  for (const auto& [option, value] : options)
    if (std::ranges::count(format->options, option) == 0)
      return Error{ErrorCode::kInvalidArgument, fmt::format("{} has no option '{}'", name, option)};
  Parser parser = TRY(format->make(*format, options));
  return Parser([parser = std::move(parser), format](std::string_view text, Fields& fields) {
    return parse_within(parser, format->envelopes, base::without_line_end(text), fields, 0);
  });
}

}  // namespace lynxdb::formats
