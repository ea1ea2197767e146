#include "server/http/message.h"

#include <algorithm>
#include <array>
#include <boost/beast/http/status.hpp>
#include <utility>

#include "platform/base/percent_encoding.h"
#include "platform/base/text.h"

namespace lynxdb::server {

constexpr std::array<std::string_view, 8> kMethodNames{"GET",   "HEAD",   "POST",    "PUT",
                                                       "PATCH", "DELETE", "OPTIONS", "OTHER"};

std::string_view to_string(Method method) { return kMethodNames[std::to_underlying(method)]; }

Method method_named(std::string_view name) {
  const auto found = std::find(kMethodNames.begin(), kMethodNames.end() - 1, name);
  return static_cast<Method>(found - kMethodNames.begin());
}

std::optional<std::string_view> Headers::find(std::string_view name) const {
  for (const auto& [known, value] : fields_)
    if (base::equal_ignoring_case(known, name)) return value;
  return std::nullopt;
}

const std::string* Parameters::find(std::string_view name) const {
  for (const auto& [known, value] : values_)
    if (known == name) return &value;
  return nullptr;
}

std::string_view Parameters::get(std::string_view name) const {
  const std::string* value = find(name);
  return value == nullptr ? std::string_view() : *value;
}

Parameters parse_query_string(std::string_view text) {
  Parameters parameters;
  while (!text.empty()) {
    std::string_view pair = base::take_until(text, '&');
    if (pair.empty()) continue;
    const std::string_view name = base::take_until(pair, '=');
    parameters.add(base::percent_decode(name, base::PlusSign::kSpace),
                   base::percent_decode(pair, base::PlusSign::kSpace));
  }
  return parameters;
}

Result<> set_target(std::string_view target, Request& request) {
  for (const std::string_view scheme : {"http://", "https://"}) {
    if (!target.starts_with(scheme)) continue;
    const std::size_t slash = target.find('/', scheme.size());
    target = slash == std::string_view::npos ? "/" : target.substr(slash);
  }
  if (!target.starts_with('/') && target != "*")
    return Error{ErrorCode::kInvalidArgument, "the request target must begin with '/'"};
  target = target.substr(0, target.find('#'));
  const std::size_t question = std::min(target.find('?'), target.size());
  request.path = target.substr(0, question);
  if (question < target.size()) request.query = parse_query_string(target.substr(question + 1));
  return {};
}

std::string_view reason_phrase(int status) {
  return boost::beast::http::obsolete_reason(static_cast<boost::beast::http::status>(status));
}

}  // namespace lynxdb::server
