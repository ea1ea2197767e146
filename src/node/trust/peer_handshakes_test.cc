// A healthy cluster is not probed, a failure is retried at a falling rate, and each kind of failure
// gets its own explanation.
#include "node/trust/peer_handshakes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::node {
namespace {

class PeerHandshakesTest : public ::testing::Test {
 protected:
  int probes_during(std::chrono::seconds time) {
    int probes = 0;
    for (const auto end = clock_.monotonic() + time; clock_.monotonic() < end;) {
      handshakes_.update({target_}, false, [&](const std::string& /*address*/) {
        ++probes;
        return peer_;
      });
      clock_.advance(std::chrono::milliseconds(100));
    }
    return probes;
  }

  base::ManualClock clock_{0};
  PeerHandshakes handshakes_{clock_};
  PeerHandshakes::Target target_{"host:9400", "node", 1, false};
  cluster::TlsPeer peer_{
      .certificate_id = "id", .has_certificate = true, .is_trusted = true, .accepts_ours = true};
};

TEST_F(PeerHandshakesTest, AWorkingPeerIsProbedAgainOnlyIfReplacedOrFenced) {
  EXPECT_EQ(probes_during(std::chrono::seconds(60)), 1);
  target_.incarnation = 2;
  EXPECT_EQ(probes_during(std::chrono::seconds(60)), 1);
  target_.is_fenced = true;
  EXPECT_EQ(probes_during(std::chrono::seconds(60)), 12);
}

TEST_F(PeerHandshakesTest, AFailureIsRetriedQuicklyAtFirst) {
  peer_.accepts_ours = false;
  EXPECT_EQ(probes_during(std::chrono::seconds(3)), 15);
  EXPECT_EQ(probes_during(std::chrono::seconds(60)), 30);
  EXPECT_TRUE(handshakes_.outcomes().at(target_.address).fails());
}

TEST_F(PeerHandshakesTest, EachFailureIsExplained) {
  using ::testing::HasSubstr;
  TrustListing listing;
  const auto why = [&](const TrustListing* known) {
    return explain_handshake(peer_, known, "ours").message;
  };
  peer_.accepts_ours = false;
  EXPECT_THAT(why(&listing), HasSubstr("does not accept"));
  peer_.is_trusted = false;
  EXPECT_THAT(why(nullptr), HasSubstr("does not answer"));
  EXPECT_FALSE(uses_another_store(peer_, nullptr));
  EXPECT_THAT(why(&listing), HasSubstr("object store differs"));
  EXPECT_TRUE(uses_another_store(peer_, &listing));
  listing.certificates.push_back({"theirs", "node", "id", 1});
  EXPECT_THAT(why(&listing), HasSubstr("belongs to cluster theirs"));
  EXPECT_FALSE(uses_another_store(peer_, &listing));
  peer_.certificate_id.clear();
  EXPECT_THAT(why(&listing), HasSubstr("of its own"));
  peer_.has_certificate = false;
  EXPECT_THAT(why(&listing), HasSubstr("does not offer TLS"));
}

}  // namespace
}  // namespace lynxdb::node
