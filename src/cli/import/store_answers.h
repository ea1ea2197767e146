// Reads the JSON answers of a log store as slices of their text, so that values stay as written.
// All functions accept any bytes.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/client/http_client.h"

namespace lynxdb::cli::answers {

// Of a failure's HTTP status, or 0 for none: kUnavailable if a retry may help.
ErrorCode code_of(int status);
// The body of a success, which begins with a whole JSON object. Errors: code_of(), kParse.
Result<std::string> body_of(Result<client::Response> response);
Error unexpected(std::string_view what);

// Empty if there is no such member.
std::string_view at(std::string_view object, std::initializer_list<std::string_view> path);
std::vector<std::string_view> elements(std::string_view array);
// Decoded; empty for other types.
std::string text(std::string_view string);
// Also from a string of digits. Errors: kParse, also if it is negative.
Result<std::int64_t> natural(std::string_view number);
// Appends JSON without its line breaks and tabs.
void append_inline(std::string_view json, std::string& out);

std::string quote(std::string_view text);
std::string iso_time(std::int64_t ns);

}  // namespace lynxdb::cli::answers
