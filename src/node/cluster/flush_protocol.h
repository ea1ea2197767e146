// The messages by which nodes coordinate a flush (docs/formats/live.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/flush_worker.h"
#include "platform/base/bytes.h"

namespace lynxdb::node {

// Requests share an RPC with the services' messages, none of which has this type.
inline constexpr std::uint8_t kFlushVerb = 127;

enum class StopPhase : std::uint8_t { kRunning, kStopping, kFinished };

struct FlushRequest {
  FlushWorker::Task task = FlushWorker::Task::kNone;
  bool pauses_ingest = false;

  std::string encode() const {
    return {static_cast<char>(kFlushVerb), static_cast<char>(task),
            static_cast<char>(pauses_ingest)};
  }

  static std::optional<FlushRequest> decode(std::string_view bytes) {
    base::ByteReader in(bytes);
    if (in.fixed<std::uint8_t>() != kFlushVerb) return std::nullopt;
    const FlushRequest request{static_cast<FlushWorker::Task>(in.fixed<std::uint8_t>()),
                               in.fixed<std::uint8_t>() != 0};
    if (in.failed() || request.task > FlushWorker::Task::kMirror) return std::nullopt;
    return request;
  }
};

struct FlushReply {
  StopPhase phase = StopPhase::kRunning;
  bool is_writing = false;
  FlushWorker::Progress progress{};

  std::string encode() const {
    std::string out = {static_cast<char>(phase), static_cast<char>(is_writing)};
    base::put_varint(progress.mirrored, out);
    base::put_string(progress.problem, out);
    return out;
  }

  static std::optional<FlushReply> decode(std::string_view bytes) {
    base::ByteReader in(bytes);
    FlushReply reply{static_cast<StopPhase>(in.fixed<std::uint8_t>()),
                     in.fixed<std::uint8_t>() != 0,
                     {in.varint(), std::string(in.string())}};
    if (in.failed() || reply.phase > StopPhase::kFinished) return std::nullopt;
    return reply;
  }
};

}  // namespace lynxdb::node
