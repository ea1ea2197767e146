#!/usr/bin/env bash
# One question several times: lynxdb watch and lynxdb diff.
typist=$(realpath "$(dirname "$0")/typist.py")
. "$(dirname "$0")/lib.sh"

# The events of 10:00:02 to 10:00:05, and those of the three seconds before.
range='--from 2026-01-15T10:00:02Z --to 2026-01-15T10:00:05Z'
# shellcheck disable=SC2086
run diff $range '| stats count, max(ms) AS ms by level' app.json
expect_code 0
expect_out '{"level":"error","count_before":1,"count":1,"count_change":0,"count_percent":0,"ms_before":250,"ms":1,"ms_change":-249,"ms_percent":-99.6}
{"level":"info","count_before":1,"count":1,"count_change":0,"count_percent":0,"ms_before":12,"ms":7,"ms_change":-5,"ms_percent":-41.67}
{"level":"warn","count_before":0,"count":1,"count_change":1,"count_percent":null,"ms_before":null,"ms":99,"ms_change":null,"ms_percent":null}'
expect_err '2026-01-15T10:00:02Z to 2026-01-15T10:00:05Z, before: 2026-01-15T09:59:59Z to 2026-01-15T10:00:02Z'
# shellcheck disable=SC2086
run diff $range --ago 1s 'web-1' app.json -F csv -o diff.csv
expect_code 0; expect_out ''
[ "$(cat diff.csv)" = 'count_before,count,count_change,count_percent
1,2,1,100' ] || fail "diff.csv: $(cat diff.csv)"
run diff '* | stats count by level' app.json
expect_code 0; expect_out ''; expect_err_has 'hint: no events match in either range'
run diff '* | staats' app.json
expect_code 4; expect_err_has 'did you mean: stats'
run diff --server http://127.0.0.1:1 '*' <app.json
expect_err_has 'does not read standard input'
run diff --ago never '*' app.json
expect_code 2; expect_err_has '--ago'

# The query may name the range itself, and gets its hints once.
run diff -F csv 'earliest=2026-01-15T10:00:02Z level=* | search latest=2026-01-15T10:00:05Z' app.json
expect_out_has '2,3,1,50'
run diff -F csv --tz +02:00 'earliest=2026-01-15T12:00:02 latest=2026-01-15T12:00:04 | timechart span=2s count' app.json
expect_out_has '2026-01-15T12:00:02+02:00,2,2,0,0'
run diff '| where _time>"2026-01-15"' app.json
expect_err_has 'the condition on _time is not moved'
# shellcheck disable=SC2086
run diff $range levle=error app.json
[ "$(grep -c "did you mean 'level'" err)" = 1 ] || fail 'not one hint at the field'

# Each command that asks takes --tz, and last remembers it with the way in which files were read.
run count --tz +02:00 --from 2026-01-15T12:00:03 '*' app.json
expect_out '{"count":2}'
run query --tz +02:00 --source mine '| head 1 | table _time, _source' app.json
run last
expect_out '{"_time":"2026-01-15T12:00:00+02:00","_source":"mine"}'
run -i error app.json
expect_code 2; expect_err_has 'searches ignore case already'

cp app.json growing.json
"$lynxdb" watch --every 200ms '| stats count' growing.json >out 2>err &
watching=$!
ran='lynxdb watch'
for _ in $(seq 100); do
  grep -q 5 out && break
  sleep 0.1
done
echo '{"timestamp":"2026-01-15T10:00:05Z"}' >>growing.json
for _ in $(seq 100); do
  grep -q 6 out && break
  sleep 0.1
done
# ThreadSanitizer may lose a signal.
while kill "$watching" 2>/dev/null; do sleep 0.2; done
wait "$watching"
expect_out_has '{"count":5}'; expect_out_has '{"count":6}'; expect_err ''
run watch '* | staats' app.json
expect_code 4
run watch --every soon '*' app.json
expect_code 2; expect_err_has '--every'

# On a terminal the answers share one place.
if command -v python3 >/dev/null; then
  printf '%s\n' 'wait every 1s: * | stats count by level' 'wait error      2' 'wait \x1b[H' 'wait every 1s' 'type \x03' |
    python3 "$typist" "$lynxdb" watch -n 1 '* | stats count by level' app.json >out 2>err
  code=$? ran='lynxdb watch on a terminal'
  expect_code 130; expect_err ''
  printf '%s\n' "wait did you mean 'level'" 'type \x03' |
    python3 "$typist" "$lynxdb" watch -n 1 '* | stats count by levle' app.json >out 2>err
  code=$? ran='lynxdb watch with a hint, on a terminal'
  expect_code 130; expect_err ''
fi
finish
