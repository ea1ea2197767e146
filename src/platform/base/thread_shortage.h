// Remembers that the system refused to start a thread, so that the status can say why tasks are
// late. Thread-safe.
#pragma once

#include <optional>

#include "platform/base/problems.h"

namespace lynxdb::base {

void note_thread_shortage();
// The problem lasts for a minute after each refusal.
std::optional<Problem> thread_shortage();

}  // namespace lynxdb::base
