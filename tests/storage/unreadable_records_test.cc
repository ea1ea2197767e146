// A node that cannot read a record of deletes or dropped indexes refuses to scan, instead of
// showing the events that the record hides.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/index_drops.h"
#include "node/single/store_reader.h"
#include "platform/base/result_testing.h"
#include "query/scan/stored_testing.h"
#include "services/deletes/testing.h"

namespace lynxdb {
namespace {

TEST(UnreadableRecords, MakeScansRefuseUntilTheyAreReadable) {
  for (const bool is_drop : {false, true}) {
    deletes::testing::ErasingNode server;
    server.flush({"hunter2"});
    const metadata::StatePtr state = server.metadata->state();
    metadata::RecordChange intact =
        is_drop ? put_drops(*state, {{"main", state->next_segment_id, INT64_MAX}})
                : metadata::put_delete({.id = "d", .filter = server.filter_for()});
    intact.expected.reset();
    server.flush({"a"});
    node::StoreReader reader(*server.store, *server.segments);

    const std::string& body = intact.record.body;
    for (const std::string& unreadable :
         {body.substr(0, body.size() - 1), body + '\0', '\x7f' + body.substr(1)}) {
      metadata::RecordChange change = intact;
      change.record.body = unreadable;
      server.commit(change);
      EXPECT_THAT(base::testing::outcome_of(reader.view()),
                  ::testing::StartsWith("corruption: the metadata record " + change.record.kind));
    }

    server.commit(intact);
    const auto view = reader.view().value();
    const auto open = [&](const auto& names, const auto& request, query::Execution& execution) {
      return view->open(names, request, execution);
    };
    EXPECT_THAT(scan::stored_testing::ask("FROM main | table id", open).rows,
                ::testing::ElementsAre("id=a "));
  }
}

}  // namespace
}  // namespace lynxdb
