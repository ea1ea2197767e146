#include "services/catalog/kinds/view.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/local_metadata.h"
#include "consensus/metadata/views.h"
#include "platform/config/server_config.h"
#include "platform/io/fault_file.h"
#include "services/catalog/edit.h"

namespace lynxdb::catalog {
namespace {

struct ViewKind : ::testing::Test {
  ViewKind() { store->propose(metadata::CreateCluster{"test"}).value(); }

  void upgrade(base::FeatureLevel level = base::FeatureLevel::kLevel9) const {
    store->propose(metadata::RaiseFeatureLevel{level}).value();
  }
  static Definition view(const std::string& name, const std::string& rest = "stats count") {
    return {&kViewKind, name, "view: " + name + "\nquery: " + rest};
  }
  std::string refusal(const Edit& request) const {
    const auto plan = edit(*store, [] { return Result<>(); }, request, settings, 1);
    return plan ? "" : plan.error().message;
  }
  std::vector<metadata::View> stored() const {
    return stored_views(store->state()->records).value();
  }

  io::FaultFileSystem disk;
  config::ServerConfig settings;
  std::unique_ptr<metadata::LocalMetadata> store = *metadata::LocalMetadata::open(disk, {"meta"});
};

TEST_F(ViewKind, NeedsLevel9) {
  upgrade(base::FeatureLevel::kShipperEvents);
  EXPECT_EQ(refusal({.puts = {view("mv_a")}}), "views need feature level 9");
  EXPECT_TRUE(stored().empty());
  upgrade();
  EXPECT_EQ(refusal({.puts = {view("mv_a")}}), "");
}

TEST_F(ViewKind, AllowsAHundredViews) {
  upgrade();
  Edit hundred;
  for (int i = 0; i < 100; ++i) hundred.puts.push_back(view("mv_" + std::to_string(i)));
  EXPECT_EQ(refusal(hundred), "");
  EXPECT_EQ(refusal({.puts = {view("mv_more")}}), "there can be at most 100 views");
  EXPECT_EQ(refusal({.puts = {view("mv_more")}, .deletes = {view("mv_0")}}), "");
  EXPECT_EQ(stored().size(), 100U);
}

TEST_F(ViewKind, AForcedChangeWithNothingToRebuildLeavesNoConsent) {
  upgrade();
  ASSERT_EQ(refusal({.puts = {view("mv_a")}}), "");
  ASSERT_EQ(refusal({.puts = {view("mv_a", "stats sum(n)\ndrop_history: true")}}), "");
  EXPECT_FALSE(stored().front().may_drop_history);
}

}  // namespace
}  // namespace lynxdb::catalog
