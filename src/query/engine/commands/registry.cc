// The commands that are descriptors. The parser's table calls registered_words() on first use, so
// nothing depends on static initialisation, and a missing command is a link error.
#include <vector>

#include "query/engine/plan/command_descriptor.h"
#include "query/spl2/command_table.h"

// `words` is defined by a file of this folder or of logql/. Help lists them after the word `after`;
// if that is empty, help and completion leave them out.
#define LYNXDB_REGISTER_COMMAND(words, after) \
  extern const CommandWords words;            \
  all.push_back({{(words).begin(), (words).size()}, after})

namespace lynxdb::query {

// Not in an unnamed namespace, where the declarations would name other variables.
static std::vector<spl2::RegisteredWords> all_command_words() {
  std::vector<spl2::RegisteredWords> all;
  // NOLINTBEGIN(readability-identifier-naming): these declare global constants.
  LYNXDB_REGISTER_COMMAND(kParseWords, "rex");
  LYNXDB_REGISTER_COMMAND(kPackWords, "json");
  LYNXDB_REGISTER_COMMAND(kUnpackWords, "pack");
  LYNXDB_REGISTER_COMMAND(kExtractWords, "mvexpand");
  LYNXDB_REGISTER_COMMAND(kExplodeWords, "enrich");
  LYNXDB_REGISTER_COMMAND(kSessionizeWords, "outliers");
  LYNXDB_REGISTER_COMMAND(kTraceWords, "sessionize");
  LYNXDB_REGISTER_COMMAND(kDescribeWords, "trace");
  LYNXDB_REGISTER_COMMAND(kRollupWords, "every");
  LYNXDB_REGISTER_COMMAND(kCorrelateWords, "changes");
  LYNXDB_REGISTER_COMMAND(kTrendlineWords, "autoregress");
  LYNXDB_REGISTER_COMMAND(kSpathWords, "replace");
  LYNXDB_REGISTER_COMMAND(kViewWords, "collect");
  LYNXDB_REGISTER_COMMAND(kLogqlLogWords, "");
  LYNXDB_REGISTER_COMMAND(kLogqlSampleWords, "");
  LYNXDB_REGISTER_COMMAND(kLogqlSeriesWords, "");
  LYNXDB_REGISTER_COMMAND(kLogqlTenantWords, "");
  LYNXDB_REGISTER_COMMAND(kLogqlTimesWords, "");
  LYNXDB_REGISTER_COMMAND(kLogqlCollapseWords, "");
  // NOLINTEND(readability-identifier-naming)
  return all;
}

}  // namespace lynxdb::query

#undef LYNXDB_REGISTER_COMMAND

namespace lynxdb::spl2 {

std::vector<RegisteredWords> registered_words() { return query::all_command_words(); }

}  // namespace lynxdb::spl2
