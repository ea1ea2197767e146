// The innermost scopes that the query engine has open on this thread, or null. They stay open
// across locks and waits, so the simulator swaps them together with base::thread_scopes.
#pragma once

namespace lynxdb::scan {
class FetchScope;
}  // namespace lynxdb::scan

namespace lynxdb::query {

class ExpressionMemory;
class MeterScope;
class TurnScope;

struct QueryScopes {
  ExpressionMemory* memory = nullptr;
  MeterScope* meter = nullptr;
  TurnScope* turn = nullptr;
  scan::FetchScope* fetch = nullptr;
  int own_fields_only = 0;  // how many OwnFieldsOnly scopes are open
};
inline thread_local QueryScopes query_scopes;

}  // namespace lynxdb::query
