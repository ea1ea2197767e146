// Preloaded into a server: delays writes and syncs of the files below SLOW_DISK_DIRECTORY. The file
// SLOW_DISK_DELAYS holds two longs, the milliseconds for each write and for each sync. Lowering a
// delay also releases the calls that are waiting.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { kWrite, kSync };

static const long no_delays[2] = {0, 0};
static const volatile long* delays_ms = no_delays;
static const char* directory;

__attribute__((constructor)) static void map_delays(void) {
  const char* path = getenv("SLOW_DISK_DELAYS");
  directory = getenv("SLOW_DISK_DIRECTORY");
  const int file = path == NULL || directory == NULL ? -1 : open(path, O_RDONLY);
  if (file < 0) return;
  const void* mapped = mmap(NULL, sizeof no_delays, PROT_READ, MAP_SHARED, file, 0);
  if (mapped != MAP_FAILED) delays_ms = mapped;
  close(file);
}

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void delay(int file, int kind) {
  if (delays_ms[kind] == 0) return;
  char link[40];
  char path[512] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (readlink(link, path, sizeof path - 1) < 0 || strstr(path, directory) != path) return;
  for (const long began_ms = now_ms(); now_ms() - began_ms < delays_ms[kind];) usleep(10000);
}

ssize_t write(int file, const void* bytes, size_t size) {
  delay(file, kWrite);
  return syscall(SYS_write, file, bytes, size);
}

int fdatasync(int file) {
  delay(file, kSync);
  return (int)syscall(SYS_fdatasync, file);
}

int fsync(int file) {
  delay(file, kSync);
  return (int)syscall(SYS_fsync, file);
}
