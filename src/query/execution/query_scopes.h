// The innermost scopes that the query engine has open on this thread, or null. They stay open
// across locks and waits, so the simulator swaps them together with base::thread_scopes.
#pragma once

#include <utility>

namespace lynxdb::scan {
class FetchScope;
}  // namespace lynxdb::scan

namespace lynxdb::query {

class ExpressionMemory;
class MeterScope;
class SearchTrial;
class TurnScope;

struct QueryScopes {
  ExpressionMemory* memory = nullptr;
  MeterScope* meter = nullptr;
  TurnScope* turn = nullptr;
  scan::FetchScope* fetch = nullptr;
  SearchTrial* trial = nullptr;
  int own_fields_only = 0;  // how many OwnFieldsOnly scopes are open
};
inline thread_local QueryScopes query_scopes;

// For work on more texts than the query asks about, such as all rows of a block or all entries of a
// dictionary. While a trial lives, a search that is too costly fails the trial and not the query.
// The results are then wrong: the owner drops them, ends the trial and works on the wanted texts.
// Trials nest, and only the innermost one fails.
class SearchTrial {
 public:
  SearchTrial() : outer_(std::exchange(query_scopes.trial, this)) {}
  ~SearchTrial() { query_scopes.trial = outer_; }
  SearchTrial(const SearchTrial&) = delete;
  SearchTrial& operator=(const SearchTrial&) = delete;

  // False if this thread has none.
  static bool fail() {
    if (query_scopes.trial != nullptr) query_scopes.trial->failed_ = true;
    return has_failed();
  }
  static bool has_failed() { return query_scopes.trial != nullptr && query_scopes.trial->failed_; }

 private:
  SearchTrial* const outer_;
  bool failed_ = false;
};

}  // namespace lynxdb::query
