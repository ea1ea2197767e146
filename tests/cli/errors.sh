#!/usr/bin/env bash
# Mistakes: what is said, and with which exit code.
. "$(dirname "$0")/lib.sh"

# Queries that do not parse: the place is shown.
run query -f app.json 'level=error | staats count'
expect_code 4; expect_out ''
expect_err "parse error: unknown command 'staats'
  level=error | staats count
                ^^^^^^
did you mean: stats"
run query -f app.json '| where match(level, "(")'
expect_code 4
run query -f app.json 'FROM $nowhere | stats count'
expect_code 4

# Queries that parse and cannot be planned: the same display.
run query -f app.json 'level=error | eval a=var(ms)'
expect_code 4; expect_out ''
expect_err "parse error: var() is an aggregate and cannot be computed row by row
  level=error | eval a=var(ms)
                       ^^^^^^^
did you mean: stats var(ms) AS x, or eventstats var(ms) AS x to keep the rows, then x"
run explain -f app.json '| eval a=relative_time(0, "bad") | stats count'
expect_code 4; expect_out ''
expect_err "parse error: cannot read 'bad' as a time
  | eval a=relative_time(0, \"bad\") | stats count
                            ^^^^^
did you mean: \"-1d@d\", \"-15m\" or \"@h\""
run query -f app.json --explain '| where cidrmatch("bad", host)'
expect_code 4; expect_out ''; expect_err "parse error: cidrmatch(): 'bad' is not a network
  | where cidrmatch(\"bad\", host)
                    ^^^^^
did you mean: cidrmatch(\"10.0.0.0/8\", client_ip)"
# What only the events show, too.
query='| eval x=split("abcdefghijklmnopqrstuvwxyz0123456789", ""), y=x | unroll x | unroll y | eval h=x . y | timechart limit=0 count by h'
run query -f app.json "$query"
expect_code 4; expect_err "parse error: timechart: more than 1000 columns
  $query
  $(printf '%*s' ${#query} '^')
did you mean: limit=N to keep the largest series, or format=long for rows instead of columns"

# A query needs no command before it, also where its file is missing.
run 'level=error' nosuch.log
expect_code 2; expect_err_has "no file 'nosuch.log'"

# Words that were meant as an operator or a command.
run query -f app.json 'not level=error'
expect_code 0; expect_err_has "hint: 'not' is searched for as a word: the operators are AND, OR and NOT, in upper case"
run query -f app.json 'regex host="^web" | stats count'
expect_out '{"count":0}'; expect_err_has "hint: 'regex' is searched for as a word: the command is | regex"
for query in '"not" ms=1' 'search regex ms=1' 'regex'; do
  run query -f app.json "$query"
  expect_err_lacks 'searched for as a word'
done

# Fields that commands make are not missed in the events; those that the query reads are listed.
for query in '| eval x=1 | transaction host | table x, eventcount' '| timechart count by level | sort -error'; do
  run query -f app.json "$query"
  expect_err_lacks 'hint'
done
run query -f app.json '| stats count by level, program, pid'
expect_err_has 'the first events have no field pid, program; they have '; expect_err_has 'level, message, ms'

printf '2026-01-15 10:0%s:00 ERROR disk full\n' 0 9 >plain.log
run query -f plain.log 'level=error | top 3 message'
expect_err_has 'use | patterns'; expect_err_has 'no rows: '; expect_err_lacks 'no events match'
run query -f plain.log 'level=info | top 3 message'
expect_err_has 'no events match'
# One mistake gets one hint, and events that were not read lack nothing.
run query --no-stats -f app.json '| top limit=5 hosst'
expect_err "hint: no rows: no field 'hosst' found; did you mean 'host'?"
run query -f app.json '| head 0 | table host'
expect_err_lacks 'no field'
# context says how to get the order of the file, and counts each event once.
printf '2026-01-15 10:0%s\n' '5:00 a' '6:00 hit' '7:00 b' >three.log
run query 'hit | context' three.log
expect_err_has 'add | reverse'; expect_err_has 'Scanned 3 events'
run query -F raw 'hit | context | reverse' three.log
expect_out "$(cat three.log)"; expect_err_lacks 'add | reverse'
# Files end with their events, not now.
run query -f plain.log --from 2026-01-15 '| timechart count | stats count'
expect_out '{"count":55}'

run query -f app.json '| where level=error'
expect_err_has 'level="error"'; expect_err_lacks '| rex'

# Commands.
run qurey '*'
expect_code 2; expect_err "error: unknown command 'qurey'
hint: did you mean query?"
run install
expect_code 2; expect_err_has "unknown command 'install'"
printf 'upgrade done\nidle\n' > words.log
run upgrade words.log --format raw
expect_code 0; expect_out 'upgrade done'

run version x
expect_code 2; expect_err_has 'version takes no arguments'
expect_err_has 'usage: lynxdb version [flags]'
run -- x
expect_code 2; expect_err_has "unknown command 'x'"
run explain ''
expect_code 2; expect_err_has 'the query is empty'
run explain ' '
expect_code 2; expect_err_has 'the query is empty'

# Flags and arguments.
run query --nope '*'
expect_code 2; expect_err "error: unknown flag '--nope'"
run query --coppy '*'
expect_code 2; expect_err "error: unknown flag '--coppy'"
run --sever http://localhost:1 query '*'
expect_code 2; expect_err "error: unknown flag '--sever'
hint: did you mean --server?"
run query --fromat csv '*'
expect_code 2; expect_err "error: unknown flag '--fromat'
hint: did you mean --format?"
run query -f app.json
expect_code 2; expect_err_has 'no query given'
run query -f app.json ' '
expect_code 2; expect_err_has 'the query is empty'
run query -f app.json level=error '|' stats count
expect_code 2; expect_err_has 'put quotes around it'
run query level=error absent.json
expect_code 2; expect_err_has "no file 'absent.json'"; expect_err_has 'put quotes around the whole query'
run ingst app.json
expect_code 2; expect_err_has 'did you mean ingest?'
run query -f app.json --timeout never '*'
expect_code 2; expect_err_has '--timeout'
run sample 99999999999999999999 -f app.json
expect_code 2; expect_err_has 'there cannot be 99999999999999999999 events'
run query -f app.json --max-memory lots '*'
expect_code 2; expect_err_has '--max-memory'
run --since
expect_code 2

# What looks like a flag is text behind two dashes.
run query -f app.json -F raw --no-stats -- '-1' 
expect_code 0
run query -f app.json '-1'
expect_code 2; expect_err_has 'put -- before it'

# Global flags before and after the command.
run --format csv query -f app.json 'slow | table level'
expect_out 'level
warn'
run -f app.json -F csv query 'slow | table level'
expect_out 'level
warn'
finish
