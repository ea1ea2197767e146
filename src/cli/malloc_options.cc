// What jemalloc reads when it starts. A thread of its own gives freed memory back to the system:
// the threads of an idle server never get to it. Large blocks are kept for a while like all others:
// bodies of requests and their encodings are 8 MB and more, and would else come from the system,
// zeroed, each time. Huge pages: a query with millions of groups spent a third of its time, and of
// the time that its end took, on page faults. A large free block may be split for any request: else
// what a batch of lists gives back joins to one that is too large for the next batch to use.
// An arena for each CPU: a query's threads then reuse what earlier ones freed, which is still in
// the cache. Without a number of arenas, jemalloc refuses that aloud in a process limited to some
// CPUs.
extern "C" {
extern const char* malloc_conf;
const char* malloc_conf =
    "background_thread:true,oversize_threshold:0,thp:always,lg_extent_max_active_fit:63,"
    "percpu_arena:percpu,narenas:1024";
}
