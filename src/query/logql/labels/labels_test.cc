// Labels survive their encoding, whatever bytes they hold, and other texts are refused.
#include "query/logql/labels/labels.h"

#include <gtest/gtest.h>

namespace lynxdb::logql {
namespace {

TEST(Labels, ComeBackSortedWithTheirClasses) {
  Labels labels{{"b", "1:x", LabelClass::kParsed},
                {"a", "", LabelClass::kMetadata},
                {"c", std::string_view("\0\xff", 2)}};
  const Labels sorted{labels[1], labels[0], labels[2]};
  std::string text;
  encode_labels(labels, text);
  EXPECT_EQ(decode_labels(text), sorted);
  EXPECT_EQ(label_value(labels, "b"), "1:x");
  EXPECT_EQ(find_label(labels, "d"), nullptr);
}

TEST(Labels, OtherTextsAreRefused) {
  for (const char* text : {"x1:a0:", "s1:a", "s1:a2:b",
                           "s1a0:", "s1:b0:s1:a0:", "s1:a0:s1:a0:", "s99999999999999999999999:a0:"})
    EXPECT_FALSE(decode_labels(text)) << text;
  EXPECT_EQ(decode_labels(""), Labels());
}

TEST(Labels, NamesHaveOnlyLettersDigitsAndUnderscores) {
  EXPECT_EQ(label_name_of("k8s.pod-name"), "k8s_pod_name");
  EXPECT_EQ(label_name_of("9lives"), "_9lives");
  EXPECT_EQ(label_name_of("größe"), "gr__e");
}

}  // namespace
}  // namespace lynxdb::logql
