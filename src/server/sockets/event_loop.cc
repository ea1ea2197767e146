#include "server/sockets/event_loop.h"

#include <unistd.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>

namespace lynxdb::server::sockets {

namespace asio = boost::asio;
using boost::system::error_code;

struct EventLoop::Impl {
  asio::io_context context{1};
};

EventLoop::EventLoop() : impl_(std::make_unique<Impl>()) {}
EventLoop::~EventLoop() = default;

void EventLoop::run() {
  const auto work = asio::make_work_guard(impl_->context);
  impl_->context.run();
}

void EventLoop::stop() { impl_->context.stop(); }

void EventLoop::post(Task task) { asio::post(impl_->context, std::move(task)); }

void EventLoop::after(std::chrono::nanoseconds delay, Task task) {
  const auto timer = std::make_shared<asio::steady_timer>(impl_->context, delay);
  timer->async_wait([timer, task = std::move(task)](const error_code&) { task(); });
}

struct Socket::Impl : std::enable_shared_from_this<Impl> {
  using Descriptor = asio::posix::stream_descriptor;

  explicit Impl(asio::io_context& context) : descriptor(context) {}

  void wait(Descriptor::wait_type what, bool& is_waiting, EventLoop::Task task) {
    if (std::exchange(is_waiting, true)) return;
    descriptor.async_wait(
        what, [self = shared_from_this(), &is_waiting, task = std::move(task)](const error_code&) {
          is_waiting = false;
          if (self->descriptor.is_open()) task();
        });
  }

  Descriptor descriptor;
  bool waits_to_read = false;
  bool waits_to_write = false;
};

// One that the system refuses to watch is never told ready, and ends as a silent one does.
Socket::Socket(EventLoop& loop, int descriptor)
    : descriptor_(descriptor), impl_(std::make_shared<Impl>(loop.impl_->context)) {
  error_code ignored;
  (void)impl_->descriptor.assign(descriptor, ignored);
}

Socket::~Socket() {
  if (!impl_->descriptor.is_open()) ::close(descriptor_);
  error_code ignored;
  (void)impl_->descriptor.close(ignored);
}

void Socket::when_readable(EventLoop::Task task) {
  impl_->wait(Impl::Descriptor::wait_read, impl_->waits_to_read, std::move(task));
}

void Socket::when_writable(EventLoop::Task task) {
  impl_->wait(Impl::Descriptor::wait_write, impl_->waits_to_write, std::move(task));
}

}  // namespace lynxdb::server::sockets
