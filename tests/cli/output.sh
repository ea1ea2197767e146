#!/usr/bin/env bash
# What is written where: formats, --output, statistics, a reader that leaves, errors of writing.
. "$(dirname "$0")/lib.sh"

run query -f app.json 'slow'
expect_out '{"_time":"2026-01-15T10:00:03Z","_raw":"{\"timestamp\":\"2026-01-15T10:00:03Z\",\"level\":\"warn\",\"host\":\"web-2\",\"ms\":99,\"message\":\"slow\"}","_source":"app.json","_sourcetype":"json","_index":"main","host":"web-2","level":"warn","message":"slow","ms":99,"timestamp":"2026-01-15T10:00:03Z"}'
run query -f app.json -F json '* | fields level, ms | head 1'
expect_out '{"level":"info","ms":12}'
run query -f app.json -F csv '| stats count, avg(ms) AS avg by level'
expect_out 'level,count,avg
error,2,125.5
info,2,9.5
warn,1,99'
run query -f app.json --format=tsv 'badly | table level, message, none'
expect_out 'level	message	none
error	failed "badly"	'
run query -f app.json -F csv 'badly | table message'
expect_out 'message
"failed ""badly"""'
run query -f app.json -F table '| stats count by level'
expect_out 'level  count
-----  -----
error      2
info       2
warn       1'
run query -f app.json -F raw 'slow'
expect_out "$(grep slow app.json)"
run query -f app.json -F raw '| stats count by level | head 1'
expect_out 'level=error	count=2'
# One column, as shell scripts want it.
run query -f app.json -F value 'level=error | fields message'
expect_out 'failed "badly"
failed'
run query -f app.json -F value '| stats avg(ms)'
expect_out '73.8'
run query -f app.json -F value '| stats count by level' -o counts
expect_code 4; expect_out ''; expect_err_has 'the format value is for one column, but there are 2: level, count'
expect_err_has 'hint: end the query with the one that you want: | fields NAME'
[ ! -e counts ] || fail 'a file of a failed query'
run query -f app.json -F xml '*'
expect_code 2; expect_err_has "unknown format 'xml'"

# No rows: no bytes in any format.
for format in auto json ndjson table csv tsv raw value; do
  run query -f app.json -F "$format" 'nothing-like-this'
  expect_code 0; expect_out ''; expect_err_has 'hint: no events match'
done
# Nor without a look at the input, of which nothing is known then.
for query in '| where 1=2' '| head 0'; do
  run query -f app.json "$query"
  expect_code 0; expect_out ''; expect_err_has 'hint: no events match'
  run query "$query" <app.json
  expect_code 0; expect_err_has 'hint: no events match'; expect_err_lacks 'is empty'
done
run query -f app.json --fail-on-empty 'nothing-like-this'
expect_code 6
run query -f app.json --fail-on-empty 'slow'
expect_code 0

# Statistics and hints stay off standard output, and can be turned off.
run query -f app.json '*'
expect_out_lines 5; expect_err_has 'Scanned 5 events | 5 results | '
run query -f app.json --no-stats '*'
expect_err ''
run --quiet query -f app.json 'nothing-like-this'
expect_err ''
run query -f app.json 'index=main level=error' --no-stats
expect_code 0; expect_err_has 'hint: '

# Formulas are escaped only on request.
formula='| head 1 | eval a="=1+1", b=-5 | table a, b'
run query -f app.json -F csv "$formula"
expect_out $'a,b\n=1+1,-5'
run query -f app.json -F tsv --escape-formulas "$formula"
expect_out $'a\tb\n\'=1+1\t-5'
run query -f app.json --escape-formulas -o safe.csv "$formula"
[ "$(cat safe.csv)" = $'a,b\n\'=1+1,-5' ] || fail 'safe.csv has a formula'
run query -f app.json --escape-formulas "$formula"
expect_code 2; expect_err_has 'only for csv and tsv'

# --output: the same bytes, whole or not at all.
run query -f app.json '| stats count by level'
mv out expected
run query -f app.json '| stats count by level' -o result.json
expect_code 0; expect_out ''
cmp -s expected result.json || fail '--output differs from standard output'
[ "$(find . -name 'result.json*' | wc -l)" = 1 ] || fail 'a temporary file is left'
# In the format that the file's ending names, unless one is given.
run query -f app.json '| stats count by level' -o result.csv
[ "$(head -1 result.csv)" = level,count ] || fail 'result.csv is no csv'
run query -f app.json '| stats count by level' -o result.tsv
[ "$(head -1 result.tsv)" = $'level\tcount' ] || fail 'result.tsv is no tsv'
run query -f app.json '| stats count by level' -F ndjson -o given.csv
cmp -s expected given.csv || fail '--format loses to the ending of --output'
run query -f app.json 'staats' -o result.json '| x'
expect_code 2
run query -f app.json '| staats' -o result.json
expect_code 4
cmp -s expected result.json || fail 'a failed query changed the file'
run query -f app.json '*' -o no/such/file
expect_code 1; expect_err_has 'no/such/file'
# Never onto its own input, under whatever name.
cp app.json own.json; ln -s own.json link.json
run query level=error own.json -o own.json
expect_code 2; expect_err_has 'would replace own.json, which the query reads'
run count -f 'own.js*' -o link.json
expect_code 2
run query level=error -o own.json <own.json
expect_code 2
run diff '*' own.json -o own.json
expect_code 2
cmp -s app.json own.json || fail 'the input was changed'
run query -f app.json '* | head 1 | fields ms' -o -
expect_out '{"ms":12}'

# A reader that leaves ends the query quietly.
seq 1 300000 >big.log
"$lynxdb" query -f big.log '*' 2>err | head -1 >out
code=${PIPESTATUS[0]} ran='lynxdb query | head -1'
expect_code 0; expect_out_lines 1; expect_err ''

# Other failures of writing are failures.
"$lynxdb" query -f big.log '*' >/dev/full 2>err
code=$? ran='lynxdb query >/dev/full'
expect_code 1; expect_err_has 'cannot write standard output'
"$lynxdb" query -f app.json '*' >&- 2>err
code=$? ran='lynxdb query >&-'
expect_code 1; expect_err_has 'cannot write standard output'

# Rows of a slow input are shown as they come.
mkfifo slow
: >out  # The background job may truncate it only after the first look.
"$lynxdb" query '*' -F raw <slow >out 2>err &
exec 3>slow
echo 'one line' >&3
for _ in $(seq 50); do
  [ -s out ] && break
  sleep 0.1
done
ran='lynxdb query <slow'
expect_out 'one line'
exec 3>&-
wait
finish
