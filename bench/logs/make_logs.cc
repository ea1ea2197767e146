// make_logs SHAPE SIZE [SEED]: writes a day of made-up logs to standard output, in constant memory.
// SIZE is a number with KB, MB, GB or "lines". The same arguments give the same bytes.
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <string>
#include <string_view>

#include "shapes.h"

namespace {

const std::map<std::string_view, logs::Shape*> kShapes = {
    {"access", logs::access}, {"combined", logs::combined}, {"kubernetes", logs::kubernetes},
    {"otel", logs::otel},     {"security", logs::security}, {"shop", logs::shop},
    {"traces", logs::traces}, {"wide", logs::wide},         {"cdn", logs::cdn},
    {"java", logs::java},     {"mixed", logs::mixed},       {"programs", logs::programs}};
const std::map<std::string_view, std::uint64_t> kUnits = {
    {"lines", 1}, {"KB", 1000}, {"MB", 1'000'000}, {"GB", 1'000'000'000}};

int usage() {
  std::fputs(
      "usage: make_logs SHAPE SIZE [SEED]\n  SIZE: such as 200MB, 2GB or 1000lines\n  SHAPE:",
      stderr);
  for (const auto& [name, shape] : kShapes) std::fprintf(stderr, " %s", name.data());
  std::fputc('\n', stderr);
  return 2;
}

bool write_out(std::string& text) {
  const bool written = std::fwrite(text.data(), 1, text.size(), stdout) == text.size();
  text.clear();
  return written;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3 && argc != 4) return usage();
  char* unit = nullptr;
  const std::uint64_t number = std::strtoull(argv[2], &unit, 10);
  if (!kShapes.contains(argv[1]) || !kUnits.contains(unit)) return usage();
  logs::Shape* const shape = kShapes.at(argv[1]);
  const std::uint64_t size = number * kUnits.at(unit);
  const bool counts_lines = std::string_view(unit) == "lines";

  logs::Random random(argc == 4 ? std::strtoull(argv[3], nullptr, 10) : 42);
  std::string text;
  for (std::uint64_t done = 0; done < size;) {
    const std::size_t before = text.size();
    const double share = static_cast<double>(done) / static_cast<double>(size);
    shape(random, static_cast<std::uint32_t>(share * 86'400'000), text);
    text += '\n';
    done += counts_lines ? 1 : text.size() - before;
    if (text.size() > 1U << 16U && !write_out(text)) return 1;
  }
  return write_out(text) && std::fflush(stdout) == 0 ? 0 : 1;
}
