#!/usr/bin/env bash
# Import: records of structured files arrive as events of JSON.
here=$(dirname "$(realpath "$0")")
. "$here/lib.sh"
. "$here/server_lib.sh"

stored() { cat "$work/server/stored"; }
forget() { rm -f "$work/server/stored"; forget_requests; }

cat >orders.csv <<'END'
time,level,message,took,"odd ""name""",,code
2026-01-15T10:00:00Z,error,"a ""quoted"", text
of two lines",1.5,x,last,007
2026-01-15T10:00:01Z,info,plain,3,,,true

2026-01-15T10:00:02Z,"5",plain,"3",,,-1e3,more
END
cat >expected <<'END'
{"time":"2026-01-15T10:00:00Z","level":"error","message":"a \"quoted\", text\nof two lines","took":1.5,"odd \"name\"":"x","column6":"last","code":"007"}
{"time":"2026-01-15T10:00:01Z","level":"info","message":"plain","took":3,"code":true}
{"time":"2026-01-15T10:00:02Z","level":"5","message":"plain","took":"3","code":-1e3,"column8":"more"}
END
run import orders.csv
expect_code 0; expect_err_has 'Ingested 3 events | 1 file'
stored | cmp -s - expected || fail 'other events than the records'
expect_request_has 'X-Source=orders.csv'; expect_request_has 'X-Source-Type=json'

# Compressed, with tabs or whatever between the cells, with line ends of Windows.
forget
printf 'a;b\r\n1;x\r\n' | gzip >semicolons.csv.gz
printf 'a\tb\n2\ty\n' >tabs.tsv
run import --delimiter ';' semicolons.csv.gz
run import tabs.tsv
[ "$(stored)" = $'{"a":1,"b":"x"}\n{"a":2,"b":"y"}' ] || fail 'other cells'

# Documents of Elasticsearch: bodies of _bulk, and dumps.
forget
cat >bulk.json <<'END'
{"index":{"_index":"web-1","_id":"7"}}
{"a":1}
{"delete":{"_index":"web-1","_id":"7"}}
{"update":{"_index":"web-1"}}
{"doc":{"b":[1,2]}}
{"create":{}}
{"c":{"d":null}}
END
echo '{"_index":"old","_id":"1","_score":1,"_source":{"m":"x"}}' >dump.json
echo '{"index":{"_index":"web-1"}}' >>bulk.json
run import bulk.json dump.json
expect_code 1
expect_err_has 'bulk.json:3: events cannot be changed: delete is not supported'
expect_err_has 'bulk.json:4: events cannot be changed: update is not supported'
expect_err_has 'bulk.json:8: the document of the last action is missing'
expect_err_has 'Ingested 3 events'
# The sources are the indexes, or the file where there is none; --source replaces all.
requests | grep -q 'X-Source=' && fail 'the path replaces the indexes'
[ "$(stored)" = '{"_source":"web-1","a":1}
{"_source":"bulk.json","c":{"d":null}}
{"_source":"old","m":"x"}' ] || fail 'other documents'

forget
run import --source all dump.json
expect_request_has 'X-Source=all'

# Lines and arrays of JSON stay as they are.
forget
printf '[{"a":1},\n {"a":2}]' | "$lynxdb" import >out 2>err
[ "$(stored)" = $'{"a":1}\n{"a":2}' ] || fail 'other elements'

# Each event passes commands.
forget
run import --transform 'where took>1 | eval ms=took*1000 | fields - code, time' orders.csv
expect_code 0; expect_err_has 'Ingested 3 events'
stored | jq -ce '[._time, .ms, .level, .code]' >passed
printf '%s\n' '["2026-01-15T10:00:00Z",1500,"error",null]' '["2026-01-15T10:00:01Z",3000,"info",null]' \
  '["2026-01-15T10:00:02Z",3000,"5",null]' | cmp -s - passed || fail 'other events behind the commands'

run import --transform ' | eval ms=took*1000' --dry-run orders.csv
expect_code 0; expect_out_has '"ms":1500'

run import --transform 'code=error | eval ms=took*1000' --dry-run orders.csv
expect_code 0; expect_err_has ' event'
run import --transform 'not code=error' --dry-run orders.csv
expect_code 2; expect_err_has 'NOT, in upper case'
for transform in 'search not error' 'error not b' 'keep not b'; do
  run import --transform "$transform" --dry-run orders.csv
  expect_code 0; expect_err_has 'NOT, in upper case'
done
run import --transform 'where Took>1' --dry-run orders.csv
expect_code 0; expect_err_has "did you mean 'took'?"
run import --transform 'regex err.r' --dry-run orders.csv
expect_code 2; expect_err_has 'regex "err.r"'

printf 'v,note,w\n1.0,"1.0, 2.0",2.0\n' >versions.csv
run import --transform 'eval a=1' --dry-run versions.csv
expect_code 0; expect_out_has '"v":1.0 ,'; expect_out_has '"1.0, 2.0"'; expect_out_has '"w":2.0 }'

printf '2026-01-15 10:00:00 ERROR failed\n\tat a.B\n2026-01-15 10:00:01 INFO done\n' >trace.log
run import --transform 'eval a=1' --dry-run trace.log
expect_code 0; expect_err_has '2 events'; expect_out_has 'failed\n\tat a.B'

run import --transform 'eval a=1' --tz Europe/Berlin --dry-run trace.log
expect_code 0; expect_out_has '"_time":"2026-01-15T09:00:00Z"'
run import --tz Europe/Berlin trace.log
expect_code 2; expect_err_has 'needs --transform'

printf '[2026-01-15 10:00:00] app.ERROR: failed\n#0 main\n[2026-01-15 10:00:01] app.INFO: done\n' >brackets.log
run import --transform 'eval a=1' --dry-run brackets.log
expect_code 0; expect_err_has '2 events'; expect_out_has '"level":"ERROR"'

run import --dry-run trace.log
expect_code 0; expect_err_has '2 events'
forget
run import --batch-size 1 trace.log
expect_code 0
[ "$(requests | wc -l)" -eq 2 ] || fail 'a request begins within an event'

# To look first.
forget
run import --dry-run orders.csv
expect_code 0; expect_err_has '3 events, nothing was sent'
cmp -s out expected || fail 'shows other events'
[ -z "$(requests)" ] || fail 'something was sent'

# Mistakes.
run import --format xml orders.csv
expect_code 2; expect_err_has "unsupported import format 'xml'"
run import --delimiter ';;' orders.csv
expect_code 2; expect_err_has 'one character'
run import --transform 'stats count' orders.csv
expect_code 2; expect_err_has 'stats needs more than one event'
run import --transform 'evil x=1' orders.csv
expect_code 2; expect_err_has 'did you mean: eval'
printf 'a,b\n1,"x\n' >open.csv
run import open.csv
expect_code 1; expect_err_has 'a quote is not closed in the record that begins in line 2'
run import absent.csv
expect_code 1; expect_err_has 'absent.csv'

finish
