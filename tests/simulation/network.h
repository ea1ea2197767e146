// The simulated network. Like TCP with keepalives, a connection delivers in order, delays its
// packets while its route is cut, and breaks after four seconds of silence.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "cluster/rpc/network.h"
#include "tests/simulation/scheduler.h"

namespace lynxdb::simulation {

// What a cut loses of the connections that one machine opens to another.
enum class Loss : std::uint8_t { kRequests, kReplies };

// Machines are named by the address of their cluster port.
class Switch {
 public:
  struct Connection;
  using ConnectionPtr = std::shared_ptr<Connection>;

  Switch(Scheduler& scheduler, std::uint64_t seed) : scheduler_(scheduler), random_(seed) {}

  // The network as one process sees it. Lives as long as the switch.
  cluster::Network& attach(const std::string& machine, Scheduler::Process& process);
  // After the process has died. Its peers are told if its machine still has power.
  void detach(const Scheduler::Process& process);

  // Cuts nest: each needs its own mend().
  void cut(const std::string& from, const std::string& to, Loss loss);
  void mend(const std::string& from, const std::string& to, Loss loss);
  // A wrong MTU: a large message to or from the machine stalls its connection. Calls nest.
  void set_drops_large_packets(const std::string& machine, bool drops);
  void set_powered(const std::string& machine, bool has_power);
  // A paused process answers no keepalive. Call it whenever one is paused or resumed.
  void review_connections();
  void reset_connections(const std::string& machine);
  void set_latency_max(Time latency) { latency_max_ = latency; }

 private:
  class Calls;
  class Endpoint;
  class Listener;
  class Replies;
  class Stream;
  using Route = std::tuple<std::string, std::string, Loss>;

  bool is_cut(const std::string& from, const std::string& to, Loss loss) const;
  cluster::PortState port_state(const std::string& from, const std::string& to) const;
  Time latency();
  // Null if the other side does not answer.
  ConnectionPtr connect(const Endpoint& client, const std::string& address);
  void send(const ConnectionPtr& connection, Loss direction, std::size_t size_bytes,
            std::function<void()> deliver);
  bool is_stalled(const Connection& connection, Loss direction) const;
  void deliver_due(const ConnectionPtr& connection, Loss direction);
  void review(const ConnectionPtr& connection);
  void close(Connection& connection);
  // Runs `handle` on a thread of the server, unless that has stopped listening.
  void serve(const ConnectionPtr& connection, std::function<void(cluster::PortHandler&)> handle);

  Scheduler& scheduler_;
  base::Random random_;
  Time latency_max_ = std::chrono::milliseconds(1);
  std::list<std::shared_ptr<Endpoint>> endpoints_;
  std::map<std::string, Listener*> listeners_;
  std::map<Route, int> cuts_;
  std::multiset<std::string> drops_large_packets_;
  std::map<std::string, bool> is_off_;
  std::list<ConnectionPtr> connections_;
};

}  // namespace lynxdb::simulation
