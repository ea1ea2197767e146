// What jemalloc reads when it starts. A thread of its own gives freed memory back to the system:
// the threads of an idle server never get to it. Large blocks are kept for a while like all others:
// bodies of requests and their encodings are 8 MB and more, and would else come from the system,
// zeroed, each time. Huge pages: a query with millions of groups spent a third of its time, and of
// the time that its end took, on page faults. A large free block may be split for any request: else
// what a batch of lists gives back joins to one that is too large for the next batch to use.
// An arena for each CPU: a query's threads then reuse what earlier ones freed, which is still in
// the cache. Without a number of arenas, jemalloc refuses that aloud in a process limited to some
// CPUs.
#include <sys/syscall.h>
#include <unistd.h>

#define LYNXDB_MALLOC_OPTIONS                                                           \
  "background_thread:true,oversize_threshold:0,thp:always,lg_extent_max_active_fit:63," \
  "percpu_arena:percpu,narenas:"

extern "C" {
extern const char* malloc_conf;
const char* malloc_conf = LYNXDB_MALLOC_OPTIONS "1024";
}

namespace {

// The first query's mallctl() takes 37 KB for each arena, used or not. The kernel refuses a mask
// that is too short for any possible CPU, which tells how many arenas are enough.
void limit_malloc_arenas(int /*argc*/, char** /*argv*/, char** /*envp*/) {
  unsigned char mask[256 / 8];
  if (syscall(SYS_sched_getaffinity, 0, 64 / 8, mask) > 0)
    malloc_conf = LYNXDB_MALLOC_OPTIONS "64";
  else if (syscall(SYS_sched_getaffinity, 0, sizeof mask, mask) > 0)
    malloc_conf = LYNXDB_MALLOC_OPTIONS "256";
}

// Runs before any library can allocate.
[[gnu::used, gnu::section(".preinit_array")]] constexpr auto kLimitMallocArenas =
    &limit_malloc_arenas;

}  // namespace
