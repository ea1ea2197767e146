// A safety record that cannot be decoded is an error, never an empty record.
#include "consensus/metadata/safety_records.h"

#include <gtest/gtest.h>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/lookup_tables.h"
#include "consensus/metadata/snapshot_pins.h"

namespace lynxdb::metadata {
namespace {

State state_with_record(const Record& record) {
  const RecordChange change{.record = record};
  State state;
  state.records = state.records.with({&change, 1}).value();
  return state;
}

TEST(SafetyRecords, AreReportedWhenTruncatedOrOfAnotherVersion) {
  const Record receipt = finish_delete({}, {.id = "del_2"}, 0).back().record;
  for (const Record& intact :
       {put_delete({.id = "del_1"}).record, receipt,
        put_drops({}, {{"web", SegmentId(3), 5}}).record, record_of({.name = "hosts"}),
        put_snapshot_pin({"backup", 4, 5}).record}) {
    SCOPED_TRACE(intact.kind);
    EXPECT_TRUE(unreadable_records(state_with_record(intact)).empty());
    for (const std::string& body :
         {std::string(), intact.body.substr(0, intact.body.size() - 1), "\x7f" + intact.body}) {
      Record damaged = intact;
      damaged.body = body;
      const State state = state_with_record(damaged);
      const std::vector<Error> errors = unreadable_records(state);
      ASSERT_EQ(errors.size(), 1U);
      EXPECT_NE(errors[0].message.find(intact.kind + "/" + intact.name), std::string::npos);
      const bool hides = intact.kind == kDeletesKind || intact.kind == kDropsKind;
      EXPECT_EQ(check_hiding_records(state).has_value(), !hides);
      EXPECT_EQ(check_durable_records(state).has_value(),
                !hides && intact.kind != kLookupTableKind);
    }
  }
}

}  // namespace
}  // namespace lynxdb::metadata
