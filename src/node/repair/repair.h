// The one step that `lynxdb doctor` proposes.
#pragma once

#include <string>

namespace lynxdb::node {

// In a command, this stands for the user's backups.
inline constexpr const char* kBackupLocation = "BACKUP_LOCATION";

struct Repair {
  std::string problem;
  std::string before{};  // What to check or do first, including any way that loses less.
  std::string command;   // Without "lynxdb", --config and --server.
  std::string loses = "nothing";
  std::string after{};
  bool calls_server = false;
};

struct StoppedNode;

// A pure function. Unless the findings prove that more is needed, it proposes a plain start.
Repair repair_stopped_node(const StoppedNode& node);

// Of a cluster whose segments a rebuild has taken.
Repair takeover_repair(const std::string& cluster_id);

}  // namespace lynxdb::node
