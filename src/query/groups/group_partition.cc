#include "query/groups/group_partition.h"

#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {
namespace {

constexpr char kEntriesBlock = 0;
constexpr char kRowsBlock = 1;

Result<> append_block(std::string_view block, std::unique_ptr<SpillFile>& file, SpillSpace& space) {
  if (!file) file = TRY(SpillFile::create(space));
  return file->append_bytes(block);
}

}  // namespace

Result<> append_entries(std::string& entries, std::unique_ptr<SpillFile>& file, SpillSpace& space) {
  if (entries.empty()) return {};
  entries.push_back(kEntriesBlock);
  TRY(append_block(entries, file, space));
  entries.clear();
  return {};
}

Result<> move_to_file(GroupPartition& partition, std::unique_ptr<SpillFile>& file,
                      const AggregationSpec& spec, Execution& execution) {
  const auto check = [&](const Result<>& written) -> Result<> {
    if (!written) return Error(written.error()).in(spec.command);
    return execution.cancellation.check();
  };
  std::string entries;
  const std::size_t groups = partition.groups ? partition.groups->size() : 0;
  for (std::uint32_t group = 0; group < groups; ++group) {
    partition.groups->encode(group, entries);
    if (entries.size() >= kEntriesBlockBytes || group + 1 == groups)
      TRY(check(append_entries(entries, file, execution.spill)));
  }
  for (const std::string& block : partition.blocks)
    TRY(check(append_block(block, file, execution.spill)));
  partition.groups.reset();
  partition.blocks.clear();
  partition.memory.clear();
  return {};
}

std::string block_of_rows(const GroupRows& rows, const AggregationSpec& spec,
                          std::string& scratch) {
  scratch.clear();
  rows.encode(spec, scratch);
  scratch.push_back(kRowsBlock);
  return scratch;
}

Result<> add_block(std::string_view block, GroupSet& groups) {
  if (block.empty()) return corrupt_state();
  const std::string_view content = block.substr(0, block.size() - 1);
  if (block.back() == kEntriesBlock) return groups.merge_encoded(content);
  const GroupRows rows = TRY(GroupRows::decode(groups.spec(), content));
  groups.add(rows, 0, rows.size);
  return {};
}

Result<std::optional<std::string_view>> BlockReader::next() {
  using Block = std::optional<std::string_view>;
  for (; file_ < partition_.files.size(); ++file_) {
    SpillFile& file = *partition_.files[file_];
    if (!read_) TRY(file.rewind());
    read_ = TRY(file.next_bytes());
    if (read_) return Block(*read_);
  }
  return block_ < partition_.blocks.size() ? Block(partition_.blocks[block_++]) : Block();
}

}  // namespace lynxdb::query
