// What all parsers of one query share: the cursor, the errors and hints found so far, the limits.
//
// A parser that fails records one error with fail() and returns its result, which converts to
// false, null or nullopt; callers pass the failure up until the pipeline skips to the next `|`.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/expressions/level_scale.h"
#include "query/spl2/parser.h"
#include "query/spl2/syntax/lexer.h"

namespace lynxdb::spl2 {

struct InputFacts;

struct Failure {
  operator bool() const { return false; }  // NOLINT(google-explicit-constructor)
  template <typename T>
  operator std::shared_ptr<T>() const {  // NOLINT(google-explicit-constructor)
    return nullptr;
  }
  template <typename T>
  operator std::optional<T>() const {  // NOLINT(google-explicit-constructor)
    return std::nullopt;
  }
};

// Shared with the contexts in which event types are parsed.
struct EventTypeCalls {
  std::vector<std::string> open;
  std::size_t bytes = 0;
};

// One query, one thread.
struct Context {
  Context(std::string_view text, const ParseOptions& parse_options)
      : cursor(text), options(parse_options), dialect(parse_options.dialect) {}

  Cursor cursor;
  const ParseOptions& options;
  Dialect dialect;  // At this point of the text.
  const Expansion* expansion = nullptr;
  std::shared_ptr<EventTypeCalls> event_type_calls = std::make_shared<EventTypeCalls>();
  std::vector<PipelinePtr> loose_subsearches;  // Not yet in any Command::inner.
  bool starts_with_command = false;            // The next subsearch may, without a pipe.
  std::vector<ParseError> errors;
  std::vector<Hint> hints;
  std::vector<std::string> hints_if_empty;  // Query::hints_if_empty
  OwnRange own_range;                       // Query::own_range
  std::vector<std::string> cte_names;
  std::size_t nesting = 0;
  std::size_t subsearches = 0;
  std::size_t rereads = 0;                              // compare and context.
  std::size_t brackets = 0;                             // Open `[`.
  std::string command;                                  // The word that is parsed.
  std::vector<std::string> seen_options;                // Of the command that is parsed.
  base::FeatureLevel needs = base::kFloorFeatureLevel;  // Query::needs
  bool in_cte = false;            // `;` and a new statement's line end the pipeline.
  bool starts_pipeline = false;   // Nothing comes before the command that is parsed.
  bool reads_aggregates = false;  // The expression is that of `stats eval(...)`.
  // See deferred.h. `input` is set only at run time, and `input_needs` only before.
  const InputFacts* input = nullptr;
  InputNeeds input_needs;
  std::size_t generated_bytes = 0;                     // See generated.h.
  std::vector<EvalCommand::Assignment> field_formats;  // Of the current pipeline.
  std::map<std::string, std::string> list_delimiters;  // delim= of a field, for nomv.
  std::set<std::string> made_fields;                   // By any command so far.
  // Those that hold levels at this point of the pipeline, such as x of `stats max(_level) AS x`.
  std::set<std::string> level_fields{std::string(kLevelField)};

  Failure fail(Span span, std::string message, std::string suggestion = {});
  // Fails at the next token: `message` gets "before 'token'" or "at the end".
  Failure fail_here(std::string message, std::string suggestion = {});
  void hint(Span span, std::string message);
  // For a form whose answer is not Splunk's: an error in that dialect (false), else a hint.
  bool allows_difference(Span span, std::string message, std::string remedy);
  bool splunk() const { return dialect == Dialect::kSplunk; }
  StoredRules rules() const { return StoredRules(options.level); }
  bool full() const { return errors.size() >= kErrorsMax; }

  // False, with an error recorded, when a command has more than that many names of a kind.
  bool allows_names(std::size_t count);

  // Ends of a command's text: the end, `|`, `]` of an open bracket, `;` or a new statement.
  bool at_command_end();
  // Are `;` and new statements ends at this point?
  bool at_statement_end(std::size_t position) const;

  // The token at the cursor, as messages quote it.
  Span token_span();
  std::string token_text();

  static constexpr std::size_t kErrorsMax = 5;
  static constexpr std::size_t kHintsMax = 10;
};

// Brings made_fields and level_fields up to date with a command that has been read.
void note_made_fields(Context& context, const Command& command);
// Whether it is one of level_fields, or a call that stands for one.
bool holds_levels(const Context& context, const Expr& expr);

// One level of parentheses, brackets, calls or prefix operators.
class NestingGuard {
 public:
  explicit NestingGuard(Context& context) : context_(context) { ++context_.nesting; }
  ~NestingGuard() { --context_.nesting; }
  NestingGuard(const NestingGuard&) = delete;
  NestingGuard& operator=(const NestingGuard&) = delete;

  // False, with an error recorded, when the query nests too deeply.
  bool allowed() const;

 private:
  Context& context_;
};

}  // namespace lynxdb::spl2
