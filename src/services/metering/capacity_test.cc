// Status asks for another node only after a quarter of an hour of load, and says why.
#include "services/metering/capacity.h"

#include <map>

#include "services/queries/testing/service_fixture.h"

namespace lynxdb::metering {
namespace {

class CapacityTest : public queries::testing::ServiceTest {
 protected:
  struct Machine {
    Machine(metadata::MetadataStore& store, const std::string& name)
        : watch(store, name, [this] { return reading; }) {}

    LoadWatch::Reading reading{.cores = 0.5};
    double use = 0;  // Of its quota.
    LoadWatch watch;
  };

  Machine& start(const std::string& name, double use) {
    if (name != LoadWatch::kSingleServer && !machines_.contains(name)) register_node(name);
    machines_.erase(name);
    Machine& machine = machines_.try_emplace(name, *metadata_, name).first->second;
    machine.use = use;
    machine.watch.sample(clock_.monotonic());
    return machine;
  }

  void pass(int minutes) {
    for (int step = 0; step < minutes * 6; ++step) {
      clock_.advance(std::chrono::seconds(10));
      for (auto& [name, machine] : machines_) {
        machine.reading.cpu_seconds += 10 * machine.use * machine.reading.cores;
        machine.watch.sample(clock_.monotonic());
      }
    }
  }

  std::string capacity(bool is_compaction_behind = false) const {
    std::string text;
    event::JsonWriter out(text);
    write_capacity(out.begin_object(), *metadata_->state(), is_compaction_behind);
    out.end_object();
    return text;
  }

  const std::string no_signs_ = R"({"capacity":{"signs":[],"needs_node":false}})";
  std::map<std::string, Machine> machines_;
};

TEST_F(CapacityTest, ABurstIsNoSign) {
  Machine& server = start(LoadWatch::kSingleServer, 0);
  pass(20);
  EXPECT_EQ(metadata_->state()->records.revision("_load"), 0U);
  server.use = 1;
  server.reading.has_queue = true;
  pass(5);
  EXPECT_EQ(capacity(true), no_signs_);
}

TEST_F(CapacityTest, AServerNeedsCoresUntilItRestartsOrCalmsDown) {
  start(LoadWatch::kSingleServer, 1);
  pass(14);
  EXPECT_EQ(capacity(), no_signs_);
  pass(1);
  EXPECT_EQ(capacity(),
            R"({"capacity":{"signs":[{"cause":"cpu","message":"over the last 15 minutes, this )"
            R"(server used 100% of the available CPU","advice":"add cores, or move to a )"
            R"(cluster"}],"needs_node":true}})");
  Machine& restarted = start(LoadWatch::kSingleServer, 1);
  EXPECT_EQ(capacity(), no_signs_);
  pass(15);
  EXPECT_NE(capacity(), no_signs_);
  restarted.use = 0.25;
  pass(6);
  EXPECT_EQ(capacity(), no_signs_);
}

TEST_F(CapacityTest, AClusterNeedsANodeOnlyIfItsNodesAreBusyOnAverage) {
  start("a", 1);
  Machine& b = start("b", 0.25);
  pass(15);
  EXPECT_EQ(capacity(), no_signs_);
  EXPECT_THAT(capacity(true),
              ::testing::HasSubstr("compaction was behind and the ingest nodes used 62%"));
  b.use = 1;
  pass(15);
  EXPECT_THAT(capacity(), ::testing::AllOf(::testing::HasSubstr("add a node"),
                                           ::testing::HasSubstr(R"("needs_node":true)")));
  start("c", 1);
  EXPECT_EQ(capacity(), no_signs_);
}

TEST_F(CapacityTest, AQueueNeedsANodeOnlyIfTheCoresAreBusy) {
  Machine& node = start("a", 0.25);
  node.reading.has_queue = true;
  pass(15);
  EXPECT_THAT(capacity(true),
              ::testing::EndsWith(R"("signs":[{"cause":"queued_queries","message":"over the last )"
                                  R"(15 minutes, queries were queued 100% of the time and the )"
                                  R"(query nodes used 25% of the available CPU","advice":"raise )"
                                  R"(query.max_concurrent"}],"needs_node":false}})"));
  node.use = 0.75;
  pass(15);
  EXPECT_THAT(capacity(), ::testing::AllOf(::testing::HasSubstr("queued_queries"),
                                           ::testing::HasSubstr(R"("needs_node":true)")));
}

}  // namespace
}  // namespace lynxdb::metering
