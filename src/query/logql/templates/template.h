// A Go text template over a log line and its labels.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "query/logql/labels/labels.h"

namespace lynxdb::logql {

struct TemplateInput {
  const Labels& labels;
  std::string_view line;
  std::int64_t time_ns = 0;
  std::int64_t now_ns = 0;
  // If set, the work of all templates on this line so far, to which render() adds its own and its
  // output. It bounds the time and memory of a query with many templates.
  std::size_t* line_work = nullptr;
};

// Immutable and thread-safe.
class Template {
 public:
  // Errors: kParse, which names a function or action that is not supported.
  static Result<std::shared_ptr<const Template>> compile(std::string_view text);
  virtual ~Template() = default;

  // Appends to `out`, or on an error leaves it as it was. Errors: kInvalidArgument, also if a text
  // would be longer than 1 MiB or the line takes too much work.
  virtual Result<> render(const TemplateInput& input, std::string& out) const = 0;

  virtual const WantedLabels& labels_read() const = 0;
  virtual bool reads_line() const = 0;
  virtual bool reads_clock() const = 0;
};

}  // namespace lynxdb::logql
