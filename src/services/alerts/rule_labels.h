// Keeps alerts apart when a rule's own label has the name of one of their keys.
#pragma once

#include "services/alerts/rule.h"

namespace lynxdb::alerts {

// For each key that such a label hides, the label that holds its value instead: `exported_host`
// for `host`. A label whose template includes the key hides nothing.
// The keys of a LogQL rule are known only from an alert's `keys`.
Labels displaced_keys(const Rule& rule, const Labels& keys = {});

}  // namespace lynxdb::alerts
