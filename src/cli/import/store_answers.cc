#include "cli/import/store_answers.h"

#include <algorithm>
#include <utility>

#include "data/event/value.h"
#include "data/input/json_members.h"
#include "platform/base/json.h"
#include "platform/base/numbers.h"
#include "platform/client/server_error.h"

namespace lynxdb::cli::answers {

Error unexpected(std::string_view what) {
  return {ErrorCode::kParse, "unexpected response: " + std::string(what)};
}

ErrorCode code_of(int status) {
  if (status == 0 || status == 408 || status == 429 || status >= 500)
    return ErrorCode::kUnavailable;
  return status == 401 || status == 403 ? ErrorCode::kForbidden : ErrorCode::kInvalidArgument;
}

Result<std::string> body_of(Result<client::Response> response) {
  if (!response.has_value()) return std::move(response).error();
  if (response->ok()) {
    event::JsonReader reader(response->body);
    if (!input::take_value(reader).starts_with('{')) return unexpected("it is not a JSON object");
    return std::move(response->body);
  }
  const client::ServerError error = client::read_server_error(*response);
  return Error{code_of(response->status), error.message, error.suggestion};
}

std::string_view at(std::string_view object, std::initializer_list<std::string_view> path) {
  for (const std::string_view wanted : path) {
    object.remove_prefix(std::min(object.find_first_not_of(" \t\r\n"), object.size()));
    input::for_each_member(std::exchange(object, ""),
                           [&](std::string_view name, std::string_view value) {
                             if (name == wanted) object = value;
                           });
  }
  return object;
}

std::vector<std::string_view> elements(std::string_view array) {
  std::vector<std::string_view> values;
  input::for_each_element(array, [&](std::string_view value) { values.push_back(value); });
  return values;
}

std::string text(std::string_view string) {
  if (string.size() < 2 || !string.starts_with('"')) return {};
  if (string.find('\\') != std::string_view::npos) return base::Json(string).text();
  return std::string(string.substr(1, string.size() - 2));
}

Result<std::int64_t> natural(std::string_view number) {
  if (number.size() > 1 && number.starts_with('"')) number = number.substr(1, number.size() - 2);
  if (std::int64_t value = 0; base::read_number(number, value) && value >= 0) return value;
  return unexpected("a count or a time is missing");
}

void append_inline(std::string_view json, std::string& out) {
  out += json;
  std::replace_if(
      out.end() - std::ssize(json), out.end(), [](unsigned char c) { return c < ' '; }, ' ');
}

std::string quote(std::string_view text) {
  std::string json;
  event::append_json_string(text, json);
  return json;
}

std::string iso_time(std::int64_t ns) {
  std::string time;
  event::append_timestamp(ns, time);
  return time;
}

}  // namespace lynxdb::cli::answers
