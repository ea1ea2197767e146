// `patterns` on stored events reads twice: it counts templates without building the messages, and
// then builds only the newest message of each pattern.
#pragma once

#include "query/engine/run/rereading.h"

namespace lynxdb::query {

// The rows of `command`. `templates` are those of the same with `similar=0 samples=false`.
OperatorPtr with_samples(OperatorPtr templates, const spl2::PatternsCommand& command,
                         const Rereading& parts);

}  // namespace lynxdb::query
