#include "services/host/quotations.h"

#include <algorithm>
#include <chrono>

#include "data/event/json_object.h"
#include "services/deletes/erased_values.h"
#include "services/host/services.h"

namespace lynxdb::services {
namespace {

// Its other members are the server's own words and numbers.
bool activity_quotes(const deletes::ErasedValues& values, std::string_view json) {
  const auto members = event::read_json_object(json, event::RepeatedMember::kLastWins);
  return !members || std::ranges::any_of(*members, [&](const event::JsonMember& member) {
    if (member.name != "query" && member.name != "error") return false;
    const std::string text = member.value.is_null() ? member.json : event::text(member.value);
    return values.redact(text) != text;
  });
}

bool has_quotations(Services& services, const deletes::ErasedValues& values) {
  bool is_found = false;
  services.shippers->redact([&](std::string_view text) {
    is_found = is_found || values.redact(text) != text;
    return std::string(text);
  });
  services.activities.forget([&](std::string_view json) {
    is_found = is_found || activity_quotes(values, json);
    return false;
  });
  return is_found;
}

Result<> remove_quotations(Services& services, const deletes::ErasedValues& values,
                           const std::set<std::string>& sources) {
  const std::string redacted(deletes::kRedacted);
  TRY(services.usage.rename_sources(sources, redacted));
  services.shippers->redact([&](std::string_view text) {
    return sources.contains(std::string(text)) ? redacted : values.redact(text);
  });
  services.activities.forget([&](std::string_view json) { return activity_quotes(values, json); });
  services.authority.audit()->note_erasure(
      [values](std::string_view text) { return values.redact(text); });
  if (services.authority.audit()->drain(std::chrono::seconds(2))) return {};
  return Error{ErrorCode::kUnavailable, "its audit records have not been stored yet"};
}

}  // namespace

deletes::Quotations quotations_of(Services& services) {
  return {.sources = [&services] { return services.usage.sources(); },
          .has = std::bind_front(has_quotations, std::ref(services)),
          .redact = std::bind_front(remove_quotations, std::ref(services))};
}

}  // namespace lynxdb::services
