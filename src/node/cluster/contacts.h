// Which of the other nodes this one hears, since when not, and why they take no events: what it
// sees itself, however old the metadata is that it goes by.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/problems.h"
#include "storage/store/trouble.h"

namespace lynxdb::node {

// Times are boot_time_ms().
struct Contact {
  std::optional<std::int64_t> heard_ms;   // When it answered last; nothing: never yet.
  std::optional<std::int64_t> missed_ms;  // Since then it has not answered.
  int misses = 0;                         // Questions in a row without an answer.
  bool is_silent = false;                 // For so long that it is no delay.
  bool is_starting = false;               // It answers, and has not opened its copies yet.
  std::optional<storage::Trouble> trouble;
  std::vector<base::Problem> problems{};

  // The last question got no report. A node also seems to start while only its greeting gets
  // through, since that has a connection of its own.
  bool is_unreached() const { return missed_ms || is_starting; }
};
using ContactsByNode = std::map<metadata::NodeId, Contact>;

// One thread. Silence is judged by questions that nobody answered: who did not ask for a while, as
// it slept, knows nothing.
class Contacts {
 public:
  explicit Contacts(std::chrono::milliseconds silence) : silence_(silence) {}

  void answered(metadata::NodeId node, std::int64_t now_ms, std::optional<storage::Trouble> trouble,
                std::vector<base::Problem> problems = {});
  void starts(metadata::NodeId node, std::int64_t now_ms);
  void missed(metadata::NodeId node, std::int64_t asked_ms);
  // Nodes that were removed are forgotten. Where so many are missing that no majority is left, each
  // is silent with its second miss: nobody can agree to go on without them.
  void compare(const metadata::State& state);
  // A node has missed a question, and the next one will tell more.
  bool is_in_doubt() const;

  const ContactsByNode& all() const { return all_; }

 private:
  static void fall_silent(Contact& contact);

  const std::chrono::milliseconds silence_;
  ContactsByNode all_;
};

}  // namespace lynxdb::node
