// Every node that is asked gives a typed reply, or an error of its own.
#include "services/messages/messenger.h"

#include <gtest/gtest.h>

#include "services/messages/fixed_frame.h"
#include "services/messages/testing.h"

namespace lynxdb::messages {
namespace {

struct Word {
  static constexpr std::uint8_t kType = 200;
  using Reply = Word;

  std::string text;

  std::string encode() const { return text; }
  static Result<Word> decode(std::string_view bytes) {
    if (bytes == "garbled") return Error{ErrorCode::kCorruption, "garbled"};
    return Word{std::string(bytes)};
  }
};

TEST(Messenger, ReportsEachNodesReplyOrFailure) {
  testing::LocalNetwork network;
  const Messenger& sender = network.add("a");
  network.add("b").handle<Word>([](const Word& word) { return Word{word.text + "!"}; });
  network.add("c").handle<Word>([](const Word&) { return Word{"garbled"}; });
  network.add("d").handle<Word>(
      [](const Word&) -> Result<Word> { return Error{ErrorCode::kConflict, "refused"}; });
  network.add("e");
  network.add("f");
  network.down = {"f"};

  std::string outcomes;
  for (const auto& [node, reply] : sender.ask_others(Word{"hi"}))
    outcomes += node + ": " + (reply ? reply->text : reply.error().message) + "\n";
  EXPECT_EQ(
      outcomes,
      "b: hi!\nc: garbled\nd: refused\ne: unknown request from another node\nf: it is down\n");
}

TEST(Messenger, DoesNotCallTheHandlerForMalformedBytes) {
  Messenger messenger;
  int calls = 0;
  messenger.handle<Word>([&](const Word& word) {
    ++calls;
    return word;
  });
  EXPECT_FALSE(messenger.receive(""));
  EXPECT_FALSE(messenger.receive("\xc8garbled"));
  EXPECT_EQ(calls, 0);
  EXPECT_EQ(messenger.receive("\xc8ok").value(), "ok");
  EXPECT_TRUE(messenger.ask_others(Word{"anybody?"}).empty());
}

TEST(FixedFrame, RefusesEveryPrefixAndTrailingBytes) {
  const std::string bytes = FixedFrame{true, "text", "id", 300, 1}.encode();
  EXPECT_EQ(FixedFrame::decode(bytes).value().first, 300U);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(FixedFrame::decode(bytes.substr(0, size))) << size;
  EXPECT_FALSE(FixedFrame::decode(bytes + "x"));
}

}  // namespace
}  // namespace lynxdb::messages
