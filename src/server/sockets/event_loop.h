// What the thread of a port waits with. Boost.Asio, which is slow to compile, stays behind it.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

namespace lynxdb::server::sockets {

using Instant = std::chrono::steady_clock::time_point;

// Tasks run on the thread that calls run(). Those that have not run by stop() never do.
class EventLoop {
 public:
  using Task = std::function<void()>;

  EventLoop();
  ~EventLoop();

  void run();
  // These two are thread-safe.
  void stop();
  void post(Task task);

  void after(std::chrono::nanoseconds delay, Task task);

 private:
  friend class Socket;
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Owns a descriptor that does not block. Its loop must outlive it. A task runs once, and may still
// run after the socket is gone.
class Socket {
 public:
  Socket(EventLoop& loop, int descriptor);
  ~Socket();

  int descriptor() const { return descriptor_; }
  // Nothing happens while a task waits for the same already.
  void when_readable(EventLoop::Task task);
  void when_writable(EventLoop::Task task);

 private:
  struct Impl;
  const int descriptor_;
  std::shared_ptr<Impl> impl_;
};

}  // namespace lynxdb::server::sockets
