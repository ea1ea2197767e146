// For the tests of scalar functions: a row with values of every sort, and results of whole columns.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "query/expression/testing/evaluate.h"

namespace lynxdb::query::function_tests {

inline event::Value texts(std::vector<std::string> elements) {
  using event::Value;
  std::vector<Value> values;
  for (std::string& element : elements) values.push_back(Value::string(std::move(element)));
  return Value::list(std::move(values));
}

inline Fields row() {
  using event::Value;
  return {
      {"i", Value::integer(42)},
      {"neg", Value::integer(-7)},
      {"most", Value::integer(INT64_MAX)},
      {"least", Value::integer(INT64_MIN)},
      {"f", Value::floating(2.5)},
      {"nf", Value::floating(-2.5)},
      {"huge", Value::floating(1e300)},
      {"s", Value::string("Grüße, Welt")},
      {"pad", Value::string("  x y  ")},
      {"num", Value::string("12.5")},
      {"hex", Value::string("ff")},
      {"empty", Value::string("")},
      {"bad", Value::string("\xff\xfe")},
      {"path", Value::string("/api/v1/users")},
      {"ip", Value::string("10.1.2.3")},
      {"ip6", Value::string("2001:db8::1")},
      {"yes", Value::boolean(true)},
      {"no", Value::boolean(false)},
      {"t", Value::timestamp(1768473000'123456789)},
      {"iso", Value::string("2026-01-15T10:30:00Z")},
      {"l", texts({"b", "a", "b", "10", "9"})},
      {"n", Value::list({Value::integer(1), Value::floating(-2.5), Value::string("x")})},
      {"one", texts({"Solo"})},
      {"j",
       Value::string(
           R"({"a":{"b":[1,2.5,"x"],"c":null},"items":[{"sku":"p"},{"sku":"q"}],"d.e":true})")},
      {"arr", Value::string(" [1, {\"k\": 2}, [3]] ")},
  };
}

inline std::string results_of(const std::string& text, event::ColumnPtr x) {
  event::EventBatch batch(x->size());
  batch.set("x", std::move(x));
  const event::ColumnPtr result = compiled(text)->evaluate(batch);
  std::string all;
  for (std::size_t i = 0; i < result->size(); ++i) all += json(result->view(i)) + " ";
  return all;
}

}  // namespace lynxdb::query::function_tests
