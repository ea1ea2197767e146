#include "ingest/pipelines/masks/escapes.h"

#include <algorithm>

#include "data/event/parse/json_escapes.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::pipelines {
namespace {

std::size_t append_percent_decoded(std::string_view text, std::string& out) {
  const int byte = base::leading_percent_escape(text);
  out += byte < 0 ? '%' : static_cast<char>(byte);
  return byte < 0 ? 1 : 3;
}

template <typename Append>
std::string without_escapes(std::string_view text, char sign, const Append& append,
                            std::vector<std::size_t>* origins) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t escape = std::min(text.find(sign, at), text.size());
    out += text.substr(at, escape - at);
    for (; origins != nullptr && at < escape; ++at) origins->push_back(at);
    if (escape == text.size()) break;
    at = escape + append(text.substr(escape), out);
    if (origins != nullptr) origins->resize(out.size(), escape);
  }
  if (origins != nullptr) origins->push_back(text.size());
  return out;
}

}  // namespace

std::string unescaped(std::string_view text, std::vector<std::size_t>* origins) {
  return without_escapes(text, '\\', event::append_json_escape, origins);
}

bool has_percent_escape(std::string_view text) {
  for (std::size_t at = 0; (at = text.find('%', at)) != std::string_view::npos; ++at)
    if (base::leading_percent_escape(text.substr(at)) >= 0) return true;
  return false;
}

std::string percent_decoded(std::string_view text, std::vector<std::size_t>* origins) {
  return without_escapes(text, '%', append_percent_decoded, origins);
}

}  // namespace lynxdb::pipelines
