// Preloaded into a server: its wall clock is ahead by the seconds that the file CLOCK_SHIFT holds as
// a long, now; all other clocks are right.
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static const long right = 0;
static const volatile long* shift_s = &right;

__attribute__((constructor)) static void map_shift(void) {
  const char* path = getenv("CLOCK_SHIFT");
  const int file = path == NULL ? -1 : open(path, O_RDONLY);
  if (file < 0) return;
  const void* mapped = mmap(NULL, sizeof(long), PROT_READ, MAP_SHARED, file, 0);
  if (mapped != MAP_FAILED) shift_s = mapped;
  close(file);
}

int clock_gettime(clockid_t clock, struct timespec* time) {
  const int result = (int)syscall(SYS_clock_gettime, clock, time);
  if (result == 0 && clock == CLOCK_REALTIME) time->tv_sec += *shift_s;
  return result;
}

// Abseil reads this one to turn a timeout into a deadline.
int gettimeofday(struct timeval* time, void* zone) {
  const int result = (int)syscall(SYS_gettimeofday, time, zone);
  if (result == 0) time->tv_sec += *shift_s;
  return result;
}
