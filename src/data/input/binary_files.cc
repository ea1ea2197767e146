#include "data/input/binary_files.h"

#include <array>
#include <cstddef>

namespace lynxdb::input {
namespace {

using std::string_view_literals::operator""sv;

struct Signature {
  std::size_t offset;
  std::string_view bytes;
  BinaryFile file;
};

constexpr std::array kSignatures = {
    Signature{0,
              "ElfFile\0"sv,
              {"a Windows event log (.evtx)",
               "export it as text: wevtutil qe FILE /lf /f:RenderedXml, or in PowerShell "
               "Get-WinEvent -Path FILE | ConvertTo-Json"}},
    Signature{0,
              "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"sv,
              {"a legacy Office document (.xls)", "save it as CSV UTF-8 there"}},
    Signature{0, "LPKSHHRH"sv, {"a systemd journal", "export it: journalctl --file FILE -o json"}},
    Signature{0,
              "SQLite format 3\0"sv,
              {"an SQLite database", "export it: sqlite3 -json FILE 'select * from ...'"}},
    Signature{
        0, "PAR1"sv, {"a Parquet file", "export it as CSV or JSON, for instance with DuckDB"}},
    Signature{0, "7z\xbc\xaf\x27\x1c"sv, {"a 7z archive", "unpack it first: 7z x FILE"}},
    Signature{0, "Rar!\x1a\x07"sv, {"a RAR archive", "unpack it first"}},
    Signature{
        0, "\x04\x22\x4d\x18"sv, {"compressed with lz4", "unpack it: lz4 -dc FILE | lynxdb ..."}},
    Signature{0,
              "\x28\xb5\x2f\xfd"sv,
              {"compressed with zstd", "unpack it, or send it with lynxdb ingest"}},
    Signature{0,
              "\xfd"
              "7zXZ\0"sv,
              {"compressed with xz", "unpack it, or send it with lynxdb ingest"}},
    Signature{4, "1AY&SY"sv, {"compressed with bzip2", "unpack it, or send it with lynxdb ingest"}},
    Signature{0, "%PDF-"sv, {"a PDF document", "export its text: pdftotext -layout FILE -"}},
    Signature{0, "\xd4\xc3\xb2\xa1"sv, {"a packet capture", "export it: tshark -r FILE -T ek"}},
    Signature{0, "\x0a\x0d\x0d\x0a"sv, {"a packet capture", "export it: tshark -r FILE -T ek"}},
    Signature{0,
              "\x7f"
              "ELF"sv,
              {"a program", "specify a text file"}},
    Signature{257, "ustar"sv, {"a tar archive", "pipe its files in: tar -xOf FILE | lynxdb ..."}},
};

constexpr std::string_view kZip = "PK\x03\x04";

// The first files of a workbook are its list of types and its relations.
bool is_workbook(std::string_view start) {
  return start.find("xl/") != std::string_view::npos ||
         start.substr(0, 64).find("[Content_Types].xml") != std::string_view::npos;
}

}  // namespace

std::optional<BinaryFile> binary_file(std::string_view start) {
  if (start.starts_with(kZip)) {
    if (is_workbook(start))
      return BinaryFile{"an Excel workbook (.xlsx)", "save its sheet as CSV UTF-8 there"};
    return BinaryFile{"a zip archive", "pipe its files in: unzip -p FILE | lynxdb ..."};
  }
  for (const Signature& signature : kSignatures)
    if (start.size() >= signature.offset &&
        start.substr(signature.offset).starts_with(signature.bytes))
      return signature.file;
  return std::nullopt;
}

}  // namespace lynxdb::input
