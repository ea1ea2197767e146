// What a node of a cluster tells people, and how it ends itself.
#pragma once

#include <functional>
#include <string_view>

#include "node/instance.h"
#include "platform/base/problems.h"
#include "platform/base/result.h"

namespace lynxdb::node {

// Thread-safe.
class NodeLog {
 public:
  explicit NodeLog(Log log) : log_(std::move(log)) {}

  void note(std::string_view text) const { log_(Severity::kInfo, text); }
  void warn(std::string_view text) const { log_(Severity::kWarning, text); }
  void fail(std::string_view text) const { log_(Severity::kError, text); }
  // For options that take a function; it does not outlive this.
  std::function<void(std::string_view)> at(Severity severity) const {
    return [this, severity](std::string_view text) { log_(severity, text); };
  }
  const Log& all() const { return log_; }
  // Where components report lasting problems.
  base::Problems& problems() const { return problems_; }

  // To go on would be to answer from a log, or from metadata, that is not what it should be. The
  // others take over.
  [[noreturn]] void end(const Error& error) const;

 private:
  const Log log_;
  mutable base::Problems problems_;
};

}  // namespace lynxdb::node
