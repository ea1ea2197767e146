// lynxdb sample: the newest events, to see what data looks like.
#include <algorithm>
#include <cstdint>
#include <string>

#include "cli/command.h"
#include "cli/query/index_flag.h"
#include "cli/query/pipe_input.h"
#include "cli/query/run_query.h"
#include "platform/base/numbers.h"

namespace lynxdb::cli {
namespace {

bool is_number(const std::string& word) {
  return !word.empty() && std::ranges::all_of(word, [](char c) { return c >= '0' && c <= '9'; });
}

int run_sample_command(const Session& session) {
  std::vector<std::string> words = session.arguments.positionals;
  std::string count = "5";
  if (!words.empty() && is_number(words.front())) {
    count = words.front();
    words.erase(words.begin());
    if (!base::to_number<std::int64_t>(count))  // What `head` takes.
      return wrong_arguments(session, kSampleCommand, "there cannot be " + count + " events");
  }
  if (words.size() > 1)
    return wrong_arguments(session, kSampleCommand,
                           "a filter is one argument: put quotes around it");
  // Files are in any order, so the newest must be looked for.
  const std::string filter = words.empty() ? "" : words.front();
  if (choose_mode(session) == Mode::kServer)  // It gives the newest first.
    return run_filtered_query(session, filter, "| head " + count);
  return run_filtered_query(session, filter, "| sort -_time | head " + count);
}

}  // namespace

const Command kSampleCommand = {.name = "sample",
                                .arguments = "[N] [FILTER [FILE...]]",
                                .summary = "show the newest N events (default 5)",
                                .declare_flags = declare_filter_flags,
                                .run = run_sample_command,
                                .words_before_files = 2};

}  // namespace lynxdb::cli
