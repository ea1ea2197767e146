#include "server/http/upload_pump.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "platform/base/mutex.h"

namespace lynxdb::server {
namespace {

using namespace std::chrono_literals;
using Next = Upload::Step::Next;

constexpr std::size_t kUploadPieceBytes = 1U << 20U;
constexpr std::size_t kUploadStepBytes = 64U << 10U;
// The piece, what the upload makes of it, and its events.
constexpr std::size_t kCopiesOfAPiece = 3;
// How long what has come waits for more.
constexpr std::chrono::nanoseconds kGatherTime = 200ms;
// How soon a quiet upload sees that the server stops, or that its key is revoked.
constexpr std::chrono::nanoseconds kQuietLookTime = 500ms;

auto steady_now() { return std::chrono::steady_clock::now(); }

// A step on its way to the connection's thread.
class StepSlot {
 public:
  void put(Upload::Step step) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    step_ = std::move(step);
  }
  std::optional<Upload::Step> take() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return std::exchange(step_, std::nullopt);
  }

 private:
  base::Mutex mutex_;
  std::optional<Upload::Step> step_ GUARDED_BY(mutex_);
};

ApiError no_room_for_piece() {
  return {.status = 429,
          .code = "BACKPRESSURE",
          .message = "too many request bodies are being processed"};
}

}  // namespace

boost::asio::awaitable<std::optional<Upload::Step>> UploadPump::run() {
  while (true) {
    BodyMemory memory(server_.bodies);
    std::string piece;
    if (!co_await gather(piece, memory)) break;
    upload_.take(std::move(piece), is_read_);
    if (!co_await work_off()) break;
  }
  co_return std::move(end_);
}

boost::asio::awaitable<bool> UploadPump::gather(std::string& piece, BodyMemory& memory) {
  const Time began = steady_now();
  Time due = Time::max();
  while (!is_read_ && piece.size() < kUploadPieceBytes && steady_now() < due) {
    if (!may_go_on()) co_return false;
    // A quiet upload may last an hour, and must not keep memory from other bodies meanwhile.
    const std::size_t step_bytes = wire_.received().empty() ? 0 : kUploadStepBytes;
    const std::size_t bytes = upload_.held_bytes() + piece.size() + step_bytes;
    if (!memory.grow(kCopiesOfAPiece * bytes, 0)) {
      // Waiting with memory in hand could make all uploads wait for each other.
      if (!piece.empty()) break;
      if (!co_await hold(began, no_room_for_piece())) co_return false;
    } else if (!wire_.received().empty()) {
      if (!decode(piece)) co_return false;
      if (due == Time::max() && !piece.empty()) due = steady_now() + kGatherTime;
    } else if (piece.empty() && steady_now() - began >= server_.options.upload_silence) {
      co_return refuse({.status = 408, .code = "BAD_REQUEST", .message = "the upload stalled"});
    } else {
      const std::chrono::nanoseconds left = std::max(due - steady_now(), Time::duration(1ms));
      if (!co_await wire_.receive(std::min(left, kQuietLookTime))) co_return false;
    }
  }
  co_return true;
}

bool UploadPump::decode(std::string& piece) {
  std::string_view in = wire_.received();
  const std::size_t before = in.size();
  if (is_chunked_) {
    const ChunkedDecoder::State state = chunks_.feed(in, piece, kUploadStepBytes);
    if (state == ChunkedDecoder::State::kBad)
      return refuse({.status = 400, .code = "BAD_REQUEST", .message = "bad chunked framing"});
    is_read_ = state == ChunkedDecoder::State::kDone;
  } else {
    const auto bytes = static_cast<std::size_t>(
        std::min<std::uint64_t>({bytes_left_, in.size(), kUploadStepBytes}));
    piece += in.substr(0, bytes);
    in.remove_prefix(bytes);
    bytes_left_ -= bytes;
    is_read_ = bytes_left_ == 0;
  }
  wire_.consume(before - in.size());
  return true;
}

boost::asio::awaitable<bool> UploadPump::work_off() {
  const Time began = steady_now();
  const auto slot = std::make_shared<StepSlot>();
  while (true) {
    upload_.work([slot, wake = wire_.waker()](Upload::Step step) {
      slot->put(std::move(step));
      wake();
    });
    std::optional<Upload::Step> step = slot->take();
    for (; !step; step = slot->take())
      if (!co_await wire_.pause(1h)) co_return false;
    if (step->next == Next::kPiece) co_return true;
    if (step->next != Next::kAgain) {
      end_ = std::move(step);
      co_return false;
    }
    if (!co_await hold(began, std::move(step->refusal)) || !may_go_on()) co_return false;
  }
}

// The longer it has lasted, the longer the pause.
boost::asio::awaitable<bool> UploadPump::hold(Time since, ApiError why) {
  const std::chrono::nanoseconds held = steady_now() - since;
  if (held >= server_.options.upload_hold) co_return refuse(std::move(why));
  const Time end = steady_now() + std::clamp<std::chrono::nanoseconds>(held / 2, 50ms, 1s);
  while (steady_now() < end)
    if (!co_await wire_.pause(end - steady_now())) co_return false;
  co_return !wire_.client_left();
}

bool UploadPump::may_go_on() {
  if (server_.front.shutting_down())
    return refuse(
        {.status = 503, .code = "SHUTTING_DOWN", .message = "the server is shutting down"});
  std::optional<ApiError> objection = upload_.objection();
  return !objection || refuse(std::move(*objection));
}

bool UploadPump::refuse(ApiError why) {
  end_ = Upload::Step{.next = Next::kRefusal, .refusal = std::move(why)};
  return false;
}

}  // namespace lynxdb::server
