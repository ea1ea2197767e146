// A request body that is worked on while it comes in, however long it is.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "server/http/errors.h"
#include "server/http/message.h"

namespace lynxdb::server {

// One request. Called on its connection's thread, which it must not keep, and never between work()
// and its `done`. Nothing more is read meanwhile, so the sender is slowed down to its pace.
class Upload {
 public:
  struct Step {
    enum class Next : std::uint8_t {
      kPiece,  // Never after the last one.
      kAgain,  // Not now: work() is called again after a pause, until it is time to give up.
      kRefusal,
      kAnswer,
    };
    Next next = Next::kPiece;
    ApiError refusal{.message = {}};  // Of kAgain and kRefusal.
    Response answer{};
  };
  using Done = std::function<void(Step)>;

  virtual ~Upload() = default;

  // The next bytes of the body. A body that breaks off has no last piece.
  virtual void take(std::string piece, bool is_last) = 0;
  // `done` is called once, on any thread, perhaps when the connection is gone.
  virtual void work(Done done) = 0;
  // Why it must end here, though it was let in. Asked before each read and each try.
  virtual std::optional<ApiError> objection() = 0;
  // What it keeps from one piece to the next.
  virtual std::size_t held_bytes() const = 0;
};

}  // namespace lynxdb::server
