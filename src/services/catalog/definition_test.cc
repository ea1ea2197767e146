// Files are read as people write them, and every error has a place and a remedy.
#include "services/catalog/definition.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "platform/base/stop_scope.h"
#include "services/catalog/testing.h"

namespace lynxdb::catalog {
namespace {

CheckedFiles check_text(const std::string& text) {
  return check_files(testing::kTestKinds, std::array{SourceFile{"f", text}});
}

TEST(Definition, KeepsEveryByteOfAFileWithSeveralDocuments) {
  const std::string first = "\xEF\xBB\xBF# head\r\n---\r\nnote: 007\r\ntext: |\r\n  ---\r\n";
  const std::string second = "---\n# nothing\n--- {note: no}\n---\n# end";
  const CheckedFiles checked = check_text(first + second);
  ASSERT_EQ(checked.definitions.size(), 2U);
  EXPECT_EQ(checked.definitions[0].name, "007");
  EXPECT_EQ(checked.definitions[0].text, first);
  EXPECT_EQ(checked.definitions[1].name, "no");
  EXPECT_EQ(checked.definitions[1].text, second);
  EXPECT_EQ(checked.definitions[1].warnings.at(0), "f:6: the note is empty");
}

TEST(Definition, ReadsJsonWithTabsAndSurrogatePairs) {
  const std::string json = "{\n\t\"text\":1,\n\t\"note\":\t\"\\ud83d\\ude00 \\\\ud83d\\u00e9\"\n}";
  EXPECT_EQ(check_text(json).definitions.at(0).name, "😀 \\ud83dé");
}

TEST(Definition, MayEndInAnyWayThatClosesItsQuotes) {
  for (const char* text : {"note: a\ntext: \"b\n c\"", "note: a\ntext: |+\n  \"b\n\n",
                           "note: a\n...\n", "note: a\n---\n# it's", R"({"note": "a"})"})
    EXPECT_TRUE(read_definition(testing::kTestKinds, {text})) << text;
  EXPECT_TRUE(parse_document("note: a\ntext: \"stored by 0.11\n"));
}

TEST(Definition, ErrorsHaveAPlaceAndARemedy) {
  std::string aliases = "[&a0 x";
  for (int i = 1; i < 25; ++i) aliases += fmt::format(", &a{0} [*a{1}, *a{1}]", i, i - 1);
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"note: a\n---\nnote: b\ntxet: c", "f:4: unknown key 'txet'"},
      {"note: a\n---\nnote: a", "f:2: note 'a' is already defined at f:1"},
      {"note: a\nnote: b", "f:2: invalid YAML: duplicate key"},
      {"\n_limits: count", "f:2: a definition needs"},
      {"note: a/b", "f:1: invalid name"},
      {"note: [a]", "f:1: 'note' needs a single value"},
      {"note: a\ntext: \xFF", "f:2: invalid UTF-8"},
      {"note: &a [*a]", "f:1: invalid YAML: an alias"},
      {",", "f:1: invalid YAML"},
      {"note: a\ntext: \"b\nmore: c\n", "f:2: invalid YAML: a quote is never closed"},
      {"note: a\r\ntext: 'b\r\n", "f:2: invalid YAML: a quote is never closed"},
      {std::string(5000, '['), "f:1: invalid YAML: the document is nested"},
      {aliases + "]", "f:1: invalid YAML: the document expands"},
      {std::string(kDocumentBytesMax + 1, 'a'), "f:1: the definition is larger"}};
  for (const auto& [text, expected] : cases) {
    const CheckedFiles checked = check_text(text);
    ASSERT_EQ(checked.errors.size(), 1U) << expected;
    EXPECT_THAT(checked.errors[0].message, ::testing::StartsWith(expected));
    EXPECT_NE(checked.errors[0].suggestion, "");
  }
}

TEST(Definition, NoRegisteredKindIsInternalOrRepeated) {
  for (const Kind& kind : builtin_kinds()) {
    EXPECT_FALSE(kind.name.starts_with('_'));
    EXPECT_EQ(find_kind(builtin_kinds(), kind.name).value(), &kind);
  }
}

TEST(Definition, StopsReadingAtTheQuotaOfAKind) {
  std::string text;
  for (std::size_t i = 0; i < 2 * metadata::kRecordsPerKindMax; ++i)
    text += fmt::format("---\nnote: n{}\n", i);
  const CheckedFiles checked = check_text(text);
  EXPECT_EQ(checked.definitions.size(), metadata::kRecordsPerKindMax);
  ASSERT_EQ(checked.errors.size(), 1U);
  EXPECT_EQ(checked.errors[0].code, ErrorCode::kConflict);
  EXPECT_EQ(checked.errors[0].message,
            "f:10001: the 'note' quota is exceeded: at most 5000 entries");
}

TEST(Definition, StopsReadingWhenNobodyWaits) {
  int asked = 0;
  const auto must_stop = [&asked] { return ++asked == 2; };
  const base::StopScope stop(must_stop);
  EXPECT_EQ(check_text("note: a\n---\nnote: b\n---\nnote: c").errors.at(0).code,
            ErrorCode::kCancelled);
  EXPECT_EQ(asked, 2);
}

}  // namespace
}  // namespace lynxdb::catalog
