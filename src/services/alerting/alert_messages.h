// Turns a rule's notices and firing alerts into messages for receivers.
#pragma once

#include <string>

#include "services/alerting/rule_table.h"
#include "services/notify/message.h"

namespace lynxdb::alerting {

// Without samples. `base_url` may be empty, and then there are no links.
notify::Message message_of(const RuleSlot& slot, const alerts::Notice& notice,
                           const std::string& base_url);

// What webhooks and PagerDuty know the alert by.
std::string fingerprint_of(const RuleSlot& slot, const alerts::Alert& alert);

// The alerts that receivers know to be firing, for those that need reminders.
notify::Message firing_set_of(const RuleSlot& slot, const std::string& base_url);

// How labels name a restricted audience.
std::string owner_name(const std::string& audience);

}  // namespace lynxdb::alerting
