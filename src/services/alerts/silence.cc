#include "services/alerts/silence.h"

#include <algorithm>

#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"
#include "platform/base/wildcard.h"
#include "services/auth/permission.h"

namespace lynxdb::alerts {
namespace {

constexpr std::uint64_t kSilenceVersion = 1;

}  // namespace

static void layout(auto& io, base::MaybeConst<Silence> auto& silence) {
  io(silence.id, silence.audience, silence.rule, silence.group, silence.labels, silence.starts_ns,
     silence.ends_ns, silence.comment, silence.created_by);
}

bool Silence::covers(std::string_view rule_audience, const Rule& candidate) const {
  return (audience.empty() || audience == rule_audience) &&
         (group.empty() || group == candidate.group) &&
         (base::matches_wildcards(rule, candidate.name) ||
          base::matches_wildcards(rule, candidate.alertname()));
}

bool Silence::matches(const Labels& alert_labels) const {
  return std::ranges::all_of(labels, [&](const auto& wanted) {
    const auto found = alert_labels.find(wanted.first);
    return found == alert_labels.end() ? wanted.second.empty() : found->second == wanted.second;
  });
}

std::string encode_silence(const Silence& silence) {
  std::string bytes;
  base::FieldWriter{bytes}(kSilenceVersion, silence);
  return bytes;
}

Result<Silence> decode_silence(std::string_view bytes) {
  base::ByteReader in(bytes);
  std::uint64_t version = 0;
  Silence silence;
  base::FieldReader{in}(version, silence);
  if (in.failed() || version != kSilenceVersion)
    return Error{ErrorCode::kCorruption, "a stored silence is damaged"};
  return silence;
}

}  // namespace lynxdb::alerts
