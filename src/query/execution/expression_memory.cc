#include "query/execution/expression_memory.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/execution/allocation_meter.h"
#include "query/execution/budget_error.h"
#include "query/execution/interrupted.h"
#include "query/execution/query_scopes.h"

namespace lynxdb::query {
namespace {

// Not taken from the query's memory: batches of usual sizes stay below it, and small steps would
// make the workers meet at the shared counter.
constexpr std::size_t kFreeBytes = std::size_t{4} << 20U;
constexpr std::size_t kStepBytes = std::size_t{1} << 20U;
constexpr std::int64_t kStepsBetweenLooks = 1 << 20;

std::int64_t allocated_by_thread() {
  return static_cast<std::int64_t>(*allocation_counters.allocated);
}

std::size_t value_bytes_max(const Execution& execution) {
  // Columns and their codecs count bytes and elements in 32 bits.
  constexpr std::size_t kEverMax = std::size_t{1} << 30U;
  return std::clamp(execution.memory.own_limit_bytes() / 8, kMadeValueBytesMax, kEverMax);
}

}  // namespace

ExpressionMemory::ExpressionMemory(Execution& execution, std::size_t bytes_before)
    : execution_(execution),
      outer_(query_scopes.memory),
      memory_(execution.memory),
      next_look_(allocated_by_thread() + kStepsBetweenLooks) {
  query_scopes.memory = this;
  take(bytes_before);
}

ExpressionMemory::~ExpressionMemory() { query_scopes.memory = outer_; }

bool ExpressionMemory::take(std::size_t bytes) {
  bytes_ += bytes;
  if (bytes_ <= kFreeBytes + memory_.bytes()) return true;
  const std::size_t wanted = bytes_ - kFreeBytes;
  if (memory_.resize(wanted + kStepBytes) || memory_.resize(wanted)) return true;
  bytes_ -= bytes;
  refused_ = true;
  return false;
}

Result<> ExpressionMemory::check(std::string_view command) {
  TRY(execution_.cancellation.check());
  if (refused_) return out_of_memory(execution_.memory, command);
  if (!value_refused_) return {};
  return Error{
      ErrorCode::kOutOfBudget,
      fmt::format("{}: a computed value is larger than {} MB, which is the most that the "
                  "query's memory limit allows (--max-memory, query.max_query_memory_bytes)",
                  command, value_bytes_max(execution_) >> 20U),
      "raise the limit to eight times the size of the value, or shorten its input"};
}

bool take_expression_memory(std::size_t bytes) {
  return query_scopes.memory == nullptr || (!interrupted() && query_scopes.memory->take(bytes));
}

bool interrupted() { return interrupted_before(kStepsBetweenLooks / 64); }

bool interrupted_before(std::size_t steps) {
  ExpressionMemory* const scope = query_scopes.memory;
  if (scope == nullptr) return false;
  scope->next_look_ -= static_cast<std::int64_t>(steps);
  return scope->next_look_ <= allocated_by_thread() && interrupted_now();
}

bool interrupted_now() {
  ExpressionMemory* const scope = query_scopes.memory;
  if (scope == nullptr) return false;
  if (!scope->interrupted_) scope->interrupted_ = !scope->execution_.cancellation.check();
  scope->next_look_ = scope->interrupted_ ? 0 : allocated_by_thread() + kStepsBetweenLooks;
  return scope->interrupted_;
}

bool fail_query(Error error) {
  if (SearchTrial::has_failed()) return true;  // The error may come from its wrong results.
  if (query_scopes.memory != nullptr) {
    query_scopes.memory->execution_.cancellation.fail(std::move(error));
    return interrupted_now();
  }
  const AllocationMeter* const meter = AllocationMeter::current();
  if (meter != nullptr) meter->execution().cancellation.fail(std::move(error));
  return meter != nullptr;
}

const Cancellation& current_cancellation() {
  static const Cancellation kNever;
  if (query_scopes.memory != nullptr) return query_scopes.memory->execution_.cancellation;
  const AllocationMeter* const meter = AllocationMeter::current();
  return meter == nullptr ? kNever : meter->execution().cancellation;
}

std::size_t made_value_bytes_max() {
  const ExpressionMemory* const scope = query_scopes.memory;
  return scope == nullptr ? kMadeValueBytesMax : value_bytes_max(scope->execution_);
}

bool fits_as_value(std::size_t bytes) {
  if (bytes <= kMadeValueBytesMax || bytes <= made_value_bytes_max()) return true;
  if (query_scopes.memory != nullptr) query_scopes.memory->value_refused_ = true;
  return false;
}

void append_made(std::string_view text, event::ColumnBuilder& out) {
  if (!fits_as_value(text.size()) ||
      !take_expression_memory(text.size() + sizeof(std::string_view)))
    return out.append_null();
  out.append_string(text);
}

std::size_t made_bytes(event::ValueView value) {
  std::size_t bytes = sizeof(event::Value);
  if (value.type() == event::Type::kString) bytes += value.as_string().size();
  if (value.type() == event::Type::kList)
    for (std::size_t i = 0; i < value.list_size(); ++i) bytes += made_bytes(value.list_at(i));
  return bytes;
}

void append_made(std::vector<event::Value> elements, event::ColumnBuilder& out) {
  std::size_t bytes = 0;
  for (const event::Value& element : elements) bytes += made_bytes(element);
  if (!fits_as_value(bytes) || !take_expression_memory(bytes + sizeof(event::Value)))
    return out.append_null();
  out.append(event::Value::list(std::move(elements)));
}

}  // namespace lynxdb::query
