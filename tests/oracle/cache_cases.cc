// The oracle as a program, for cache_test.py, which runs the same cases on real servers.
//
//   oracle_cache_cases events SEED COUNT    prints events; their field `n` is their position
//   oracle_cache_cases queries SEED COUNT   prints queries that the result cache may apply to
//   oracle_cache_cases check SEED COUNT     prints how the answers on standard input are wrong
//
// The input of `check` is a line with the time in ns and the positions of the visible events. For
// each answer there follow a line with the query, its rows and an empty line.
#include <cstdlib>
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

#include "query/engine/engine.h"
#include "query/engine/plan/plan.h"
#include "query/spl2/parser.h"
#include "tests/oracle/event_generator.h"
#include "tests/oracle/oracle.h"
#include "tests/oracle/printed_row.h"
#include "tests/oracle/query_generator.h"

namespace lynxdb::oracle {
namespace {

// The others depend on the order of a store's events, or on the moment at which they run.
bool aggregates_in_any_order(const std::string& text) {
  if (text.find('\n') != std::string::npos || text.find("now()") != std::string::npos) return false;
  const auto parsed = spl2::parse(text);
  const auto* query = std::get_if<spl2::Query>(&parsed);
  if (query == nullptr || !query->ctes.empty() || query::stored_scans(*query) != 1) return false;
  const query::Plan plan = *query::make_plan(*query->main, {}, {});
  return plan.partial_aggregation && plan.scan.any_order;
}

void print_queries(Random& random, std::size_t count) {
  while (count > 0) {
    const std::string query = generate_query(random);
    if (!aggregates_in_any_order(query)) continue;
    std::cout << query << "\n";
    --count;
  }
}

void check_answers(const Rows& all) {
  std::string line;
  std::getline(std::cin, line);
  std::istringstream numbers(line);
  Context context{};
  numbers >> context.now_ns;
  Rows visible;
  for (std::size_t position = 0; numbers >> position;) visible.push_back(all.at(position));
  for (std::string query; std::getline(std::cin, query);) {
    std::vector<std::string> actual;
    while (std::getline(std::cin, line) && !line.empty()) actual.push_back(line);
    std::vector<std::string> expected;
    for (const Row& row : answer(std::get<spl2::Query>(spl2::parse(query)), visible, context))
      expected.push_back(print(row));
    if (const auto why = first_difference(expected, actual, strictness(query)); !why.empty())
      std::cout << query << "\n  " << why << "\n";
  }
}

}  // namespace
}  // namespace lynxdb::oracle

int main(int argc, char** argv) {
  namespace oracle = lynxdb::oracle;
  const std::vector<std::string> words(argv, argv + argc);
  if (words.size() != 4) return 2;
  oracle::Random random(std::strtoull(words[2].c_str(), nullptr, 10));
  const std::size_t count = std::strtoull(words[3].c_str(), nullptr, 10);
  if (words[1] == "queries")
    oracle::print_queries(random, count);
  else if (words[1] == "events")
    std::cout << oracle::generate_events(random, count).ndjson;
  else
    oracle::check_answers(oracle::generate_events(random, count).rows);
  return 0;
}
