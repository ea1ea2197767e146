// Reads server-sent events, in whatever pieces they come.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::client {

struct ServerEvent {
  std::string name;
  std::string data;
  std::string id;  // "": the one before stays.
};

// Belongs to one thread and one connection. An event that is cut off is none.
class EventSource {
 public:
  explicit EventSource(std::function<Result<>(const ServerEvent&)> on_event)
      : on_event_(std::move(on_event)) {}

  // Errors: those of `on_event`; kOutOfBudget for an event of more than 256 MB.
  Result<> add(std::string_view bytes);

 private:
  Result<> take_line(std::string_view line);

  const std::function<Result<>(const ServerEvent&)> on_event_;
  std::string line_;
  ServerEvent event_;
};

}  // namespace lynxdb::client
