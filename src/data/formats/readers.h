// The formats that no layout describes. Readers are Parsers, except that they may leave fields
// behind when they return false.
#pragma once

#include <optional>
#include <string_view>

#include "data/formats/formats.h"

namespace lynxdb::formats {

// envelopes.cc
bool read_syslog(std::string_view text, Fields& fields);
bool read_cri(std::string_view text, Fields& fields);
// The line inside the outermost envelope, if there is one. It may be kept by the arena of `fields`.
std::optional<std::string_view> text_inside(std::string_view text, Envelopes envelopes,
                                            Fields& fields);

// json_fields.cc
bool read_json(std::string_view text, Fields& fields);
bool read_docker(std::string_view text, Fields& fields);
bool read_cloudtrail(std::string_view text, Fields& fields);

// pairs.cc
bool read_logfmt(std::string_view text, Fields& fields);
Result<Parser> make_pair_parser(const Format& format, const Options& options);

// security_events.cc
bool read_cef(std::string_view text, Fields& fields);
bool read_leef(std::string_view text, Fields& fields);

bool read_mysql_slow(std::string_view text, Fields& fields);
Result<Parser> make_w3c_parser(const Format& format, const Options& options);

}  // namespace lynxdb::formats
