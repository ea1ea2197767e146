// The syntax tree of SPL2: what was written, with positions, before anything is resolved.
//
// Plain data, owned top down. Produced by parser.h; read by query/plan. No node is ever missing a
// required child: the parser reports an error instead.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "platform/base/error.h"
#include "platform/base/feature_level.h"
#include "query/spl2/stored_rules.h"

namespace lynxdb::spl2 {

// Bytes [offset, offset + length) of the original query text.
using Span = base::TextSpan;

// The value of a limit that the query does not set.
inline constexpr std::uint64_t kNoLimit = INT64_MAX;

// null, bool, int, float, string.
using Literal = std::variant<std::monostate, bool, std::int64_t, double, std::string>;

struct Pipeline;
using PipelinePtr = std::shared_ptr<const Pipeline>;
struct Expansion;  // expansion.h

// --- Expressions (where, eval, arguments) --------------------------------------------------------

enum class ExprKind : std::uint8_t {
  kLiteral,  // literal
  kField,    // name
  kCall,     // name(args...), name in lower case; arity and literal arguments already checked
  kAnd,
  kOr,          // args: two or more
  kNot,         // args[0]
  kNegate,      // -args[0]
  kCompare,     // args[0] op args[1]; op: = != < <= > >=
  kArithmetic,  // args[0] op args[1]; op: + - * / % . (concatenation)
  kCoalesce,    // args[0] ?? args[1]
  kIn,          // args[0] [NOT] IN (args[1..])
  kBetween,     // args[0] [NOT] BETWEEN args[1] AND args[2]
  kLike,        // args[0] [NOT] LIKE args[1]
  kILike,
  kIsNull,  // args[0] IS [NOT] NULL
  kRegex,   // args[0] =~ args[1]; negated for !~
};

enum class Op : std::uint8_t {
  kNone,
  kEq,
  kNe,
  kLt,
  kLe,
  kGt,
  kGe,
  kAdd,
  kSub,
  kMul,
  kDiv,
  kMod,
  kConcat
};

// The comparison that holds with its sides swapped.
Op mirrored(Op op);

struct Expr;
using ExprPtr = std::shared_ptr<const Expr>;

struct Expr {
  ExprKind kind = ExprKind::kLiteral;
  Op op = Op::kNone;
  bool negated = false;    // NOT IN, NOT LIKE, IS NOT NULL, !~ ...
  bool as_splunk = false;  // Of kCall: Splunk's variant of the function (splunk_variants.h).
  StoredRules rules{};
  // Field name, or function name in lower case. Of a literal integer beyond 64 bits: its digits.
  std::string name{};
  Literal literal{};
  std::vector<ExprPtr> args{};
  Span span{};
  // The call's text without spaces outside quotes, function in lower case ("avg(duration_ms)"): a
  // call whose text equals a column made upstream is that column (query/plan decides).
  std::string call_text{};
  std::uint32_t height = 1;  // Levels of the tree from here down; the parser allows 1000.
  PipelinePtr sub{};         // Of a null literal that stands for the value of this subsearch.
};

inline ExprPtr node_of(Expr expr) { return std::make_shared<const Expr>(std::move(expr)); }
inline ExprPtr literal_node(Literal value) { return node_of({.literal = std::move(value)}); }
inline ExprPtr field_node(std::string name) {
  return node_of({.kind = ExprKind::kField, .name = std::move(name)});
}

void collect_field_names(const Expr& expr, std::set<std::string>& names);

// --- Search expressions (start of a query, `search`)
// -----------------------------------------------

enum class SearchKind : std::uint8_t {
  kAll,  // `*` alone: every event.
  kAnd,
  kOr,         // args: two or more
  kNot,        // args[0]
  kText,       // _raw contains `pattern` (case-insensitive)
  kTerm,       // TERM(x)
  kCase,       // CASE(x): with case
  kCompare,    // field op value
  kIn,         // field [NOT] IN (values)
  kLike,       // field [NOT] LIKE value
  kCondition,  // field=~"regex" and field<<="network"
};

// A word, phrase or value with wildcards: the literal pieces between the stars, unescaped. "err*or"
// is {"err", "or"}; "*x" is {"", "x"}; a plain value is one piece. Stars in quotes are wildcards
// too.
struct SearchPattern {
  std::vector<std::string> pieces;
  std::string text;  // As written, unquoted and unescaped, stars kept (for `field op number`).
  bool quoted = false;
  StoredRules rules{};
  bool has_wildcard() const { return pieces.size() > 1; }
};

struct SearchExpr;
using SearchPtr = std::shared_ptr<const SearchExpr>;

struct SearchExpr {
  SearchKind kind = SearchKind::kAll;
  Op op = Op::kNone;
  bool negated = false;  // NOT IN, NOT LIKE. (`NOT f=v` is a kNot node: it differs from `f!=v`.)
  std::string field{};
  std::vector<SearchPattern> values{};  // One, or the list of IN.
  std::vector<SearchPtr> args{};
  Span span{};
  // Of kTerm: any character but a letter or digit ends it, and it may have wildcards.
  bool is_word = false;
  ExprPtr condition{};  // Of kCondition.
  // Of a kAll that stands for `[subsearch]`, or with a field for `field op [subsearch]`.
  PipelinePtr sub{};
};

// --- Parts of commands
// -----------------------------------------------------------------------------

// One aggregate of stats, timechart, eventstats, streamstats.
struct Aggregate {
  std::string function;   // Canonical: count sum avg min max dc values list stdev stdevp var varp
                          // perc earliest latest first last mode range sumsq ... (aliases resolved:
                          // mean -> avg, distinct_count -> dc, median/pN/percN/percentile -> perc).
  double percentile = 0;  // For perc: 0 to 100.
  ExprPtr argument;       // Null for count without argument. A lone kField, or any expression.
  bool counts_condition = false;  // count(EXPR), count(eval(EXPR)): rows where argument is true.
  std::string output;             // AS name, or the default name.
  Span span;
  bool of_levels = false;  // The argument holds levels: min and max follow their scale.
  bool as_splunk = false;  // Splunk's variant of the aggregate (splunk_variants.h).
  bool is_exact = false;   // For perc: never an estimate, as with median and exactpercN.
};

// A `by` key: a field, or a call with optional alias.
struct ByKey {
  ExprPtr expr;
  std::string output;
  Span span;
  bool keeps_repeats = false;  // dedup_splitvals=false: equal elements of a list all count.
};

struct FieldName {
  std::string name;  // May hold `*` where globs are allowed.
  bool glob = false;
  Span span;
};

struct SortKey {
  std::string field;
  bool descending = false;
  Span span;
  bool of_levels = false;  // The field holds levels, which sort by their scale.
};

// A duration or calendar span as written: 5m, 1h30m, 1mon.
struct TimeSpan {
  std::int64_t ns = 0;  // 0 when months is set.
  std::int32_t months = 0;
  std::string text;  // Canonical short text, "5m".
};

struct ParseOptions;
class Descriptor;  // descriptor.h

// --- Commands
// ----------------------------------------------------------------------------------------

struct SearchCommand {
  SearchPtr expr;
};
struct WhereCommand {
  ExprPtr expr;
};
struct EvalCommand {
  struct Assignment {
    std::string field;
    ExprPtr expr;
    Span span;
  };
  std::vector<Assignment> assignments;
};
struct FieldsCommand {
  bool remove = false;
  bool table = false;
  std::vector<FieldName> fields;
};
struct RenameCommand {
  struct Pair {
    std::string from;
    std::string to;
    Span span;
  };
  std::vector<Pair> pairs;
};
// `rename a_* AS b_*`: both names have the same number of stars.
struct GlobRenameCommand {
  std::string from;
  std::string to;
};
// `eval {field}_total = value`: each row names the field that it sets.
struct SetFieldCommand {
  std::string name;  // With the fields in braces.
  ExprPtr name_expr;
  ExprPtr value;
};
struct MakeresultsCommand {
  std::uint64_t count = 1;
};  // First command only.
struct AppendpipeCommand {
  PipelinePtr sub;
};
struct MapCommand {
  std::string search;               // A template with `$field$`.
  std::vector<std::string> fields;  // Those that it names.
  std::uint64_t max_searches = 10;  // 0 = all rows.
  std::shared_ptr<const ParseOptions> options;
  PipelinePtr sample;  // The search with placeholder values.
};
// Which members of InputFacts (deferred.h) a command reads.
struct InputNeeds {
  bool columns = false;
  bool times = false;
  bool searched = false;
  std::vector<std::string> patterns{};  // Of the columns that it asks for.
};
// A command that is parsed again at run time: see deferred.h.
struct DeferredCommand {
  std::string text;
  std::shared_ptr<const ParseOptions> options;
  InputNeeds needs;
  PipelinePtr sample;  // Its expansion for placeholder facts.
};
struct HeadCommand {
  std::uint64_t count = 10;
};
struct TailCommand {
  std::uint64_t count = 10;
};
struct SortCommand {
  std::vector<SortKey> keys;
};
struct DedupCommand {
  std::uint64_t count = 1;
  std::vector<std::string> fields;
};
struct StatsCommand {
  std::vector<Aggregate> aggregates;
  std::vector<ByKey> by;
};
struct EventstatsCommand {
  std::vector<Aggregate> aggregates;
  std::vector<ByKey> by;
};
struct StreamstatsCommand {
  std::uint64_t window = 0;
  bool current = true;
  std::vector<Aggregate> aggregates;
  std::vector<ByKey> by;
  bool is_global = false;  // `window` counts the rows of all groups together.
  std::int64_t time_window_ns = 0;
  bool reset_on_change = false;
  ExprPtr reset_before{};
  ExprPtr reset_after{};
  bool use_null = true;  // Otherwise a row that lacks a key gets no results, and is no change.

  // Whether a row can change the aggregates of other groups.
  bool shares_window() const {
    return is_global || time_window_ns > 0 || reset_on_change || reset_before || reset_after ||
           !use_null;
  }
};
struct TimechartCommand {
  std::vector<Aggregate> aggregates;
  std::optional<ByKey> by;
  std::optional<TimeSpan> span;
  std::string zone;          // Whose days and hours the buckets are (tz=); empty: UTC.
  std::uint64_t limit = 10;  // 0 = all.
  bool use_other = true;
  bool use_null = true;
  bool fill = true;          // cont=
  bool long_format = false;  // format=long
  std::uint64_t bins = 0;    // Without a span: at most that many of Splunk's spans. 0: not given.
  std::int64_t span_min_ns = 0;
  bool fills_range = false;  // fixedrange=
  bool keeps_partial = true;
  std::string null_name = "NULL";
  std::string other_name = "OTHER";
};
struct BinCommand {
  std::string field;
  std::optional<TimeSpan> time_span;
  std::optional<double> number_span;
  bool number_span_is_int = false;
  std::string zone;  // As in TimechartCommand.
  std::string output;
};
struct TopCommand {
  bool rare = false;
  std::uint64_t limit = 10;
  std::string field;
  std::vector<std::string> by;
};
struct RexCommand {
  std::string field = "_raw";
  std::string regex{};
  std::vector<std::string> groups{};
  std::uint64_t max_match = 1;
  Span regex_span{};
  StoredRules rules{};
};
struct FillnullCommand {
  Literal value = std::int64_t{0};
  std::vector<std::string> fields;
  bool fills_empty = true;  // Without `fields`: also the columns that have no value in any row.
};
struct JoinCommand {
  enum class Type : std::uint8_t { kInner, kLeft, kFull };
  Type type = Type::kInner;
  std::vector<std::string> fields;  // Empty: those that both sides turn out to have.
  PipelinePtr sub;
  bool overwrite = false;         // The subsearch's values win.
  std::uint64_t matches_max = 0;  // Only without fields; 0 = all.
  bool hints_at_matches = false;
};
// format and return: all rows as one search text, in the column `search`.
struct FormatCommand {
  struct Returned {
    std::string field{};
    std::string name{};  // Empty: only the value is written.
  };
  std::uint64_t rows_max = 0;        // 0 = all.
  std::vector<Returned> returned{};  // Empty for format.
  // Before all rows, before a row, between cells, after a row, between rows, after all rows.
  std::array<std::string, 6> marks{"(", "(", "AND", ")", "OR", ")"};
  std::string list_separator = "OR";
  std::string if_empty = "NOT ()";
};
struct LookupCommand {
  enum class Mode : std::uint8_t { kExact, kNoCase, kWildcard, kCidr };
  struct Key {
    std::string column{};
    std::string field{};
    Mode mode = Mode::kExact;
  };
  struct Output {
    std::string column{};
    std::string field{};
    bool only_new = false;
    bool glob = false;  // It stands for the columns that match, which are known at run time.
  };
  std::string table;  // As written; `$name` for a CTE.
  bool is_cte = false;
  std::uint64_t max = kNoLimit;
  std::vector<Key> keys;
  std::vector<Output> outputs;  // At least one of each.
  std::string version;          // Of a stored table, once the query has opened it.

  bool has_globs() const;
  std::vector<std::string> fields() const;  // That it sets, apart from the globs.
};
struct InputLookupCommand {  // First command only.
  std::string table{};
  bool is_cte = false;
  std::uint64_t start = 0;
  bool strict = true;  // Else a missing table has no rows.
};
struct OutputLookupCommand {
  std::string table;
  bool append = false;
  std::string key_field;
  std::uint64_t max = 0;  // 0 = all.
  bool create_empty = true;
  bool override_if_empty = true;
};
struct CollectCommand {
  using Marker = std::vector<std::pair<std::string, std::string>>;
  std::string index = "summary";
  std::string source;  // Empty labels: those of the rows.
  std::string sourcetype;
  std::string host;
  Marker marker;  // Fields added to each event.
};
struct IplocationCommand {
  std::string field;
  std::string prefix;
  bool all_fields = false;
  std::vector<std::string> languages{"en"};  // In order of preference.

  std::vector<std::string> fields() const;
};
struct AppendCommand {
  PipelinePtr sub;
};
struct MultisearchCommand {
  std::vector<PipelinePtr> subs;
};  // First command only.
struct TransactionCommand {
  // startswith / endswith: a phrase search, a search expression or an eval condition; at most one
  // set.
  struct Condition {
    SearchPtr search;
    ExprPtr expr;
  };
  std::vector<std::string> fields;
  std::optional<std::int64_t> maxspan_ns;
  std::optional<std::int64_t> maxpause_ns;
  std::uint64_t maxevents = kNoLimit;
  std::optional<Condition> startswith;
  std::optional<Condition> endswith;
  bool keeps_unstarted = false;  // Events before a start form a transaction that is not closed.
  // mvlist: these fields list one value for each event, with `null_text` where it has none.
  bool lists_all = false;
  std::vector<std::string> listed{};
  std::string null_text = "NULL";
  // rules=splunk: groups grow backwards in time, events link them through some of their keys, and
  // lists are sorted.
  bool as_splunk = false;
};
struct XyseriesCommand {
  std::string x;
  std::string y;
  std::string value;
  Span y_span{};
};
// P2 commands that are built from the start.
struct RegexCommand {
  std::string field = "_raw";
  bool negated = false;
  std::string regex{};
  Span regex_span{};
  StoredRules rules{};
};
struct ReverseCommand {};
struct UnrollCommand {
  std::string field;
};
struct PatternsCommand {
  std::string field;  // Empty: the usual ones.
  std::uint64_t similar = 5;
  std::int64_t previous_ns = 0;
  std::vector<std::string> by;
  std::string zone{};       // Whose days `previous` counts; empty: UTC.
  bool has_samples = true;  // Otherwise that column is null.

  // An event's message is the first of these that it has.
  std::vector<std::string> text_fields() const;
  std::vector<std::string> columns() const;  // Without those of `previous`.
};
enum class SpotlightMode : std::uint8_t { kPlain, kRanked, kOnset };
struct FacetsCommand {
  ExprPtr condition;         // Selects the events that spotlight compares with the rest.
  std::uint64_t limit = 10;  // 0 = all.
  std::uint64_t max_values = 10'000;
  std::vector<std::string> fields;  // Empty: all.
  bool has_templates = false;       // Those of messages count as fields, too.
  SpotlightMode mode = SpotlightMode::kPlain;
  std::string since{};  // The earliest onset, as written...
  std::string zone{};   // ...and the zone to read it in.

  std::vector<std::string> columns() const;
};
struct CompareCommand {
  std::int64_t shift_ns = 0;
  std::vector<std::string> by;
  std::string zone{};  // As in PatternsCommand.
};
struct ContextCommand {
  std::uint64_t before = 5;
  std::uint64_t after = 5;
  std::int64_t within_ns = 3'600'000'000'000;
  std::vector<std::string> by;
};
// Any command of query/engine/commands/. New commands go there and need no node.
struct DescriptorCommand {
  std::shared_ptr<const Descriptor> descriptor;
};

// Only commands that the planner looks into, or that open pipelines or tables, have a node.
struct CommandNode
    : std::variant<SearchCommand, WhereCommand, EvalCommand, FieldsCommand, RenameCommand,
                   HeadCommand, TailCommand, SortCommand, DedupCommand, StatsCommand,
                   EventstatsCommand, StreamstatsCommand, TimechartCommand, BinCommand, TopCommand,
                   RexCommand, JoinCommand, AppendCommand, MultisearchCommand, LookupCommand,
                   InputLookupCommand, OutputLookupCommand, CollectCommand, RegexCommand,
                   ReverseCommand, AppendpipeCommand, MapCommand, DeferredCommand, PatternsCommand,
                   FacetsCommand, CompareCommand, ContextCommand, DescriptorCommand> {
  using variant::variant;

  // These become descriptors, so the engine defines them (commands/core_descriptors.cc). They are
  // implicit, like those of the alternatives.
  CommandNode(FillnullCommand command);
  CommandNode(FormatCommand command);
  CommandNode(GlobRenameCommand command);
  CommandNode(IplocationCommand command);
  CommandNode(MakeresultsCommand command);
  CommandNode(SetFieldCommand command);
  CommandNode(TransactionCommand command);
  CommandNode(UnrollCommand command);
  CommandNode(XyseriesCommand command);

  // Out of line: each expands to code for every alternative.
  CommandNode();
  CommandNode(const CommandNode&);
  CommandNode(CommandNode&&) noexcept;
  CommandNode& operator=(const CommandNode&);
  CommandNode& operator=(CommandNode&&) noexcept;
  ~CommandNode();
};

struct Command {
  CommandNode node;
  std::string name;  // As canonical command word: "stats", "table", "head" (for limit too) ...
  Span span{};
  std::vector<PipelinePtr> inner{};  // The subsearches in its expressions (subsearches.h).
};

template <typename... Nodes>
bool is_any_of(const Command& command) {
  return (std::holds_alternative<Nodes>(command.node) || ...);
}

// --- Pipelines and queries
// -----------------------------------------------------------------------------

// What a pipeline reads. `FROM a, b*, $x`: index names and globs, or CTE names.
struct SourceName {
  std::string name;
  bool glob = false;
  bool cte = false;
  Span span;
};

struct Pipeline {
  std::vector<SourceName>
      sources;  // Empty: the default source of the surrounding pipeline, or `main`.
  bool explicit_from = false;
  std::vector<Command> commands;  // FROM ... WHERE and the leading search are commands, too.
  Span span;
  bool continues = false;  // It reads the rows of the pipeline around it, as in appendpipe.
};

struct Cte {
  std::string name;
  PipelinePtr pipeline;
  Span span;
};

// Advice that never changes the result.
struct Hint {
  std::string message;
  Span span;
};

// The times that `earliest=` and `latest=` name in the searches of a query in Splunk's dialect.
struct OwnRange {
  std::vector<std::string> earliest;
  std::vector<std::string> latest;
};

struct Query {
  std::vector<Cte> ctes;  // Each may use earlier ones.
  PipelinePtr main;
  std::vector<Hint> hints;
  std::vector<std::string> hints_if_empty;               // Advice for when the query gives no rows.
  base::FeatureLevel level = base::kNewestFeatureLevel;  // Whose rules the tree follows.
  // Nodes below it cannot read the text, so the coordinator runs such commands itself.
  base::FeatureLevel needs = base::kFloorFeatureLevel;
  // Unless null, the spans in the tree refer to its text, not to what was written.
  std::shared_ptr<const Expansion> expansion{};
  // It also reads this far before its time range, as the first windows of LogQL do.
  std::int64_t lookback_ns = 0;
  OwnRange own_range{};
};

// A mistake in the text; see 3.6 of the user guide's language page.
struct ParseError {
  Span span;
  std::string message;
  std::string suggestion;  // May be empty.
};

}  // namespace lynxdb::spl2
