#include "data/input/binary_files.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "data/input/encoding.h"
#include "data/input/journal_export.h"
#include "platform/base/utf8.h"

namespace lynxdb::input {
namespace {

using std::string_view_literals::operator""sv;

struct Signature {
  std::string_view bytes;
  BinaryFile file;
  std::size_t offset = 0;
};

constexpr std::string_view kUnpackOrIngest = "unpack it, or send it with lynxdb ingest";

constexpr Signature kSignatures[] = {
    {"ElfFile\0"sv,
     {"a Windows event log (.evtx)",
      "export it as text: wevtutil qe FILE /lf /f:RenderedXml, or in PowerShell "
      "Get-WinEvent -Path FILE | ConvertTo-Json",
      true}},
    {"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"sv,
     {"a legacy Office document (.xls)", "save it as CSV UTF-8 there"}},
    {"LPKSHHRH"sv, {"a systemd journal", "export it: journalctl --file FILE -o json", true}},
    {"SQLite format 3\0"sv,
     {"an SQLite database", "export it: sqlite3 -json FILE 'select * from ...'"}},
    {"PAR1"sv, {"a Parquet file", "export it as CSV or JSON, for instance with DuckDB", true}},
    {"7z\xbc\xaf\x27\x1c"sv, {"a 7z archive", "unpack it first: 7z x FILE", true}},
    {"Rar!\x1a\x07"sv, {"a RAR archive", "unpack it first", true}},
    {"\x04\x22\x4d\x18"sv, {"compressed with lz4", "unpack it: lz4 -dc FILE | lynxdb ...", true}},
    {"\x02\x21\x4c\x18"sv, {"compressed with lz4", "unpack it: lz4 -dc FILE | lynxdb ...", true}},
    {"\x1f\x9d"sv,
     {"compressed with compress (.Z)", "unpack it: gzip -dc FILE | lynxdb ...", true}},
    {"LZIP\1"sv, {"compressed with lzip", "unpack it: lzip -dc FILE | lynxdb ...", true}},
    {"\x89LZO\0"sv, {"compressed with lzop", "unpack it: lzop -dc FILE | lynxdb ...", true}},
    {"\xff\6\0\0sNaPpY"sv, {"compressed with Snappy", "unpack it first", true}},
    {"MSCF\0\0\0\0"sv, {"a cabinet archive", "unpack it first: cabextract FILE", true}},
    {"]\0\0"sv, {"compressed with lzma", kUnpackOrIngest}},
    {"\x28\xb5\x2f\xfd"sv, {"compressed with zstd", kUnpackOrIngest}},
    {"\3757zXZ\0"sv, {"compressed with xz", kUnpackOrIngest}},
    {"1AY&SY"sv, {"compressed with bzip2", kUnpackOrIngest}, 4},
    {"%PDF-"sv, {"a PDF document", "export its text: pdftotext -layout FILE -"}},
    {"\xd4\xc3\xb2\xa1"sv, {"a packet capture", "export it: tshark -r FILE -T ek"}},
    {"\x0a\x0d\x0d\x0a"sv, {"a packet capture", "export it: tshark -r FILE -T ek"}},
    {"\177ELF"sv, {"a program", "specify a text file"}},
    {"\x1f\x8b\x08"sv, {"compressed with gzip", kUnpackOrIngest}},
    {"\0\5\26\7"sv, {"macOS file metadata", "specify a text file"}},
};

constexpr std::size_t kJudgedBytes = 1024;
constexpr std::string_view kZip = "PK\x03\x04";

// An archive that could have been split, but fits one file, begins with a marker.
bool is_zip(std::string_view start) {
  if (start.starts_with("PK\x07\x08") || start.starts_with("PK00")) start.remove_prefix(4);
  return start.starts_with(kZip);
}

// The last character may be cut.
bool is_utf8_start(std::string_view start) {
  while (!start.empty() && static_cast<unsigned char>(start.back()) >= 0x80) start.remove_suffix(1);
  return base::is_utf8(start);
}

// The first files of a workbook are its list of types and its relations.
bool is_workbook(std::string_view start) {
  const std::string_view first = start.substr(0, 64);
  return start.starts_with(kZip) &&
         std::ranges::any_of(
             std::array{"[Content_Types].xml"sv, "_rels/.rels"sv, "docProps/"sv, "xl/work"sv,
                        "\0xl/"sv},
             [&](std::string_view name) { return first.find(name) != std::string_view::npos; });
}

bool is_tar(std::string_view start) {
  constexpr std::size_t kMagicOffset = 257;
  const std::string_view magic = start.substr(std::min(kMagicOffset, start.size()));
  return magic.starts_with("ustar\0"sv) || magic.starts_with("ustar  \0"sv);
}

}  // namespace

bool is_archive(std::string_view start) {
  constexpr std::string_view kEmptyZip = "PK\x05\x06";
  return is_tar(start) || start.starts_with(kEmptyZip) || (is_zip(start) && !is_workbook(start));
}

bool is_streamed_zip(std::string_view start) {
  constexpr std::size_t kFlagsOffset = 6;
  constexpr unsigned kHasDescriptor = 8;
  if (!is_zip(start)) return false;
  for (std::size_t at = start.find(kZip); at < start.size() - std::min(start.size(), kFlagsOffset);
       at = start.find(kZip, at + 1))
    if ((static_cast<unsigned char>(start[at + kFlagsOffset]) & kHasDescriptor) != 0) return true;
  return false;
}

// Random bytes have 7% of these characters. Logs have colours, a few runs of NULs after a crash,
// and 0x01 or 0x1c to 0x1f as separators.
bool looks_binary(std::string_view start) {
  start = start.substr(0, kJudgedBytes);
  std::uint16_t odd = 0;
  // Without branches, so that it vectorises.
  const auto is_in = [](char c, int low, int high) {
    return static_cast<std::uint16_t>(static_cast<std::uint8_t>(c - low) <= high - low);
  };
  for (std::size_t i = 1; i < start.size(); ++i)
    odd += is_in(start[i], 2, 6) | is_in(start[i], 0x0e, 0x1a) |
           (is_in(start[i], 0, 0) & is_in(start[i - 1], 1, 0xff));
  const auto text_bytes = [&] { return start.size() - std::size_t(std::ranges::count(start, 0)); };
  if (odd <= 2 || std::size_t{odd} * 60 <= text_bytes()) return false;
  // Serial devices and IRC put many control characters into text, but no NULs.
  const bool is_odd = !is_utf8_start(start) ||
                      (std::size_t{odd} * 25 > text_bytes() && text_bytes() < start.size());
  return is_odd && guess_encoding(start).is_utf8() && !JournalExport::begins(start);
}

std::optional<BinaryFile> sure_binary_file(std::string_view start) {
  std::optional<BinaryFile> known = binary_file(start);
  if (known || !looks_binary(start) || is_utf8_start(start.substr(0, kJudgedBytes))) return known;
  return BinaryFile{"binary data",
                    "unpack or export it first; to read it all the same, name it alone with the "
                    "sourcetype raw"};
}

std::optional<BinaryFile> binary_file(std::string_view start) {
  if (is_workbook(start))
    return BinaryFile{"an Excel workbook (.xlsx)", "save its sheet as CSV UTF-8 there"};
  if (is_archive(start))
    return BinaryFile{is_tar(start) ? "a tar archive" : "a zip archive", kUnpackOrIngest};
  for (const Signature& signature : kSignatures)
    if (start.size() >= signature.offset &&
        start.substr(signature.offset).starts_with(signature.bytes))
      return signature.file;
  return std::nullopt;
}

}  // namespace lynxdb::input
