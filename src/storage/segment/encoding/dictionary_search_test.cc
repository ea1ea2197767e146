#include "storage/segment/encoding/dictionary_search.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <strings.h>

#include <functional>
#include <random>

#include "platform/base/ascii.h"

namespace lynxdb::segment {
namespace {

// Rows that take their strings from a pool; every seventh is null.
class SearchedColumn {
 public:
  SearchedColumn(std::size_t pool_size, const std::function<std::string(std::mt19937_64&)>& make) {
    std::mt19937_64 random(pool_size);
    while (pool.size() < pool_size) pool.push_back(make(random));
    std::ranges::sort(pool);
    event::ColumnBuilder builder;
    for (std::size_t row = 0; row < 3 * pool_size; ++row) {
      if (row % 7 == 0)
        builder.append_null();
      else
        builder.append_string(pool[random() % pool_size]);
    }
    column_ = builder.finish();
    bytes_ = encode_chunk(*column_, {.compression = Compression::kLz4}).bytes;
  }

  std::optional<std::vector<std::uint32_t>> search(const std::vector<std::string>& wanted) const {
    const StoredTexts stored = ChunkReader::open(bytes_, nullptr).value().stored_texts().value();
    return search_dictionary(stored, wanted).value();
  }

  void expect_found(const std::vector<std::string>& wanted) const {
    std::vector<std::uint32_t> rows;
    for (std::uint32_t row = 0; row < column_->size(); ++row) {
      const std::string_view value = column_->view(row).as_string();
      const auto is_it = [&](const std::string& text) {
        return !column_->is_null(row) && text.size() == value.size() &&
               strncasecmp(text.data(), value.data(), text.size()) == 0;
      };
      if (std::ranges::any_of(wanted, is_it)) rows.push_back(row);
    }
    EXPECT_EQ(search(wanted), rows) << wanted.front();
  }

  const std::string& bytes() const { return bytes_; }

  std::vector<std::string> pool;

 private:
  event::ColumnPtr column_;
  std::string bytes_;
};

std::string with_random_case(std::string text, std::mt19937_64& random) {
  for (char& c : text) c = random() % 2 == 0 ? base::to_lower(c) : base::to_upper(c);
  return text;
}

TEST(DictionarySearch, FindsTheRowsOfAnIdInAnyCase) {
  const std::function<std::string(std::mt19937_64&)> makers[] = {
      [](auto& random) { return fmt::format("{:016x}", random() | 0xa1U << 8U); },
      [](auto& random) { return fmt::format("{{{:016X}}}", random()); },
      [](auto& random) { return fmt::format("User-{}", random() % 100'000); }};
  std::mt19937_64 random(1);
  for (const auto& make : makers) {
    const SearchedColumn column(1500, make);
    for (std::size_t i = 0; i < column.pool.size(); i += i < 45 || i > 1490 ? 1 : 37)
      column.expect_found({with_random_case(column.pool[i], random)});
    const std::string some = column.pool[700];
    for (const std::string& absent : {std::string(), std::string("\x01"), std::string("\xff"),
                                      some + "0", some.substr(0, some.size() - 1), make(random)})
      column.expect_found({absent});
  }
}

TEST(DictionarySearch, FindsSeveralIdsAtOnce) {
  const SearchedColumn column(6000, [](auto& random) { return fmt::format("{:016x}", random()); });
  const std::vector<std::string>& ids = column.pool;
  column.expect_found({ids.back(), ids.front(), ids[1], "none"});
  column.expect_found({ids[3000], ids[3000]});
  EXPECT_EQ(column.search({ids.begin(), ids.begin() + 6}), std::nullopt);
}

TEST(DictionarySearch, NeverNamesARowThatADamagedChunkLacks) {
  const SearchedColumn column(1200, [](auto& random) { return fmt::format("{:016x}", random()); });
  for (std::size_t at = 0; at + 4 < column.bytes().size(); at += 29) {
    std::string damaged = column.bytes();
    damaged[at] = static_cast<char>(~damaged[at]);
    const auto reader = ChunkReader::open(damaged, nullptr, true);
    if (!reader) continue;
    const auto stored = reader->stored_texts();
    if (!stored) continue;
    const auto rows = search_dictionary(*stored, {&column.pool[600], 1});
    if (rows && *rows && !(*rows)->empty()) EXPECT_LT((*rows)->back(), reader->rows());
  }
}

TEST(DictionarySearch, LeavesOtherColumnsToTheirReader) {
  const auto id = [](auto& random) { return fmt::format("{:016x}", random()); };
  EXPECT_EQ(SearchedColumn(100, id).search({"a"}), std::nullopt);
  const auto two_kinds = [](auto& random) {
    return fmt::format("{}-{}", random() % 2 == 0 ? "user" : "robot", random() % 1'000'000);
  };
  EXPECT_EQ(SearchedColumn(2000, two_kinds).search({"user-1"}), std::nullopt);
}

}  // namespace
}  // namespace lynxdb::segment
