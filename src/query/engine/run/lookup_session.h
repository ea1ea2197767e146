// One query's use of lookup tables and the GeoIP database, and the writes that wait for its end.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/engine/plan/field_usage.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/lookups/table.h"
#include "query/lookups/table_write.h"
#include "query/spl2/ast.h"

namespace lynxdb::lookups {
class GeoDatabase;
struct LookupIndex;
}  // namespace lynxdb::lookups

namespace lynxdb::query {

// It opens each table once, so the whole query sees one version. Belongs to the query's thread, and
// must outlive the transforms and operators that it makes.
class LookupSession {
 public:
  // Becomes `execution.lookups`. Without `tables` there are none, and without `writer` the commands
  // that write are refused.
  LookupSession(std::shared_ptr<lookups::Tables> tables, std::shared_ptr<lookups::Writer> writer,
                Execution& execution);
  LookupSession(const LookupSession&) = delete;
  LookupSession& operator=(const LookupSession&) = delete;

  bool has_table(const std::string& name) const { return tables_by_name_.contains(name); }
  // Makes the rows of a CTE the table `name`.
  Result<> add_table(const std::string& name, Source& rows);

  // Spells out the outputs, keeps only those in `needed`, and notes the table's version. The
  // command then means the same on any node.
  Result<> bind(spl2::LookupCommand& command, const FieldSet& needed, spl2::Span span);
  Result<TransformPtr> compile(spl2::LookupCommand command, spl2::Span span);
  Result<TransformPtr> compile(const spl2::IplocationCommand& command);
  Result<OperatorPtr> read(const spl2::InputLookupCommand& command, const FieldSet& needed,
                           spl2::Span span);

  Result<> check_write(const spl2::Command& command);
  // Reads all of `input` at once, so that no later command can cut the write short, and gives its
  // rows again. `columns`: those that the pipeline fixes.
  Result<OperatorPtr> write(const spl2::Command& command, OperatorPtr input,
                            const std::optional<std::vector<std::string>>& columns);
  // Runs the query to its end and commits its writes before it gives the first row.
  OperatorPtr commit_before(OperatorPtr rows);

 private:
  struct PendingWrite {
    spl2::Command command;
    lookups::WrittenRows rows;
  };

  // Null if there is none.
  Result<lookups::TablePtr> find_table(const std::string& name, const std::string& version);
  Error missing_table(const std::string& name, spl2::Span span) const;
  Result<> commit();

  const std::shared_ptr<lookups::Tables> tables_;
  const std::shared_ptr<lookups::Writer> writer_;
  Execution& execution_;
  base::MemoryReservation memory_;  // Of the indexes.
  std::map<std::string, lookups::TablePtr> tables_by_name_;
  std::map<std::string, std::shared_ptr<const lookups::LookupIndex>> indexes_;
  std::shared_ptr<const lookups::GeoDatabase> geo_;
  std::vector<PendingWrite> writes_;
};

// For compile_transform(). Errors: kInvalidArgument without a session.
Result<TransformPtr> make_lookup(const spl2::LookupCommand& command, LookupSession* session,
                                 spl2::Span span);
Result<TransformPtr> make_iplocation(const spl2::IplocationCommand& command,
                                     LookupSession* session);

}  // namespace lynxdb::query
