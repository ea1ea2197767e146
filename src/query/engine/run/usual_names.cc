#include "query/engine/run/usual_names.h"

#include <algorithm>
#include <utility>

#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::query {
namespace {

struct Meaning {
  std::string_view names;  // Each between spaces.
  std::string_view built_in{};
};

constexpr Meaning kMeanings[] = {
    {" app_name process process_name proc program prog app appname application service daemon "
     "ident tag syslog_identifier "},
    {" procid pid process_id "},
    {" message msg text line raw log body content ", "_raw"},
    {" level severity log_level loglevel lvl priority ", "_level"},
    {" time timestamp @timestamp ts date datetime ", "_time"},
    {" file filename logfile ", "_source"},
    {" host hostname host_name machine "},
    {" client_ip clientip ip src src_ip source_ip remote_addr remote_ip remote_host rhost client "
     "c_ip "},
    {" user username user_name remote_user "},
    {" status status_code statuscode http_status response_code elb_status_code sc_status "},
    {" method http_method request_method verb cs_method "},
    {" uri url path uri_path request_uri cs_uri_stem "},
    {" bytes size body_bytes_sent bytes_sent bytes_out sent_bytes "},
    {" user_agent useragent http_user_agent agent cs_user_agent "},
    {" referer referrer http_referer "},
    {" duration duration_ms latency response_time request_time time_taken total_time query_time tt "
     "target_processing_time "},
};

bool has_word(const Meaning& meaning, std::string_view name) {
  return meaning.names.find(" " + spl2::to_lower(name) + " ") != std::string_view::npos;
}

}  // namespace

std::string usual_name_for(std::string_view name, std::span<const std::string_view> known) {
  for (const Meaning& meaning : kMeanings) {
    if (!has_word(meaning, name)) continue;
    const auto other =
        std::ranges::find_if(known, [&](std::string_view each) { return has_word(meaning, each); });
    return std::string(other == known.end() ? meaning.built_in : *other);
  }
  return "";
}

std::string_view date_part_expression(std::string_view name) {
  constexpr std::pair<std::string_view, std::string_view> kParts[] = {
      {"date_second", R"(tonumber(strftime(_time, "%S")))"},
      {"date_minute", R"(tonumber(strftime(_time, "%M")))"},
      {"date_hour", R"(tonumber(strftime(_time, "%H")))"},
      {"date_mday", R"(tonumber(strftime(_time, "%d")))"},
      {"date_wday", R"(lower(strftime(_time, "%A")))"},
      {"date_month", R"(lower(strftime(_time, "%B")))"},
      {"date_year", R"(tonumber(strftime(_time, "%Y")))"},
  };
  for (const auto& [part, expression] : kParts)
    if (part == name) return expression;
  return {};
}

}  // namespace lynxdb::query
