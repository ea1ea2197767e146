// Any bytes as a line for all of LogQL's parsers and filters: no name occurs twice, and a pipeline
// that is asked for a few labels gives the same values as one that is asked for all. The segment
// writer takes them as a line too, and its readers as the notes about one.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/attached_fields.h"
#include "data/event/line_fields.h"
#include "platform/base/check.h"
#include "query/logql/stages/detected_fields.h"
#include "query/logql/stages/pipeline.h"
#include "query/logql/syntax/parser.h"

namespace {

namespace logql = lynxdb::logql;

struct Pipelines {
  logql::WantedLabels wanted;
  std::shared_ptr<const logql::Pipeline> full;
  std::shared_ptr<const logql::Pipeline> narrowed;
};

std::vector<Pipelines> compile_all() {
  std::vector<Pipelines> all;
  for (const char* text :
       {"| json", "| logfmt", "| logfmt --strict", "| logfmt --keep-empty", "| logfmt a, b=`a-b`",
        "| json a, b=`a.b[1]`, a_b=`[0]`", "| unpack | decolorize | json | logfmt",
        "| pattern `<a> [<b>] <_>`", "| regexp `(?P<a>\\w+)=(?P<b>.*)`",
        "| logfmt | a>1 or b<1s or a_b>1KB", "!= ip(`10.0.0.0/8`) != ip(`fd00::/8`)",
        "!> `<_> a <_>` !~ `(?i)ks|b`"}) {
    const std::vector<logql::Stage> stages = logql::parse_stages(text).value();
    for (const logql::WantedLabels& wanted :
         {logql::WantedLabels({"a", "b", "a_b", "app_extracted"}),
          logql::WantedLabels({"b", "_1", "__error__"})}) {
      all.push_back({wanted, logql::Pipeline::compile(stages, nullptr, {}, 0).value(),
                     logql::Pipeline::compile(stages, nullptr, {wanted, false}, 0).value()});
    }
  }
  return all;
}

void check_line_notes(std::string_view text) {
  namespace event = lynxdb::event;
  const event::ColumnPtr texts = event::Column::strings({text}, {});
  event::EventBatch batch(1);
  batch.set(event::kRaw, texts);
  batch.set(event::kAttachedNames, event::Column::strings({"a\xff"}, {}));
  LYNXDB_CHECK(!event::compare_lines_with_fields(batch)->has_nulls());
  const std::vector<std::string> doubts = event::doubts_in(text);
  LYNXDB_CHECK(event::known_lines(texts, event::known_lines_request(doubts))->has_nulls() ==
               (text.empty() || !doubts.empty()));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const std::vector<Pipelines> all = compile_all();
  const logql::Entry given{.line = {reinterpret_cast<const char*>(data), size},
                           .labels = {{"app", "x"}, {"pod", "y", logql::LabelClass::kMetadata}}};
  for (const Pipelines& pipelines : all) {
    lynxdb::event::Arena arena;
    logql::Entry full = given;
    logql::Entry narrowed = given;
    const bool passes = pipelines.full->run(full, arena);
    LYNXDB_CHECK(pipelines.narrowed->run(narrowed, arena) == passes);
    if (!passes) continue;
    for (const std::string& name : *pipelines.wanted)
      LYNXDB_CHECK(logql::label_value(full.labels, name) ==
                   logql::label_value(narrowed.labels, name));
    std::ranges::sort(full.labels, {}, &logql::Label::name);
    LYNXDB_CHECK(std::ranges::adjacent_find(full.labels, {}, &logql::Label::name) ==
                 full.labels.end());
  }
  check_line_notes(given.line.substr(0, 4096));
  logql::DetectedFields detected({.fields_max = 8, .values_max = 2});
  detected.add(given.line, given.labels);
  LYNXDB_CHECK(detected.fields().size() <= 8);
  return 0;
}
