// Why a node last refused to run, kept in its data_dir for `lynxdb doctor`. Only a start can tell a
// rolled-back cluster from one stale node, or find every kind of damage to the log.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::node {

struct Refusal {
  bool is_log_damage = false;
  bool is_rollback = false;
};

// Saves the message and advice with which the node exits, if they are about one of these.
Result<> save_refusal(io::FileSystem& files, const std::string& directory, std::string_view text);
Result<> clear_refusal(io::FileSystem& files, const std::string& directory);
Result<Refusal> read_refusal(io::FileSystem& files, const std::string& directory);

}  // namespace lynxdb::node
