// For tests: a sender on loopback, and waiting for what it causes.
#pragma once

#include <arpa/inet.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <thread>

namespace lynxdb::server::sockets::testing {

inline bool eventually(const std::function<bool()>& holds) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (!holds()) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
  return true;
}

inline sockaddr_in loopback(std::uint16_t port) {
  return {.sin_family = AF_INET,
          .sin_port = htons(port),
          .sin_addr = {htonl(INADDR_LOOPBACK)},
          .sin_zero = {}};
}

class Sender {
 public:
  explicit Sender(std::uint16_t port, int type = SOCK_STREAM)
      : descriptor_(::socket(AF_INET, type | SOCK_CLOEXEC, 0)) {
    const sockaddr_in address = loopback(port);
    is_connected_ =
        ::connect(descriptor_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  }
  ~Sender() { ::close(descriptor_); }
  Sender(const Sender&) = delete;
  Sender& operator=(const Sender&) = delete;

  int descriptor() const { return descriptor_; }
  bool is_connected() const { return is_connected_; }
  void send(std::string_view bytes) const {
    ::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  }
  bool has_news(int patience_ms = 0) const {
    pollfd watched{.fd = descriptor_, .events = POLLIN, .revents = 0};
    return ::poll(&watched, 1, patience_ms) > 0;
  }
  // What comes next; "" when the server has ended the connection.
  std::string receive() const {
    if (!has_news(60'000)) return "nothing came";
    std::array<char, 4096> bytes{};
    const ssize_t size = ::recv(descriptor_, bytes.data(), bytes.size(), 0);
    return {bytes.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
  }

 private:
  const int descriptor_;
  bool is_connected_ = false;
};

}  // namespace lynxdb::server::sockets::testing
