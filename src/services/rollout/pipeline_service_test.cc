// No event is stored unmasked by a node that may have missed a pipeline or cannot read one.
#include "services/rollout/pipeline_service.h"

#include "ingest/core/control.h"
#include "services/queries/testing/service_fixture.h"

namespace lynxdb::rollout {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class PipelineServiceTest : public queries::testing::ServiceTest {
 protected:
  struct Node final : ingest::Control {
    Node(PipelineServiceTest& test, const std::string& name)
        : messenger(test.network_.add(name)),
          service({*test.metadata_, test.lookups_, messenger, test.clock_, test.log_,
                   [this] {
                     ++catch_ups;
                     return has_quorum;
                   }},
                  test.config_),
          ingester(test.events_, test.clock_, {}, 1) {
      ingester.set_control(this);
    }
    std::optional<ingest::Refusal> process(ingest::IngestBatch& batch,
                                           const ingest::Origin& origin) override {
      return service.process(batch, origin);
    }
    std::optional<ingest::Refusal> admit(ingest::IngestBatch& /*batch*/,
                                         const ingest::Origin& /*origin*/) override {
      return std::nullopt;
    }
    bool must_pause(std::string_view /*key*/) override { return false; }
    bool may_wait() const override { return service.may_wait(); }

    bool has_quorum = true;
    int catch_ups = 0;
    messages::Messenger& messenger;
    PipelineService service;
    ingest::Ingester ingester;
  };

  void define_mask(const std::string& field = "password") {
    define("pipeline", "p", "pipeline: p\nsteps:\n  - mask: {field: " + field + "}\n");
  }
  static std::optional<ingest::Refusal> send(Node& node, const std::string& batch_id = "") {
    return store(node.ingester, "{\"password\":\"hunter2\"}\n{\"n\":1}", {.batch_id = batch_id})
        .refusal;
  }

  tables::LookupStore lookups_{{*metadata_, nullptr, clock_, {}, log_}, config_};
  Node a_{*this, "a"};
  Node b_{*this, "b"};
};

TEST_F(PipelineServiceTest, RefusesEventsUntilItHasHeardFromItsClusterOnce) {
  define_mask();
  a_.has_quorum = false;
  a_.service.follow_metadata();
  EXPECT_EQ(send(a_).value().reason, ingest::Reason::kUnavailable);
  a_.has_quorum = true;
  a_.service.follow_metadata();
  a_.has_quorum = false;
  clock_.advance(std::chrono::minutes(1));
  EXPECT_FALSE(send(a_));
  EXPECT_THAT(events_.values("_raw"),
              ElementsAre(::testing::Not(HasSubstr("hunter2")), "{\"n\":1}"));
}

TEST_F(PipelineServiceTest, CatchesUpBeforeTheNextEventOnlyAfterAStall) {
  for (int i = 0; i < 10; ++i) {
    a_.service.follow_metadata();
    clock_.advance(std::chrono::milliseconds(500));
    EXPECT_FALSE(send(a_));
  }
  EXPECT_EQ(a_.catch_ups, 1);
  clock_.advance(std::chrono::seconds(2));
  EXPECT_FALSE(send(a_));
  EXPECT_EQ(a_.catch_ups, 2);
}

TEST_F(PipelineServiceTest, MayWaitAfterAStallOrAChange) {
  a_.service.follow_metadata();
  EXPECT_FALSE(a_.service.may_wait());
  define_mask();
  EXPECT_TRUE(a_.service.may_wait());
  EXPECT_FALSE(send(a_));
  EXPECT_FALSE(a_.service.may_wait());
  clock_.advance(std::chrono::seconds(2));
  EXPECT_TRUE(a_.service.may_wait());
}

TEST_F(PipelineServiceTest, APipelineThatItCannotReadStopsIngestAndIsLoggedOnce) {
  define("pipeline", "p", "pipeline: p\nsteps:\n  - step_of_a_later_version: x\n");
  a_.service.follow_metadata();
  for (int i = 0; i < 2; ++i)
    EXPECT_THAT(send(a_).value().error.message, HasSubstr("cannot be masked"));
  EXPECT_EQ(events_.events(), 0U);
  EXPECT_EQ(logged().size(), 1U);
  define_mask();
  EXPECT_FALSE(send(a_));
}

TEST_F(PipelineServiceTest, CountsStoredEventsOfTheCurrentRevisionOnAllNodes) {
  define_mask();
  for (Node* node : {&a_, &b_}) {
    node->service.follow_metadata();
    EXPECT_FALSE(send(*node));
    EXPECT_FALSE(send(*node, "retried"));
  }
  const pipelines::StepCounts counts = a_.service.status().value().counts.at(0);
  EXPECT_EQ(counts.events, events_.events());
  EXPECT_EQ(counts.matched, events_.events() / 2);
  define_mask("token");
  EXPECT_EQ(a_.service.status().value().counts.at(0).events, 0U);
  network_.down = {"b"};
  EXPECT_THAT(a_.service.status().value().silent_nodes, ElementsAre("b"));
}

TEST_F(PipelineServiceTest, OtherNodesLoadAChangeAtTheBarrierOrAreNamedInAWarning) {
  const messages::LivePeer b{.name = "b",
                             .send = [this](const std::string& bytes, base::SteadyTime) {
                               return b_.messenger.receive(bytes);
                             }};
  const messages::ChangeBarrier barrier(
      a_.messenger, {.peers = [&b] { return std::vector{b}; }, .log = log_, .timeout = {}});
  const messages::ChangeBarrier answering(b_.messenger, {.log = log_});
  define_mask();
  EXPECT_TRUE(a_.service.await_nodes(barrier).empty());
  EXPECT_THAT(b_.service.message_masker()("password=hunter2"),
              ::testing::Not(HasSubstr("hunter2")));
  define("pipeline", "p", "pipeline: p\nsteps:\n  - step_of_a_later_version: x\n");
  EXPECT_THAT(a_.service.await_nodes(barrier), ElementsAre(HasSubstr("node b has not confirmed")));
}

}  // namespace
}  // namespace lynxdb::rollout
