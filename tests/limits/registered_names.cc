// Prints what the query languages register, one entry per line: kind, name and detail, with tabs.
#include <fmt/format.h>

#include <span>
#include <string_view>

#include "query/logql/syntax/names.h"
#include "query/logql/templates/functions.h"
#include "query/spl2/command_table.h"
#include "query/spl2/functions.h"
#include "query/spl2/parser.h"

namespace lynxdb {
namespace {

void print_names(std::string_view kind, std::span<const std::string_view> names) {
  for (const std::string_view name : names) fmt::print("{}\t{}\t\n", kind, name);
}

void print_registries() {
  for (const spl2::CommandEntry& command : spl2::command_entries())
    fmt::print("command\t{}\t{}\n", command.word, command.example);
  for (const std::string_view name : spl2::function_names()) {
    const spl2::Signature& function = *spl2::find_function(name);
    fmt::print("function\t{}\t{} {}\n", name, function.arguments_min, function.arguments_max);
  }
  print_names("aggregate", spl2::aggregate_names());
  print_names("stage", logql::syntax::kStageNames);
  print_names("line_filter", logql::syntax::kLineFilterOps);
  print_names("range_function", logql::syntax::kRangeFunctions);
  print_names("vector_function", logql::syntax::kVectorFunctions);
  for (const auto table : logql::templates::function_tables())
    for (const logql::templates::Function& function : table)
      fmt::print("template\t{}\t{}\n", function.name, function.parameters);
}

}  // namespace
}  // namespace lynxdb

int main() { lynxdb::print_registries(); }
