#include "consensus/raft/message_codec.h"

#include "consensus/raft/entry_codec.h"
#include "platform/base/check.h"
#include "platform/base/field_codec.h"

namespace lynxdb::raft {

using base::MaybeConst;

void layout(auto& io, MaybeConst<VoteRequest> auto& request) {
  io(request.pre_vote, request.transfer, request.last);
}

void layout(auto& io, MaybeConst<VoteReply> auto& reply) { io(reply.pre_vote, reply.granted); }

template <typename Io>
void layout(Io& io, MaybeConst<AppendRequest> auto& append) {
  io(append.previous);
  index_layout(io, append.commit);
  io(append.stamp.round, append.stamp.tick, append.entries);
  Index index = append.previous.index;
  for (auto& entry : append.entries) {
    ++index;
    if constexpr (Io::kReads) entry.index = index;
    LYNXDB_CHECK(entry.index == index);
  }
}

void layout(auto& io, MaybeConst<AppendReply> auto& reply) {
  io(reply.accepted);
  index_layout(io, reply.index);
  io(reply.hint, reply.stamp.round, reply.stamp.tick);
}

void layout(auto& /*io*/, MaybeConst<StaleTerm> auto& /*reply*/) {}

void layout(auto& io, MaybeConst<SnapshotChunk> auto& chunk) {
  io(chunk.meta, chunk.offset, chunk.data);
}

void layout(auto& io, MaybeConst<SnapshotReply> auto& reply) {
  io(reply.snapshot, reply.received_bytes);
}

void layout(auto& /*io*/, MaybeConst<TimeoutNow> auto& /*request*/) {}

void layout(auto& io, MaybeConst<ReadRequest> auto& request) {
  io(request.id, request.mode);
  io.require(request.mode <= ReadMode::kLease);
}

void layout(auto& io, MaybeConst<ReadReply> auto& reply) {
  io(reply.id);
  index_layout(io, reply.index);
}

namespace {

// Tags are the places in MessageBody.
template <std::size_t tag = 0>
MessageBody empty_body(std::size_t wanted, base::ByteReader& in) {
  if constexpr (tag < std::variant_size_v<MessageBody>) {
    if (wanted == tag) return MessageBody(std::in_place_index<tag>);
    return empty_body<tag + 1>(wanted, in);
  } else {
    in.fail();
    return StaleTerm{};
  }
}

}  // namespace

void encode(const Message& message, std::string& out) {
  RecordFrame frame(out);
  base::put_fixed(static_cast<std::uint8_t>(message.body.index()), out);
  base::FieldWriter write{out};
  write(message.from, message.to, message.term);
  std::visit(write, message.body);
  frame.close();
}

Result<Message> decode_message(std::string_view bytes) {
  base::ByteReader in(TRY(open_record(bytes)));
  const auto tag = in.fixed<std::uint8_t>();
  Message message;
  base::FieldReader read{in};
  read(message.from, message.to, message.term);
  message.body = empty_body(tag, in);
  std::visit(read, message.body);
  TRY(expect_end(in));
  return message;
}

}  // namespace lynxdb::raft
