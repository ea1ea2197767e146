#include "ingest/usage/limits.h"

namespace lynxdb::usage {

std::string_view to_string(Subject::Kind kind) {
  return kind == Subject::Kind::kIndex ? "index" : "key";
}

Limit Limits::of(const Subject& subject) const {
  Limit limit;
  if (settings.empty()) return limit;
  const auto override_with = [&](const std::string& name) {
    const auto found = settings.find({subject.kind, name});
    if (found == settings.end()) return;
    const LimitSettings& given = found->second;
    limit = {given.bytes_per_second.value_or(limit.bytes_per_second),
             given.daily_bytes.value_or(limit.daily_bytes), given.queries.value_or(limit.queries),
             given.drops.value_or(limit.drops)};
  };
  for (std::size_t size = 0; size <= subject.name.size(); ++size)
    override_with(subject.name.substr(0, size) + '*');
  override_with(subject.name);
  return limit;
}

}  // namespace lynxdb::usage
