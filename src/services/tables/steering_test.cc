// Which tables decide what a query reads, and whose version of them it opened.
#include "services/tables/steering.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "platform/io/local_object_store.h"
#include "query/spl2/parser.h"
#include "services/queries/testing/service_fixture.h"
#include "services/tables/lookup_store.h"
#include "services/tables/query_writer.h"

namespace lynxdb::tables {
namespace {

spl2::Query writing_query(const std::string& text) {
  return std::get<spl2::Query>(spl2::parse(text + " | collect index=out", {}));
}

SteeringTables steering_of(const std::string& text) {
  return find_steering_tables(writing_query(text),
                              [](const std::string& name) { return name != "staff"; });
}

TEST(SteeringTables, AreThoseThatReachASearchAJoinOrAnIndex) {
  for (const char* text :
       {R"(| inputlookup t.csv | map search="FROM $name$")",
        R"(FROM a | lookup t user OUTPUT name | map search="FROM $name$" | lookup u user)",
        R"($c = | inputlookup t; FROM $c | map search="FROM $name$")",
        R"(FROM a | append [inputlookup t] | appendpipe [map search="FROM $name$"])",
        "FROM a | search [inputlookup t | format] | lookup u user",
        "FROM a | search NOT [inputlookup t | fields user]",
        "FROM a | search [FROM b | lookup t user OUTPUT host | fields host]",
        "| inputlookup t | join user [FROM a]", "| inputlookup t | lookup staff user"})
    EXPECT_EQ(steering_of(text).names, std::set<std::string>{"t"}) << text;
}

TEST(SteeringTables, DoNotIncludeThoseThatOnlyAddFieldsOrRows) {
  for (const char* text :
       {"FROM a | lookup t user OUTPUT team | lookup u team | stats count by team",
        "| inputlookup t", "FROM a | append [inputlookup t]",
        "$c = | inputlookup t; FROM a | lookup $c user",
        "FROM a | search [FROM b | fields user] | lookup t user"}) {
    const SteeringTables found = steering_of(text);
    EXPECT_TRUE(found.names.empty() && !found.includes_any) << text;
  }
}

TEST(SteeringTables, CanBeAnyIfAMapChoosesTheTable) {
  EXPECT_TRUE(steering_of(R"(FROM a | map search="| inputlookup $name$")").includes_any);
}

class TableVettingTest : public queries::testing::ServiceTest {
 protected:
  lookups::TablePtr write_as(const std::shared_ptr<const auth::Caller>& caller) {
    run(service_, activities_, "| makeresults | eval n=1 | outputlookup t", caller,
        make_writer(store_, ingester_, {caller}, ""));
    return store_.open(LookupStore::visible(store_.current(), "t", access_).value()).value();
  }
  TableVetting vetting() {
    return {writing_query("FROM a | search [inputlookup t | format]"), access_, store_.current()};
  }

  // May replace anyone's table without being an administrator.
  std::shared_ptr<const auth::Caller> editor() const {
    const auth::Role role{.name = "editor",
                          .abilities = {auth::Ability::kRead, auth::Ability::kEdit}};
    auth::Caller::Request request;
    request.key = std::make_shared<const metadata::ApiKey>(metadata::ApiKey{
        .id = "o", .name = "o", .scope = metadata::KeyScope::kNone, .roles = {role.name}});
    request.roles = std::make_shared<const auth::RoleSet>(
        auth::RoleSet{{role.name, {.role = std::make_shared<const auth::Role>(role)}}});
    return std::make_shared<const auth::Caller>(std::move(request), audit_);
  }

  const std::shared_ptr<const auth::Caller> admin_ =
      caller_with({.id = "a", .name = "a", .scope = metadata::KeyScope::kAdmin});
  const std::shared_ptr<const auth::Caller> other_ = editor();
  const auth::Access access_{admin_.get()};
  std::unique_ptr<io::LocalObjectStore> objects_ =
      io::LocalObjectStore::open(disk_, "/objects", clock_).value();
  LookupStore store_{{*metadata_, objects_.get(), clock_, {}, log_}, config_};
  queries::QueryService service_{{events_, activities_, clock_, log_}, {}, std::size_t{1} << 30U};
};

TEST_F(TableVettingTest, ATableThatIsReplacedAfterTheCheckIsVettedAgain) {
  write_as(nullptr);
  EXPECT_EQ(vetting().expected().trust, auth::Trust::kUnknown);
  const lookups::TablePtr own = write_as(admin_);
  const TableVetting before = vetting();
  EXPECT_EQ(before.expected().trust, auth::Trust::kTrusted);

  const lookups::TablePtr swapped = write_as(other_);
  EXPECT_EQ(before.opened("t", *own, store_.current()).value().trust, auth::Trust::kTrusted);
  EXPECT_EQ(before.opened("t", *swapped, store_.current()).value().trust, auth::Trust::kOther);
  write_as(admin_);
  EXPECT_EQ(before.opened("t", *swapped, store_.current()).error().code, ErrorCode::kConflict);
}

TEST_F(TableVettingTest, ATableFromBeforeLevel9IsTrustedIfEveryKeyOfItsAuthorsNameIs) {
  write_as(admin_);
  metadata::LookupTable old = LookupStore::visible(store_.current(), "t", access_).value();
  old.ownership.clear();
  const metadata::Records records =
      store_.current()
          .with(std::vector{metadata::RecordChange{.record = metadata::record_of(old)}})
          .value();
  const auto trust_with = [&](const std::vector<metadata::ApiKey>& keys) {
    std::vector<metadata::ApiKeyPtr> known;
    for (const metadata::ApiKey& key : keys)
      known.push_back(std::make_shared<const metadata::ApiKey>(key));
    const spl2::Query query = writing_query("FROM a | search [inputlookup t | format]");
    return TableVetting(query, access_, records, known).expected().trust;
  };
  EXPECT_EQ(trust_with({*admin_->key(), *other_->key()}), auth::Trust::kTrusted);
  EXPECT_EQ(trust_with({*admin_->key(), {.id = "namesake", .name = "a", .indexes = {"x"}}}),
            auth::Trust::kUnknown);
  metadata::ApiKey later = *admin_->key();
  later.created_ns = old.updated_ns + 1;
  EXPECT_EQ(trust_with({later}), auth::Trust::kUnknown);
}

}  // namespace
}  // namespace lynxdb::tables
