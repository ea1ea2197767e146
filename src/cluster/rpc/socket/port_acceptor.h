// Listens at the cluster port, and hands each connection on once its first byte tells what it is.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "platform/base/runtime.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {

class PortAcceptor {
 public:
  // Takes over a non-blocking connection, from which nothing has been read. It must not block.
  using Serve = std::function<void(int listener, int connection, char first_byte)>;

  ~PortAcceptor();

  // Returns the port, also if `address` has port 0. Errors: kIo, with only the cause.
  Result<int> bind(const std::string& address);
  void start(Serve serve);

 private:
  struct Arrival {
    int listener = -1;
    int connection = -1;
    base::SteadyTime deadline;
  };

  void run(const Serve& serve);
  void accept_from(int listener);

  std::vector<int> listeners_;
  std::deque<Arrival> arrivals_;  // Have sent nothing yet.
  std::atomic<bool> stopping_{false};
  base::Thread thread_;
};

}  // namespace lynxdb::cluster
