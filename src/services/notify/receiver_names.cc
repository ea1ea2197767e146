#include "services/notify/receiver_names.h"

#include <algorithm>

#include "services/auth/audience.h"
#include "services/notify/text.h"

namespace lynxdb::notify {

std::string qualified_receiver_name(std::string_view audience, const std::string& name) {
  if (audience.empty()) return name;
  const std::string team(auth::team_of(audience));
  return (team.empty() ? "~" + stable_hash(audience) : team) + "/" + name;
}

Result<const config::ReceiverConfig*> find_receiver(
    std::span<const config::ReceiverConfig> receivers, std::string_view audience,
    const std::string& name) {
  auto found = std::ranges::find(receivers, qualified_receiver_name(audience, name),
                                 &config::ReceiverConfig::name);
  if (found == receivers.end())
    found = std::ranges::find(receivers, name, &config::ReceiverConfig::name);
  if (found == receivers.end() || name.contains('/'))
    return Error{ErrorCode::kNotFound, "there is no receiver '" + one_line(name, 100) + "'",
                 "define it with `lynxdb apply`, or name another"};
  if (auth::is_open_to_audience(found->teams, audience)) return &*found;
  return Error{ErrorCode::kForbidden, "receiver '" + name + "' is restricted to other teams",
               "use another receiver, or have your team added to its `teams`"};
}

}  // namespace lynxdb::notify
