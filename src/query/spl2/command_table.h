// The commands: which word is parsed by what, and what to say about words that are none.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// Reads the arguments behind the command word `word` (lower case) and appends the command, or the
// commands it stands for. False, with an error recorded, on a mistake.
using ParseCommand = bool(Context& context, std::string_view word, std::vector<Command>& commands);
using CommandParser = ParseCommand*;

struct CommandEntry {
  std::string_view word;
  CommandParser parse;
  bool leading;                // See is_leading_command().
  std::string_view arguments;  // The syntax, for help and completion.
  std::string_view example;    // Typical arguments. They determine the word's traits (traits.h).
  std::string_view summary;
};

struct RegisteredWords {
  std::span<const CommandEntry> entries;
  std::string_view after;  // The word that they follow in command_entries().
};

// The words of the commands that are descriptors (descriptor.h). Since those include their
// operators, the engine defines this function: see query/engine/commands/registry.cc.
std::vector<RegisteredWords> registered_words();

// All commands, the registered ones included.
std::span<const CommandEntry> command_entries();
// Whether the syntax of `word` has a list of aggregates.
bool takes_aggregates(std::string_view word);

// Null if `word`, in lower case, is no command that is built.
CommandParser find_command(std::string_view word);
bool is_command(std::string_view word);

// Does a query that starts with `word` (any case) start with a command? Other command names need
// the `|`: at the start of a query they are search words.
bool is_leading_command(std::string_view word);

// The error for a command word that find_command() does not know.
Failure fail_unknown_command(Context& context, std::string_view word, Span span);

}  // namespace lynxdb::spl2
