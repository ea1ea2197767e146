// Another name for base::ThreadPool, which new code uses directly.
#pragma once

#include "platform/base/thread_pool.h"

namespace lynxdb::ingest {

using WorkQueue = base::ThreadPool;

}  // namespace lynxdb::ingest
