# Served at /api/v1/openapi.yaml. src/server/routes/openapi_route_test.cc compares it with the router.

openapi: 3.1.0

info:
  title: LynxDB HTTP API
  version: "1"
  description: |
    Send, search and manage logs on a LynxDB server or on any node of a cluster.

    A successful response is `{"data": ..., "meta": ...}` and an error is `{"error": ...}`. Health
    checks, metrics, streams and third-party protocols use their own formats. Unknown or repeated
    parameters and body fields return 400. Every GET route also supports HEAD, and every response
    has `X-Request-ID`. Request bodies can be compressed with gzip, deflate or zstd.

    An API key is required only if the server has keys enabled. The `admin` and `full` scopes
    include `ingest` and `query`. Without keys, a request that removes data or changes rights gets
    403 unless it comes from the server's own machine, through no proxy. An unrestricted key is one not bound to indexes or sources.
servers: [{url: /}]
security: [{bearer: []}, {basic: []}, {tokenHeader: []}, {}]

tags:
  - name: Ingest
    description: Send events.
  - name: Queries
    description: Search and aggregate events with SPL2.
  - name: Jobs
    description: Inspect and cancel background jobs and running queries.
  - name: Saved searches
    description: Named queries. In paths, `id` is the id or the name of a search.
  - name: Dashboards
    description: Saved and built-in dashboards. Requires the `query` scope.
  - name: Alerts
    description: Reading requires the `query` scope, and changing silences the `alerts` scope. Rules are definitions of the kind `alerts`.
  - name: Definitions
    description: Stored YAML or JSON documents. Requires the `query` scope, and whatever the kind requires.
  - name: Lookups
    description: Stored lookup tables. Reading requires the `query` scope, and changing the `full` or `admin` scope.
  - name: Views
    description: Materialised views. Reading requires the `query` scope, and changing the `admin` scope on an unrestricted key.
  - name: Fields
    description: Discover fields, sources, indexes and the query language.
  - name: Monitoring
    description: Health, status and metrics.
  - name: Cluster
    description: Inspect and change a cluster. A single server reports itself as a cluster of one.
  - name: Deletes
    description: Hide and erase the events that match a filter.
  - name: Backups
    description: Snapshots, verification and repair. All require the `admin` scope on an unrestricted key.
  - name: Authentication
    description: API keys and single sign-on. Routes that need a key return 404 if keys are disabled.
  - name: Loki queries
    description: Loki's query API, for Grafana and logcli. Requires the `query` scope. A POST may send the parameters as a form.
  - name: Shipper protocols
    description: OTLP, Loki, Splunk HEC, Datadog, Firehose and the systemd journal. Sending events requires the `ingest` scope.
  - name: Elasticsearch
    description: A subset of the Elasticsearch API, also served under `/api/v1/es` and `/api/v1/ingest`. Stubs
      satisfy the setup requests of clients and store nothing.

paths:
  /api/v1/ingest:
    post:
      tags: [Ingest]
      operationId: ingest
      summary: Send JSON events or lines of text
      description: >-
        Requires the `ingest` scope. A `charset` parameter of `Content-Type` names the body's encoding, as in
        `text/plain; charset=GBK`. A charset that is unknown or plainly wrong is ignored. Bytes that are not valid in
        the encoding get a hint in `meta.hints`, and fail no request.
      parameters:
        - $ref: "#/components/parameters/ingest_source"
        - $ref: "#/components/parameters/ingest_sourcetype"
        - $ref: "#/components/parameters/ingest_index"
        - $ref: "#/components/parameters/ingest_host"
        - $ref: "#/components/parameters/ingest_format"
        - $ref: "#/components/parameters/ingest_time"
        - $ref: "#/components/parameters/ingest_time_field"
        - $ref: "#/components/parameters/ingest_multiline"
        - $ref: "#/components/parameters/X-Index"
        - $ref: "#/components/parameters/X-Source"
        - $ref: "#/components/parameters/X-Source-Type"
        - $ref: "#/components/parameters/X-Host"
        - $ref: "#/components/parameters/X-Format"
        - $ref: "#/components/parameters/X-Time"
        - $ref: "#/components/parameters/X-Time-Field"
        - $ref: "#/components/parameters/X-Multiline"
        - $ref: "#/components/parameters/X-LynxDB-Part"
        - $ref: "#/components/parameters/X-LynxDB-Clock-Jump"
        - $ref: "#/components/parameters/X-LynxDB-Return-Oversized"
        - $ref: "#/components/parameters/X-LynxDB-Batch-Id"
        - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              oneOf: [{type: object}, {type: array, items: {type: object}}]
          application/x-ndjson: {schema: {type: string}}
          text/plain: {schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Ingested"}
        "207": {$ref: "#/components/responses/Ingested"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        "422": {$ref: "#/components/responses/Unprocessable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/ingest/raw:
    post:
      tags: [Ingest]
      operationId: ingestRaw
      summary: Send plain text
      description: Requires the `ingest` scope.
      parameters:
        - $ref: "#/components/parameters/ingest_source"
        - $ref: "#/components/parameters/ingest_sourcetype"
        - $ref: "#/components/parameters/ingest_index"
        - $ref: "#/components/parameters/ingest_host"
        - $ref: "#/components/parameters/ingest_format"
        - $ref: "#/components/parameters/ingest_time"
        - $ref: "#/components/parameters/ingest_time_field"
        - $ref: "#/components/parameters/ingest_multiline"
        - $ref: "#/components/parameters/X-Index"
        - $ref: "#/components/parameters/X-Source"
        - $ref: "#/components/parameters/X-Source-Type"
        - $ref: "#/components/parameters/X-Host"
        - $ref: "#/components/parameters/X-Format"
        - $ref: "#/components/parameters/X-Time"
        - $ref: "#/components/parameters/X-Time-Field"
        - $ref: "#/components/parameters/X-Multiline"
        - $ref: "#/components/parameters/X-LynxDB-Part"
        - $ref: "#/components/parameters/X-LynxDB-Clock-Jump"
        - $ref: "#/components/parameters/X-LynxDB-Return-Oversized"
        - $ref: "#/components/parameters/X-LynxDB-Batch-Id"
        - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        required: true
        content:
          text/plain: {schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Ingested"}
        "207": {$ref: "#/components/responses/Ingested"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
        "422": {$ref: "#/components/responses/Unprocessable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/query:
    post:
      tags: [Queries]
      operationId: query
      summary: Run a query
      description: With `wait` set to 0, starts a job and returns 202. Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/X-Allow-Writes"
        - $ref: "#/components/parameters/X-Keep-Range"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/QueryRequest"}}
      responses:
        "200": {$ref: "#/components/responses/QueryResult"}
        "202": {$ref: "#/components/responses/Activity"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "408": {$ref: "#/components/responses/Timeout"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}
    get:
      tags: [Queries]
      operationId: queryByUrl
      summary: Run a query given in the URL
      description: "`q` or its alias is required. Requires the `query` scope."
      parameters:
        - $ref: "#/components/parameters/q"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/earliest"
        - $ref: "#/components/parameters/to"
        - $ref: "#/components/parameters/latest"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
        - $ref: "#/components/parameters/wait"
        - $ref: "#/components/parameters/format"
        - $ref: "#/components/parameters/escape_formulas"
        - $ref: "#/components/parameters/profile"
        - $ref: "#/components/parameters/cache"
        - $ref: "#/components/parameters/partial_results"
        - $ref: "#/components/parameters/tz"
        - $ref: "#/components/parameters/dialect"
        - $ref: "#/components/parameters/max_value_bytes"
      responses:
        "200": {$ref: "#/components/responses/QueryResult"}
        "202": {$ref: "#/components/responses/Activity"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "408": {$ref: "#/components/responses/Timeout"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/query/stream:
    post:
      tags: [Queries]
      operationId: streamQuery
      summary: Stream a result without a row limit
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/X-Keep-Range"
        - $ref: "#/components/parameters/X-Local-Times"
        - $ref: "#/components/parameters/X-Lines-Only"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/StreamRequest"}}
      responses:
        "200":
          description: One row per line. The last line has `__meta` on success or `__error` on failure. A stream with
            neither was truncated.
          content:
            application/x-ndjson: {schema: {type: string}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "408": {$ref: "#/components/responses/Timeout"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /mcp:
    post:
      tags: [Queries]
      operationId: mcp
      summary: Send a Model Context Protocol message
      description: Read-only tools for AI assistants, over streamable HTTP. Requires the `query` scope.
      requestBody:
        required: true
        content:
          application/json: {schema: {oneOf: [{type: object}, {type: array, items: {type: object}}]}}
      responses:
        "200": {description: "A JSON-RPC response, or an array of them for a batch."}
        "202": {description: The notification was accepted.}
        "400": {description: A JSON-RPC error for an invalid message.}
        "404": {description: A JSON-RPC error for an unknown method.}
        default: {$ref: "#/components/responses/Error"}
    get:
      tags: [Queries]
      operationId: mcpStream
      summary: Tell MCP clients that there is no event stream
      responses:
        "405": {$ref: "#/components/responses/Error"}
    options:
      tags: [Queries]
      operationId: mcpPreflight
      summary: Answer a CORS preflight
      security: []
      responses:
        "204": {description: No content.}

  /api/v1/query/batch:
    post:
      tags: [Queries]
      operationId: queryBatch
      summary: Run several queries over one snapshot
      description: Requires the `query` scope.
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/BatchRequest"}}
      responses:
        "200":
          description: A `__batch` line, a line with `data` or `error` for each query as it finishes, and a `__meta` line.
          content:
            application/x-ndjson: {schema: {type: string}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cache/stats:
    get:
      tags: [Monitoring]
      operationId: getCacheStats
      summary: Get the statistics of this node's result cache
      description: Requires the `query` scope on an unrestricted key.
      responses:
        "200":
          description: The statistics.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    properties:
                      node: {type: string}
                      entries: {type: integer}
                      bytes: {type: integer}
                      capacity_bytes: {type: integer}
                      hits: {type: integer}
                      misses: {type: integer}
                      evictions: {type: integer}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cache:
    delete:
      tags: [Monitoring]
      operationId: clearCache
      summary: Empty this node's result cache
      description: Requires the `admin` scope on an unrestricted key.
      responses:
        "200":
          description: What was removed.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    properties:
                      node: {type: string}
                      removed_entries: {type: integer}
                      removed_bytes: {type: integer}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/query/explain:
    get:
      tags: [Queries]
      operationId: explainQuery
      summary: Validate and explain a query
      description: "`q` or its alias is required. Requires the `query` scope."
      parameters:
        - $ref: "#/components/parameters/q"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/earliest"
        - $ref: "#/components/parameters/to"
        - $ref: "#/components/parameters/latest"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
        - $ref: "#/components/parameters/wait"
        - $ref: "#/components/parameters/format"
        - $ref: "#/components/parameters/escape_formulas"
        - $ref: "#/components/parameters/profile"
        - $ref: "#/components/parameters/cache"
        - $ref: "#/components/parameters/partial_results"
        - $ref: "#/components/parameters/tz"
        - $ref: "#/components/parameters/dialect"
        - $ref: "#/components/parameters/max_value_bytes"
        - name: analyze
          in: query
          description: Run the query and report the rows and time of each step.
          schema: {type: boolean}
        - name: reads
          in: query
          description: Estimate what the query would read. With `false`, no segment is opened for that.
          schema: {type: boolean, default: true}
      responses:
        "200":
          description: The plan, or the errors of an invalid query.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Explanation"}
                  meta: {$ref: "#/components/schemas/QueryMeta"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/histogram:
    get:
      tags: [Queries]
      operationId: getHistogram
      summary: Count events over time
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/q"
        - $ref: "#/components/parameters/index"
        - name: from
          in: query
          description: Start of the time range.
          schema: {type: string, default: -1h}
        - $ref: "#/components/parameters/to"
        - $ref: "#/components/parameters/tz"
        - $ref: "#/components/parameters/dialect"
        - name: buckets
          in: query
          description: Target number of buckets.
          schema: {type: integer, default: 60, maximum: 1000}
        - name: by
          in: query
          description: A field to split by.
          schema: {type: string}
        - name: split_5xx
          in: query
          description: With `by`, counts errors whose level is not error or fatal in the series `5xx`.
          schema: {type: boolean, default: false}
        - name: limit
          in: query
          description: Number of series.
          schema: {type: integer, default: 10, maximum: 100}
        - $ref: "#/components/parameters/wait"
        - $ref: "#/components/parameters/partial_results"
      responses:
        "200":
          description: Counts per interval, including empty buckets.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Histogram"}
                  meta: {$ref: "#/components/schemas/QueryMeta"}
        "202": {$ref: "#/components/responses/Activity"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "408": {$ref: "#/components/responses/Timeout"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/events/{id}:
    parameters:
      - $ref: "#/components/parameters/path_id"
    get:
      tags: [Queries]
      operationId: getEvent
      summary: Fetch one event by its `_id`
      description: Requires the `query` scope.
      parameters:
        - name: time
          in: query
          description: The event's `_time`. Without it, all events are searched.
          schema: {type: string}
        - $ref: "#/components/parameters/index"
        - $ref: "#/components/parameters/source"
        - name: field
          in: query
          description: Return only this field.
          schema: {type: string}
        - $ref: "#/components/parameters/max_value_bytes"
      responses:
        "200":
          description: The event.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Event"}
                  meta: {$ref: "#/components/schemas/QueryMeta"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/tail:
    get:
      tags: [Queries]
      operationId: tail
      summary: Follow new events
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/q"
        - name: count
          in: query
          description: Number of earlier matches to send first.
          schema: {type: integer, default: 100, maximum: 10000}
        - name: from
          in: query
          description: How far back to look for earlier matches.
          schema: {type: string, default: -1h}
        - $ref: "#/components/parameters/tz"
        - $ref: "#/components/parameters/dialect"
        - $ref: "#/components/parameters/max_value_bytes"
        - name: batch
          in: query
          description: Send many rows per `result`, one per line.
          schema: {type: boolean}
        - name: last_event_id
          in: query
          description: Same as the `Last-Event-ID` header.
          schema: {type: string}
        - name: Last-Event-ID
          in: header
          description: Resume after this id.
          schema: {type: string}
      responses:
        "200":
          description: "Server-sent events: `result`, `catchup_done`, `heartbeat`, `dropped`, `done` and `error`."
          content:
            text/event-stream: {schema: {type: string}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "422": {$ref: "#/components/responses/Unprocessable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /loki/api/v1/tail:
    get:
      tags: [Queries]
      operationId: lokiTail
      summary: Follow a LogQL log query over a WebSocket
      description: Requires the `query` scope. Pages of other origins are refused.
      parameters:
        - {name: query, in: query, required: true, description: A LogQL log query., schema: {type: string}}
        - {name: start, in: query, description: "How far back to look for earlier lines, by default an hour.", schema: {type: string}}
        - {name: since, in: query, description: "The same as a duration.", schema: {type: string}}
        - {name: limit, in: query, description: Number of earlier lines to send first., schema: {type: integer, default: 100}}
        - {name: delay_for, in: query, description: Seconds to wait for late lines., schema: {type: integer, default: 0, maximum: 5}}
      responses:
        "101":
          description: Text messages with `streams` and `dropped_entries`.
        default: {$ref: "#/components/responses/Protocol"}

  /api/v1/query/jobs:
    get:
      tags: [Jobs]
      operationId: listJobs
      summary: List jobs
      description: Requires the `query` scope.
      parameters:
        - name: status
          in: query
          description: List only jobs with this status.
          schema:
            type: string
            enum: [running, complete, failed, cancelled]
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The jobs that the caller may see.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [jobs]
                    properties:
                      jobs: {type: array, items: {$ref: "#/components/schemas/Activity"}}
                  meta: {$ref: "#/components/schemas/ActivityMeta"}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/query/jobs/{id}:
    parameters:
      - $ref: "#/components/parameters/path_id"
    get:
      tags: [Jobs]
      operationId: getJob
      summary: Get a job's progress and result
      description: Requires the `query` scope. Returns 403 if the caller can no longer read all that they could when the job started.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200": {$ref: "#/components/responses/Activity"}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/Expired"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Jobs]
      operationId: cancelJob
      summary: Cancel a job
      description: Requires the `query` scope.
      responses:
        "200": {$ref: "#/components/responses/Activity"}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/Expired"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/query/jobs/{id}/stream:
    parameters:
      - $ref: "#/components/parameters/path_id"
    get:
      tags: [Jobs]
      operationId: streamJob
      summary: Follow a job
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: "Server-sent events: `progress` and `partial`, then `complete`, `failed` or `cancelled`."
          content:
            text/event-stream: {schema: {type: string}}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/Expired"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/query/running:
    get:
      tags: [Jobs]
      operationId: listRunningQueries
      summary: List running queries, jobs and tails
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200": {$ref: "#/components/responses/Activities"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/query/running/{id}:
    parameters:
      - $ref: "#/components/parameters/path_id"
    delete:
      tags: [Jobs]
      operationId: cancelQuery
      summary: Cancel a running query
      description: Requires the `query` scope.
      responses:
        "200": {$ref: "#/components/responses/Activity"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/query/slow:
    get:
      tags: [Jobs]
      operationId: listSlowQueries
      summary: List the last 100 slow queries
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200": {$ref: "#/components/responses/Activities"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/dashboards:
    get:
      tags: [Dashboards]
      operationId: listDashboards
      summary: List dashboards
      parameters:
        - name: builtin
          in: query
          description: Which built-in dashboards to include. `true` means those that fit the data.
          schema: {type: string, enum: ["true", "false", all], default: "true"}
      responses:
        "200":
          description: Saved dashboards, then built-in ones.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    properties:
                      dashboards: {type: array, items: {$ref: "#/components/schemas/DashboardSummary"}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/dashboards/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    get:
      tags: [Dashboards]
      operationId: getDashboard
      summary: Get a dashboard
      parameters:
        - $ref: "#/components/parameters/team"
      responses:
        "200": {$ref: "#/components/responses/Dashboard"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [Dashboards]
      operationId: putDashboard
      summary: Create or replace a dashboard
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/force_dashboard"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
      requestBody:
        required: true
        content:
          application/yaml: {schema: {type: object}}
          application/json: {schema: {type: object}}
      responses:
        "200": {$ref: "#/components/responses/Dashboard"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Dashboards]
      operationId: deleteDashboard
      summary: Delete a dashboard
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/force_dashboard"
        - $ref: "#/components/parameters/If-Match"
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/alerts:
    get:
      tags: [Alerts]
      operationId: listAlertRules
      summary: List alert rules and their states
      responses:
        "200":
          description: The rules that the key may see.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/AlertRules"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/alerts/groups/{name}:
    get:
      tags: [Alerts]
      operationId: getAlertGroup
      summary: Get a group of rules as text and as JSON
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/path_name"
        - $ref: "#/components/parameters/audience"
      responses:
        "200":
          description: The group.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/AlertGroup"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/alerts/history:
    get:
      tags: [Alerts]
      operationId: listAlertHistory
      summary: List state changes and deliveries
      description: The history of a renamed rule includes the entries under its former names.
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/to"
        - $ref: "#/components/parameters/limit"
        - {name: rule, in: query, schema: {type: string}}
        - {name: group, in: query, schema: {type: string}}
      responses:
        "200":
          description: The newest entries, by default 100 from the last seven days.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/AlertHistory"}
        "400": {$ref: "#/components/responses/BadRequest"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/alerts/test:
    post:
      tags: [Alerts]
      operationId: testAlertRules
      summary: Test rules against past events
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AlertTestRequest"}
      responses:
        "200":
          description: What would have been sent, up to the newest 1,000 messages per rule.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/AlertTest"}
        "400": {$ref: "#/components/responses/BadRequest"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/silences:
    get:
      tags: [Alerts]
      operationId: listSilences
      summary: List current and planned silences
      responses:
        "200":
          description: The silences, by their end.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Silences"}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [Alerts]
      operationId: createSilence
      summary: Silence alerts
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/dry_run"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SilenceRequest"}
      responses:
        "200":
          description: What a dry run would create.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Silence"}
        "201":
          description: The silence.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Silence"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/silences/{id}:
    delete:
      tags: [Alerts]
      operationId: deleteSilence
      summary: End a silence
      parameters:
        - $ref: "#/components/parameters/path_id"
      responses:
        "200":
          description: The silence that was ended.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Silence"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/definitions:
    get:
      tags: [Definitions]
      operationId: listDefinitions
      summary: List definitions
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/all_audiences"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200": {$ref: "#/components/responses/Definitions"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [Definitions]
      operationId: applyDefinitions
      summary: Apply files atomically
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/prune"
        - {name: dialect, in: query, description: For the groups of alert rules that name none., schema: {type: string, enum: [lynxdb, splunk, logql]}}
        - $ref: "#/components/parameters/plan"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [files]
              properties:
                files: {type: object, description: Text by path., additionalProperties: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/definitions/{kind}:
    parameters:
      - $ref: "#/components/parameters/path_kind"
    get:
      tags: [Definitions]
      operationId: listDefinitionsOfKind
      summary: List the definitions of one kind
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/all_audiences"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200": {$ref: "#/components/responses/Definitions"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/definitions/{kind}/{name}:
    parameters:
      - $ref: "#/components/parameters/path_kind"
      - $ref: "#/components/parameters/path_name"
    get:
      tags: [Definitions]
      operationId: getDefinition
      summary: Get a definition
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/audience"
      responses:
        "200": {$ref: "#/components/responses/Definition"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [Definitions]
      operationId: putDefinition
      summary: Create or replace a definition
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/plan"
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
      requestBody:
        required: true
        content:
          application/yaml: {schema: {type: object}}
          application/json: {schema: {type: object}}
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Definitions]
      operationId: deleteDefinition
      summary: Delete a definition
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/plan"
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/If-Match"
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/definitions/{kind}/{name}/adopt:
    parameters:
      - $ref: "#/components/parameters/path_kind"
      - $ref: "#/components/parameters/path_name"
    post:
      tags: [Definitions]
      operationId: adoptDefinition
      summary: Become the author of a definition
      description: Also resumes paused rules.
      parameters:
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/plan"
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "412": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/definitions/{kind}/{name}/share:
    parameters:
      - $ref: "#/components/parameters/path_kind"
      - $ref: "#/components/parameters/path_name"
    post:
      tags: [Definitions]
      operationId: shareDefinition
      summary: Let everyone read a dashboard, a group of rules, a macro or a saved search
      parameters:
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/plan"
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "412": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Definitions]
      operationId: unshareDefinition
      summary: Stop sharing a definition
      parameters:
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/plan"
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "412": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/definitions/{kind}/{name}/undo:
    parameters:
      - $ref: "#/components/parameters/path_kind"
      - $ref: "#/components/parameters/path_name"
    post:
      tags: [Definitions]
      operationId: undoDefinition
      summary: Restore an earlier version
      parameters:
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/plan"
        - {name: revision, in: query, description: "The version to restore; by default the newest.", schema: {type: integer}}
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "412": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/definitions/{kind}/{name}/versions:
    parameters:
      - $ref: "#/components/parameters/path_kind"
      - $ref: "#/components/parameters/path_name"
    get:
      tags: [Definitions]
      operationId: listDefinitionVersions
      summary: List the earlier versions of a definition
      parameters:
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/team"
      responses:
        "200":
          description: The versions, newest first.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    properties:
                      versions:
                        type: array
                        items:
                          type: object
                          properties:
                            revision: {type: integer}
                            team: {type: string}
                            author: {type: string}
                            saved_at: {type: string, format: date-time}
                            text: {type: string}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Definitions]
      operationId: forgetDefinitionVersions
      summary: Delete the earlier versions of a definition
      parameters:
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/team"
      responses:
        "200":
          description: How many were deleted.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    properties:
                      forgotten: {type: integer}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/lookups:
    get:
      tags: [Lookups]
      operationId: listLookups
      summary: List lookup tables
      parameters:
        - {name: all, in: query, description: "For unrestricted keys, include the tables of all audiences.", schema: {type: boolean}}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The tables that the key can read.
          content:
            application/json:
              schema:
                type: object
                properties:
                  data:
                    type: object
                    properties:
                      lookups: {type: array, items: {$ref: "#/components/schemas/LookupTable"}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/lookups/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    get:
      tags: [Lookups]
      operationId: getLookup
      summary: Download a lookup table
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/escape_formulas"
      responses:
        "200":
          description: The table, with a header row.
          content:
            text/csv: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [Lookups]
      operationId: putLookup
      summary: Create or replace a lookup table
      parameters:
        - $ref: "#/components/parameters/team"
        - {name: shared, in: query, description: "Let everyone read it.", schema: {type: boolean}}
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/If-Match"
        - $ref: "#/components/parameters/If-None-Match"
      requestBody:
        required: true
        content:
          text/csv: {schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/LookupChange"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "412": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Lookups]
      operationId: deleteLookup
      summary: Delete a lookup table
      parameters:
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/audience"
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/If-Match"
      responses:
        "200": {$ref: "#/components/responses/LookupChange"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/queries:
    get:
      tags: [Saved searches]
      operationId: listSavedSearches
      summary: List saved searches
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The searches, sorted by name.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [queries]
                    properties:
                      queries:
                        type: array
                        items: {$ref: "#/components/schemas/SavedSearch"}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [Saved searches]
      operationId: createSavedSearch
      summary: Save a search
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/team"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/SavedSearchRequest"}}
      responses:
        "201": {$ref: "#/components/responses/SavedSearch"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Unprocessable"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/queries/{id}:
    parameters:
      - $ref: "#/components/parameters/path_id"
    get:
      tags: [Saved searches]
      operationId: getSavedSearch
      summary: Get a saved search
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/team"
      responses:
        "200": {$ref: "#/components/responses/SavedSearch"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [Saved searches]
      operationId: replaceSavedSearch
      summary: Replace a saved search
      description: An omitted `name`, `schedule`, `tz` or `notify` is kept; other omitted fields are cleared. Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/team"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/SavedSearchRequest"}}
      responses:
        "200": {$ref: "#/components/responses/SavedSearch"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Unprocessable"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Saved searches]
      operationId: deleteSavedSearch
      summary: Delete a saved search
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/team"
      responses:
        "204":
          description: Deleted.
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/queries/{id}/trigger:
    parameters:
      - $ref: "#/components/parameters/path_id"
    post:
      tags: [Saved searches]
      operationId: triggerSavedSearch
      summary: Start a run of a scheduled search now
      description: It runs with its author's rights, writes and sends its report. Requires the `alerts` scope.
      parameters:
        - $ref: "#/components/parameters/team"
      responses:
        "202": {$ref: "#/components/responses/SavedSearch"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/queries/{id}/share:
    parameters:
      - $ref: "#/components/parameters/path_id"
    post:
      tags: [Saved searches]
      operationId: shareSavedSearch
      summary: Let everyone read a saved search
      parameters:
        - $ref: "#/components/parameters/team"
      responses:
        "200": {$ref: "#/components/responses/SavedSearch"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Saved searches]
      operationId: unshareSavedSearch
      summary: Stop sharing a saved search
      parameters:
        - $ref: "#/components/parameters/team"
      responses:
        "200": {$ref: "#/components/responses/SavedSearch"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/queries/{id}/run:
    parameters:
      - $ref: "#/components/parameters/path_id"
    post:
      tags: [Saved searches]
      operationId: runSavedSearch
      summary: Run a saved search
      description: Either `from` or `to` replaces the whole saved range. Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/team"
      requestBody:
        required: false
        content:
          application/json: {schema: {$ref: "#/components/schemas/RunRequest"}}
      responses:
        "200": {$ref: "#/components/responses/QueryResult"}
        "202": {$ref: "#/components/responses/Activity"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "408": {$ref: "#/components/responses/Timeout"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/fields:
    get:
      tags: [Fields]
      operationId: listFields
      summary: List fields
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/q"
        - $ref: "#/components/parameters/tz"
        - $ref: "#/components/parameters/dialect"
        - name: sample
          in: query
          description: Examine only this many of the newest events.
          schema: {type: integer, maximum: 100000}
        - name: top
          in: query
          description: Values per field.
          schema: {type: integer, default: 10, maximum: 100}
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/to"
        - $ref: "#/components/parameters/source"
        - $ref: "#/components/parameters/index"
        - name: prefix
          in: query
          description: List only fields with this prefix.
          schema: {type: string}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
        - $ref: "#/components/parameters/partial_results"
      responses:
        "200":
          description: The fields of the matching events, with the values of the newest ones.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [fields]
                    properties:
                      fields: {type: array, items: {$ref: "#/components/schemas/Field"}}
                      approximate: {type: boolean}
                      sampled_events: {type: integer}
                  meta: {$ref: "#/components/schemas/QueryMeta"}
            application/x-ndjson: {schema: {type: string}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "408": {$ref: "#/components/responses/Timeout"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/fields/{name}/values:
    parameters:
      - $ref: "#/components/parameters/path_name"
    get:
      tags: [Fields]
      operationId: listFieldValues
      summary: List a field's most frequent values
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/to"
        - $ref: "#/components/parameters/source"
        - $ref: "#/components/parameters/index"
        - name: limit
          in: query
          description: Number of values.
          schema: {type: integer, default: 10, maximum: 100}
      responses:
        "200":
          description: The values, with exact counts.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [field, values]
                    properties:
                      field: {type: string}
                      type: {type: string}
                      values: {type: array, items: {$ref: "#/components/schemas/FieldValue"}}
                      unique_count: {type: integer}
                      total_count: {type: integer}
                  meta: {$ref: "#/components/schemas/QueryMeta"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "408": {$ref: "#/components/responses/Timeout"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/sources:
    get:
      tags: [Fields]
      operationId: listSources
      summary: List sources
      description: Requires the `query` scope. Without `limit`, a page has 10,000 sources.
      parameters:
        - $ref: "#/components/parameters/index"
        - name: pattern
          in: query
          description: A name pattern, such as `web*`.
          schema: {type: string}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The sources.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [sources]
                    properties:
                      sources: {type: array, items: {$ref: "#/components/schemas/Source"}}
                      total: {type: integer, description: The sources on all pages.}
                      has_more: {type: boolean}
                  meta: {$ref: "#/components/schemas/QueryMeta"}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/indexes:
    get:
      tags: [Fields]
      operationId: listIndexes
      summary: List indexes
      description: Requires the `query` scope.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The indexes.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [indexes]
                    properties:
                      indexes: {type: array, items: {$ref: "#/components/schemas/Index"}}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/indexes/{name}:
    parameters:
      - $ref: "#/components/parameters/path_index_pattern"
    put:
      tags: [Fields]
      operationId: setIndexLimits
      summary: Set an index's retention or size limit
      description: Requires the `admin` scope on an unrestricted key. A missing member stays as it is, and null removes it.
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/skip_grace"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                retention: {type: [string, "null"]}
                max_size: {type: [string, integer, "null"]}
                immutable:
                  type: [boolean, string, "null"]
                  description: Nobody can delete events before their retention ends. While there are any, turning it off or shortening the retention gets 409.
                ingest_rate: {type: [string, integer, "null"], description: Bytes per second.}
                daily_bytes: {type: [string, integer, "null"]}
                over_limit: {type: [string, "null"], description: '`refuse` or `drop`.'}
                group_by:
                  description: '`auto`, `none`, or the fields by which events are stored together.'
                  type: [string, array, "null"]
                  items: {type: string}
      responses:
        "200": {$ref: "#/components/responses/IndexChange"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Fields]
      operationId: dropIndex
      summary: Drop an index
      description: Requires the `admin` scope on an unrestricted key. Its events are hidden now and deleted after the grace period. An immutable index gets 409.
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/skip_grace"
      responses:
        "200": {$ref: "#/components/responses/IndexChange"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/indexes/{name}/undrop:
    parameters:
      - $ref: "#/components/parameters/path_index_pattern"
    post:
      tags: [Fields]
      operationId: undropIndex
      summary: Undo the latest drop of an index
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {$ref: "#/components/responses/IndexChange"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/indexes/{name}/skip-grace:
    parameters:
      - $ref: "#/components/parameters/path_index_pattern"
    post:
      tags: [Fields]
      operationId: skipIndexGrace
      summary: End an index's grace periods
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {$ref: "#/components/responses/IndexChange"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/retention/skip-grace:
    post:
      tags: [Fields]
      operationId: skipGrace
      summary: End all grace periods of retention changes and drops
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {$ref: "#/components/responses/IndexChange"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/views:
    get:
      tags: [Views]
      operationId: listViews
      summary: List the views that the caller may read
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
        - {name: pending, in: query, description: List the kept history of dropped and shrunk views instead., schema: {type: boolean}}
      responses:
        "200": {$ref: "#/components/responses/Views"}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [Views]
      operationId: createView
      summary: Create a view, or replace its query
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/plan"
        - $ref: "#/components/parameters/If-None-Match"
        - {name: force, in: query, description: Let the new query lose history., schema: {type: boolean}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name]
              properties:
                retention: {type: [string, "null"], description: Null keeps the buckets forever.}
                max_groups: {type: integer, minimum: 1, maximum: 1000000}
                shared: {type: boolean}
                name: {type: string}
                q: {type: string}
                query: {type: string, description: Alias of `q`.}
                partition_by: {description: Has no effect.}
      responses:
        "200": {$ref: "#/components/responses/View"}
        "201": {$ref: "#/components/responses/View"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/views/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    get:
      tags: [Views]
      operationId: getView
      summary: Get a view
      responses:
        "200": {$ref: "#/components/responses/View"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    patch:
      tags: [Views]
      operationId: changeView
      summary: Change a view's settings
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/plan"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                retention: {type: [string, "null"], description: Null keeps the buckets forever.}
                max_groups: {type: integer, minimum: 1, maximum: 1000000}
                shared: {type: boolean}
                paused: {type: boolean}
      responses:
        "200": {$ref: "#/components/responses/View"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Views]
      operationId: dropView
      summary: Drop a view, and its history after the grace period
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/plan"
        - {name: force, in: query, description: Also drop the views built on it., schema: {type: boolean}}
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "204": {description: It was dropped without warnings.}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/views/{name}/undrop:
    parameters:
      - $ref: "#/components/parameters/path_name"
    post:
      tags: [Views]
      operationId: undropView
      summary: Bring back a dropped view with its history
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/plan"
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/views/{name}/skip-grace:
    parameters:
      - $ref: "#/components/parameters/path_name"
    post:
      tags: [Views]
      operationId: skipViewGrace
      summary: Delete the kept history of a dropped or shrunk view now
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - $ref: "#/components/parameters/plan"
      responses:
        "200": {$ref: "#/components/responses/DefinitionPlan"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/views/{name}/backfill:
    parameters:
      - $ref: "#/components/parameters/path_name"
    get:
      tags: [Views]
      operationId: getViewBackfill
      summary: Get the progress of a view's backfill
      responses:
        "200": {$ref: "#/components/responses/ViewBackfill"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [Views]
      operationId: startViewBackfill
      summary: Recompute the buckets whose events remain
      responses:
        "202": {$ref: "#/components/responses/ViewBackfill"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/deletes:
    get:
      tags: [Deletes]
      operationId: listDeletes
      summary: List pending deletes and receipts
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: Pending deletes, then finished ones, each newest first.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    properties:
                      deletes: {type: array, items: {$ref: "#/components/schemas/EventDelete"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [Deletes]
      operationId: createDelete
      summary: Preview a delete, or hide the matching events and erase them later
      description: Requires the `admin` scope on an unrestricted key.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [index, filter]
              additionalProperties: false
              properties:
                index: {type: string}
                filter: {type: string, description: "A search, optionally followed by where and regex."}
                from: {type: string}
                to: {type: string}
                tz: {type: string}
                dialect: {type: string, enum: [lynxdb, splunk]}
                now: {type: boolean, description: Erase without the hour to undo.}
                dry_run: {type: boolean}
      responses:
        "200": {$ref: "#/components/responses/EventDelete"}
        "400": {$ref: "#/components/responses/BadRequest"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/deletes/{id}:
    parameters:
      - $ref: "#/components/parameters/path_id"
    get:
      tags: [Deletes]
      operationId: getDelete
      summary: Get a delete's progress or receipt
      description: Requires the `admin` scope on an unrestricted key.
      responses:
        "200": {$ref: "#/components/responses/EventDelete"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/deletes/{id}/undo:
    parameters:
      - $ref: "#/components/parameters/path_id"
    post:
      tags: [Deletes]
      operationId: undoDelete
      summary: Make a delete's events visible again
      description: Requires the `admin` scope on an unrestricted key.
      responses:
        "200": {$ref: "#/components/responses/EventDelete"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/deletes/{id}/erase:
    parameters:
      - $ref: "#/components/parameters/path_id"
    post:
      tags: [Deletes]
      operationId: eraseNow
      summary: End a delete's hour to undo
      description: Requires the `admin` scope on an unrestricted key.
      responses:
        "200": {$ref: "#/components/responses/EventDelete"}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/language:
    get:
      tags: [Fields]
      operationId: getLanguage
      summary: List commands and functions
      description: Any valid key can call it.
      responses:
        "200":
          description: The names that a query can use.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [commands, functions, aggregates]
                    properties:
                      commands: {type: array, items: {type: string}}
                      functions: {type: array, items: {type: string}}
                      aggregates: {type: array, items: {type: string}}
                      command_details:
                        type: object
                        description: The syntax and traits of each command, by name.
                        additionalProperties:
                          type: object
                          properties:
                            arguments: {type: string}
                            summary: {type: string}
                            traits: {type: array, items: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /health:
    get:
      tags: [Monitoring]
      operationId: getHealth
      summary: Check health
      security: []
      responses:
        "200": {$ref: "#/components/responses/Health"}
        "503": {$ref: "#/components/responses/Health"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/health:
    get:
      tags: [Monitoring]
      operationId: getApiHealth
      summary: Check health (alias of /health)
      security: []
      responses:
        "200": {$ref: "#/components/responses/Health"}
        "503": {$ref: "#/components/responses/Health"}
        default: {$ref: "#/components/responses/Error"}

  /health/live:
    get:
      tags: [Monitoring]
      operationId: getLiveness
      summary: Liveness probe
      description: Succeeds whenever the process serves HTTP, including during startup and without a quorum.
      security: []
      responses:
        "200": {$ref: "#/components/responses/Health"}
        default: {$ref: "#/components/responses/Error"}

  /health/ready:
    get:
      tags: [Monitoring]
      operationId: getReadiness
      summary: Readiness probe
      description: >-
        Like `/health`, but after a start it also returns 503 until the replicas have caught up, and for up to 20 seconds
        more while the node awaits its links, its vote, the agreed time or the cluster's feature level.
      security: []
      responses:
        "200": {$ref: "#/components/responses/Health"}
        "503": {$ref: "#/components/responses/Health"}
        default: {$ref: "#/components/responses/Error"}

  /metrics:
    get:
      tags: [Monitoring]
      operationId: getMetrics
      summary: Scrape metrics
      description: Needs no key unless `auth.public_metrics` is false. Without a key, `auth.public_metric_names` decides whether series with names are included.
      responses:
        "200":
          description: Prometheus text format.
          content:
            text/plain: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/status:
    get:
      tags: [Monitoring]
      operationId: getStatus
      summary: Get server status
      description: Requires the `query` scope on an unrestricted key.
      responses:
        "200":
          description: The status.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Status"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/stats:
    get:
      tags: [Monitoring]
      operationId: getStats
      summary: Get server statistics
      description: Requires the `query` scope on an unrestricted key.
      responses:
        "200":
          description: Counts and sizes.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Stats"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/receivers:
    get:
      tags: [Monitoring]
      operationId: listReceivers
      summary: List the receivers of alerts
      description: >-
        Counts cover all nodes, since each one started. URLs and secrets are never shown. A restricted caller gets the receivers that
        their rules can notify, the state only of their team's own, and no problems. Receivers are changed as definitions of the kind `receiver`.
      responses:
        "200":
          description: The receivers, and what is wrong with them.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [receivers, problems]
                    properties:
                      problems: {type: array, items: {type: string}}
                      receivers:
                        type: array
                        items:
                          type: object
                          required: [name, type]
                          properties:
                            name: {type: string}
                            type: {type: string}
                            audience: {type: string, description: Who owns the definition. Absent for a receiver of the configuration file.}
                            team: {type: string}
                            state: {type: string, enum: [unused, ok, failing]}
                            queued: {type: integer}
                            delivered: {type: integer}
                            failed: {type: integer}
                            last_success: {type: [string, "null"], format: date-time}
                            last_failure: {type: [string, "null"], format: date-time}
                            error: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/receivers/{name}/test:
    post:
      tags: [Monitoring]
      operationId: testReceiver
      summary: Send a test message to a receiver
      description: The node that answers makes one attempt.
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
        - $ref: "#/components/parameters/team"
        - $ref: "#/components/parameters/audience"
      responses:
        "200":
          description: Whether the receiver accepted the message.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [receiver, node, delivered]
                    properties:
                      receiver: {type: string}
                      node: {type: string}
                      delivered: {type: boolean}
                      error: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/shippers:
    get:
      tags: [Monitoring]
      operationId: listShippers
      summary: List clients that send events
      description: Any valid key can call it.
      parameters:
        - name: refused
          in: query
          description: List only shippers with rejected events or requests.
          schema: {type: boolean}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The shippers that the caller may see.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [shippers]
                    properties:
                      shippers: {type: array, items: {$ref: "#/components/schemas/Shipper"}}
                  meta:
                    type: object
                    properties:
                      total: {type: integer}
                      evicted: {type: integer}
                      scope: {type: string, enum: [all, own]}
                      dedup_window: {type: string, description: How long batch ids are remembered.}
                      silent_nodes: {$ref: "#/components/schemas/SilentNodes"}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/usage:
    get:
      tags: [Monitoring]
      operationId: getUsage
      summary: Get stored bytes by index, source, key or pattern, and the state of quotas
      parameters:
        - name: by
          in: query
          description: One or more of `index`, `source` and `key`, separated by commas; or `pattern`.
          schema: {type: string, default: index}
        - {name: from, in: query, schema: {type: string, default: -24h}}
        - {name: to, in: query, schema: {type: string}}
        - {name: index, in: query, schema: {type: string}}
        - {name: source, in: query, schema: {type: string}}
        - {name: key, in: query, schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 100}}
      responses:
        "200":
          description: The largest groups first. With `by=pattern` there is no `total` or `quotas`.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [usage]
                    properties:
                      usage: {type: array, items: {$ref: "#/components/schemas/Usage"}}
                      total: {$ref: "#/components/schemas/Usage"}
                      quotas: {type: array, items: {$ref: "#/components/schemas/Quota"}}
                  meta:
                    type: object
                    properties:
                      total: {type: integer}
                      silent_nodes: {$ref: "#/components/schemas/SilentNodes"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/pipelines:
    get:
      tags: [Definitions]
      operationId: listPipelineSteps
      summary: Count what each step of the ingest pipelines has done
      responses:
        "200":
          description: The counts of all nodes, since they started or the pipeline was last changed.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [steps, problems]
                    properties:
                      steps: {type: array, items: {$ref: "#/components/schemas/PipelineStep"}}
                      problems: {type: array, items: {type: string}}
                  meta:
                    type: object
                    properties:
                      silent_nodes: {$ref: "#/components/schemas/SilentNodes"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/pipelines/test:
    post:
      tags: [Definitions]
      operationId: testPipelines
      summary: Show events before and after pipelines, without storing anything
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [definitions]
              properties:
                definitions: {type: string, description: YAML with one or more pipelines.}
                events: {type: string, description: 'Log lines. Without them, the newest stored events are used.'}
                index: {type: string, description: 'Like the next three, it labels `events`, or selects stored events.'}
                source: {type: string}
                sourcetype: {type: string}
                host: {type: string}
                limit: {type: integer, minimum: 1, maximum: 1000, default: 20}
      responses:
        "200":
          description: The events and the counts of each step.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [events, steps]
                    properties:
                      events:
                        type: array
                        items:
                          type: object
                          required: [outcome, before, after]
                          properties:
                            outcome: {type: string, enum: [unchanged, changed, dropped, failed]}
                            before: {type: object}
                            after: {type: [object, "null"]}
                      steps: {type: array, items: {$ref: "#/components/schemas/PipelineStep"}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/openapi.yaml:
    get:
      tags: [Monitoring]
      operationId: getOpenApi
      summary: Get this document
      security: []
      responses:
        "200":
          description: The OpenAPI description.
          content:
            application/yaml: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/snapshots/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    put:
      tags: [Backups]
      operationId: createSnapshot
      summary: Flush and pin a snapshot for 10 minutes
      responses:
        "200":
          description: The backup manifest.
          content: {application/octet-stream: {}}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Backups]
      operationId: releaseSnapshot
      summary: Release a snapshot
      parameters:
        - {name: backup_ns, in: query, description: Records a successful backup made at this time., schema: {type: integer}}
      responses:
        "200":
          description: Done.
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/snapshots/{id}/renew:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    post:
      tags: [Backups]
      operationId: renewSnapshot
      summary: Pin a snapshot for another 10 minutes
      responses:
        "200":
          description: Done.
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/snapshots/{id}/object:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      tags: [Backups]
      operationId: readSnapshotObject
      summary: Read part of an object
      parameters:
        - {name: key, in: query, required: true, description: From the manifest., schema: {type: string}}
        - {name: offset, in: query, description: In bytes., schema: {type: integer}}
        - {name: size, in: query, required: true, description: At most 8388608 bytes., schema: {type: integer}}
      responses:
        "200":
          description: The bytes.
          content: {application/octet-stream: {}}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/restore/finish:
    post:
      tags: [Backups]
      operationId: finishRestore
      summary: Resume expiry after a restore
      responses:
        "200":
          description: Expiry is running.
          content:
            application/json:
              schema:
                type: object
                properties:
                  data:
                    type: object
                    properties:
                      was_paused: {type: boolean}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/segments/verify:
    post:
      tags: [Backups]
      operationId: verifySegments
      summary: Check one page of segments
      parameters:
        - {name: after, in: query, description: The last_id of the previous page., schema: {type: integer}}
        - {name: index, in: query, description: Check only this index., schema: {type: string}}
        - {name: quick, in: query, description: Check only existence and size., schema: {type: boolean}}
      responses:
        "200":
          description: The page. More follow while remaining_segments is above 0.
          content:
            application/json:
              schema:
                type: object
                properties:
                  data:
                    type: object
                    properties:
                      segments: {type: integer}
                      bytes: {type: integer}
                      remaining_segments: {type: integer}
                      remaining_bytes: {type: integer}
                      last_id: {type: integer}
                      incomplete: {type: string, description: Why some views or lookup tables could not be checked.}
                      problems:
                        type: array
                        items:
                          type: object
                          properties:
                            problem: {type: string, enum: [missing, wrong size, wrong checksum]}
                            index: {type: string}
                            from: {type: string}
                            to: {type: string}
                            object: {type: string}
                            id: {type: integer}
                            events: {type: integer}
                            bytes: {type: integer}
                            crc32c: {type: integer}
                            recoverable_events: {type: integer, description: Events that dropping it takes back from the inputs of its merge.}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/segments/{id}/parts/{part}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: integer}}
      - {name: part, in: path, required: true, schema: {type: integer}}
    put:
      tags: [Backups]
      operationId: uploadSegmentPart
      summary: Upload 8 MB of a replacement segment
      requestBody:
        required: true
        content: {application/octet-stream: {}}
      responses:
        "200":
          description: Done.
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/segments/{id}/repair:
    parameters:
      - {name: id, in: path, required: true, schema: {type: integer}}
    post:
      tags: [Backups]
      operationId: repairSegment
      summary: Replace a damaged segment with the uploaded parts
      responses:
        "200":
          description: Done.
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/segments/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: integer}}
    delete:
      tags: [Backups]
      operationId: dropSegment
      summary: Drop a damaged segment
      parameters:
        - {name: accept_loss, in: query, required: true, description: Confirms that its events are lost., schema: {type: boolean}}
      responses:
        "200":
          description: Done. `data.lost_events` counts the events that could not be taken back from the inputs of its merge.
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/status:
    get:
      tags: [Cluster]
      operationId: getClusterStatus
      summary: Get cluster status
      description: Requires the `query` scope on an unrestricted key.
      responses:
        "200":
          description: The cluster as seen by this node.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/ClusterStatus"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/partitions:
    get:
      tags: [Cluster]
      operationId: listPartitions
      summary: List partitions
      description: Requires the `query` scope on an unrestricted key.
      responses:
        "200":
          description: Values that the leader has not reported are null.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {type: array, items: {$ref: "#/components/schemas/Partition"}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/rates:
    get:
      tags: [Cluster]
      operationId: getRates
      summary: Get event and query rates
      description: Requires the `query` scope on an unrestricted key.
      responses:
        "200":
          description: Rates per second for the last hour, oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    properties:
                      interval_seconds: {type: integer}
                      points:
                        type: array
                        items:
                          type: object
                          properties:
                            time: {type: string, format: date-time}
                            events: {type: number}
                            queries: {type: number}
                  meta:
                    type: object
                    properties:
                      silent_nodes: {$ref: "#/components/schemas/SilentNodes"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/flush:
    post:
      tags: [Cluster]
      operationId: flush
      summary: Write all acknowledged events to the object store
      description: Also works on a single server. Requires the `admin` scope on an unrestricted key.
      parameters:
        - name: timeout
          in: query
          description: Return 503 after this long, at most `1h`.
          schema: {type: string, default: 30s}
      responses:
        "200":
          description: The manifest in the object store lists the events.
          content:
            application/json:
              schema:
                type: object
                properties:
                  data:
                    type: object
                    properties:
                      metadata_version: {type: integer}
                      segments: {type: integer, description: The total in that version.}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/share-store:
    post:
      tags: [Cluster]
      operationId: shareStore
      summary: Accept that the object store holds another cluster's data
      description: Ends the problem `foreign_data` and deletes no data. Also works on a single server. Requires the `admin` scope on an unrestricted key.
      responses:
        "200":
          description: The other data is no longer reported.
          content:
            application/json:
              schema:
                type: object
                properties:
                  data:
                    type: object
                    properties:
                      changed: {type: boolean, description: False if there was nothing to accept.}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/rebalance:
    post:
      tags: [Cluster]
      operationId: rebalance
      summary: Spread replicas and leaders evenly
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {$ref: "#/components/responses/ClusterPlan"}
        "202": {$ref: "#/components/responses/ClusterPlan"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/replication:
    post:
      tags: [Cluster]
      operationId: changeReplication
      summary: Change the replication factor or min_isr
      description: Requires the `admin` scope on an unrestricted key, and at least one of the two values.
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - name: replication_factor
          in: query
          description: Replicas of each partition.
          schema: {type: integer, minimum: 1, maximum: 7}
        - name: min_isr
          in: query
          description: In-sync replicas that a partition needs to accept writes.
          schema: {type: integer, minimum: 1, maximum: 7}
      responses:
        "200": {$ref: "#/components/responses/ClusterPlan"}
        "202": {$ref: "#/components/responses/ClusterPlan"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/nodes/{node}/drain:
    parameters:
      - $ref: "#/components/parameters/path_node"
    post:
      tags: [Cluster]
      operationId: drainNode
      summary: Move all replicas off a node
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - name: cancel
          in: query
          description: Cancel the drain.
          schema: {type: boolean}
      responses:
        "200": {$ref: "#/components/responses/ClusterPlan"}
        "202": {$ref: "#/components/responses/ClusterPlan"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/nodes/{node}:
    parameters:
      - $ref: "#/components/parameters/path_node"
    delete:
      tags: [Cluster]
      operationId: removeNode
      summary: Remove a stopped node
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/dry_run"
        - name: force
          in: query
          description: Remove it even if it still has replicas.
          schema: {type: boolean}
      responses:
        "200": {$ref: "#/components/responses/ClusterPlan"}
        "202": {$ref: "#/components/responses/ClusterPlan"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/partitions/{partition}/recover:
    parameters:
      - $ref: "#/components/parameters/path_partition"
    post:
      tags: [Cluster]
      operationId: recoverPartition
      summary: Promote a replica that may lack events
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/dry_run"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [accept_loss]
              properties:
                accept_loss:
                  description: Confirms that acknowledged events may be lost.
                  type: boolean
                  const: true
                node:
                  description: The node whose replica to promote. By default, the most complete one.
                  type: string
              additionalProperties: false
      responses:
        "200": {$ref: "#/components/responses/ClusterPlan"}
        "202": {$ref: "#/components/responses/ClusterPlan"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/salvage:
    get:
      tags: [Cluster]
      operationId: listSalvage
      summary: List the events that replicas kept when their partition continued without them
      description: Requires the `admin` scope on an unrestricted key.
      responses:
        "200": {$ref: "#/components/responses/ClusterPlan"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Cluster]
      operationId: discardSalvage
      summary: Delete all salvaged events for good
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {$ref: "#/components/responses/ClusterPlan"}
        "202": {$ref: "#/components/responses/ClusterPlan"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/cluster/salvage/restore:
    post:
      tags: [Cluster]
      operationId: restoreSalvage
      summary: Store all salvaged events again
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {$ref: "#/components/responses/ClusterPlan"}
        "202": {$ref: "#/components/responses/ClusterPlan"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/status:
    get:
      tags: [Authentication]
      operationId: getAuthStatus
      summary: Identify the caller
      description: Any valid key can call it.
      responses:
        "200":
          description: The authentication mode and the caller's key.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [mode]
                    properties:
                      mode: {type: string, enum: ["off", observe, enforce]}
                      can_edit: {type: boolean, description: Whether the caller may change dashboards and saved searches.}
                      can_edit_alerts: {type: boolean, description: Whether the caller may change alert rules and silences.}
                      can_change_cluster: {type: boolean, description: "Whether the caller may drain, remove and rebalance nodes."}
                      can_edit_lookups: {type: boolean, description: Whether the caller may change lookup tables.}
                      person: {type: string}
                      key: {oneOf: [{$ref: "#/components/schemas/Key"}, {type: "null"}]}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/explain:
    get:
      tags: [Authentication]
      operationId: explainRights
      summary: List what a key or person may do
      description: Any valid key can ask about itself. Naming another needs unrestricted admin rights.
      parameters:
        - name: name
          in: query
          description: The name or id of a key, a session or a person. The default is the caller.
          schema: {type: string}
        - name: groups
          in: query
          description: Explain the person as if they signed in with these groups, separated by commas.
          schema: {type: string}
      responses:
        "200":
          description: One entry for each scope or role.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [grants]
                    properties:
                      grants:
                        type: array
                        items:
                          type: object
                          required: [name, through, can]
                          properties:
                            name: {type: string}
                            id: {type: string}
                            through: {type: string}
                            team: {type: string}
                            can: {type: array, items: {type: string}}
                            indexes: {type: array, items: {type: string}}
                            sources: {type: array, items: {type: string}}
                            where: {type: string}
                            hide: {type: array, items: {type: string}}
                            problem: {type: string}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/keys:
    get:
      tags: [Authentication]
      operationId: listKeys
      summary: List API keys
      description: Requires a root key.
      parameters:
        - name: all
          in: query
          description: Include revoked keys.
          schema: {type: boolean}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The keys, without their secrets.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [keys]
                    properties:
                      keys: {type: array, items: {$ref: "#/components/schemas/Key"}}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [Authentication]
      operationId: createKey
      summary: Create an API key
      description: Requires a root key.
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/KeyRequest"}}
      responses:
        "201":
          description: The key, with its `token`.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Key"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/keys/{id}:
    parameters:
      - $ref: "#/components/parameters/path_id"
    delete:
      tags: [Authentication]
      operationId: revokeKey
      summary: Revoke an API key
      description: Requires a root key.
      parameters:
        - {name: reassign, in: query, description: "The id of the key that takes over its alert rules, which are otherwise paused.", schema: {type: string}}
      responses:
        "204":
          description: Revoked.
          headers:
            X-LynxDB-Warning:
              description: One for each node that has not confirmed the change, percent-encoded. Other changes to keys, sessions and tokens have it too.
              schema: {type: string}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/keys/{id}/rules:
    parameters:
      - $ref: "#/components/parameters/path_id"
    get:
      tags: [Authentication]
      operationId: listKeyRules
      summary: List the alert rules that revoking a key would pause
      description: Requires a root key.
      responses:
        "200":
          description: The groups of rules and the scheduled searches that the key saved last.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    properties:
                      groups:
                        type: array
                        items:
                          type: object
                          properties:
                            group: {type: string}
                            kind: {type: string, enum: [alerts, savedsearch]}
                            audience: {type: string}
                            team: {type: string}
                            text: {type: string}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/keys/{id}/rotate:
    parameters:
      - $ref: "#/components/parameters/path_id"
    post:
      tags: [Authentication]
      operationId: rotateKey
      summary: Give an API key a new secret
      description: Requires a root key. The key keeps its id, its rights and its expiry.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                overlap:
                  description: How long the old secret still works, up to `30d`. `"0"` ends it at once.
                  type: string
                  default: 24h
              additionalProperties: false
      responses:
        "201":
          description: The key, with its new `token`.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Key"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/keys/{id}/old-secrets:
    parameters:
      - $ref: "#/components/parameters/path_id"
    delete:
      tags: [Authentication]
      operationId: endKeyOverlap
      summary: End the old secrets of a rotated key
      description: Requires a root key. The answer is 409 if the request itself uses one of them.
      responses:
        "204":
          description: Only the newest secret works now.
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/rotate-root:
    post:
      tags: [Authentication]
      operationId: rotateRootKey
      summary: Replace the caller's root key
      description: Requires a root key.
      responses:
        "201":
          description: The new key, with its `token`.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Key"}
                  meta:
                    type: object
                    properties:
                      not_revoked:
                        description: The id of the old key, if revoking it failed.
                        type: string
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/mode:
    put:
      tags: [Authentication]
      operationId: setKeyMode
      summary: Enforce keys, only observe them, or turn them off
      description: >-
        Requires a root key, and applies to every node. The answer is 409 while the settings of a
        node ask for a stricter mode.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [mode]
              properties:
                mode: {type: string, enum: [enforce, observe, "off"]}
      responses:
        "200":
          description: The new mode.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [mode]
                    properties:
                      mode: {type: string, enum: [enforce, observe, "off"]}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/refused:
    get:
      tags: [Authentication]
      operationId: listDeniedRequests
      summary: List denied requests
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/to"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: Denied requests by client and reason, by default from the last 24 hours.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [refused]
                    properties:
                      refused:
                        type: array
                        items:
                          type: object
                          properties:
                            client: {type: string}
                            user_agent: {type: string}
                            key: {type: string}
                            wanted: {type: string}
                            reason: {type: string}
                            mode: {type: string}
                            requests: {type: integer}
                            last_seen: {type: string, format: date-time}
            application/x-ndjson: {schema: {type: string}}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/sign-in:
    get:
      tags: [Authentication]
      operationId: getSignInMethods
      summary: List sign-in methods
      security: []
      responses:
        "200":
          description: The available methods.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [proxy]
                    properties:
                      proxy:
                        description: A trusted proxy has identified the user.
                        type: boolean
                      provider:
                        description: Name of the OpenID Connect provider.
                        type: string
                      page:
                        description: The redirect URL.
                        type: string
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [Authentication]
      operationId: beginSignIn
      summary: Start an OpenID Connect sign-in
      security: []
      responses:
        "200":
          description: Send the browser to `url`, and keep `attempt` to complete the sign-in.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [url, attempt]
                    properties:
                      url: {type: string}
                      attempt: {type: string}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "502": {$ref: "#/components/responses/SignInFailed"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/session:
    post:
      tags: [Authentication]
      operationId: createSession
      summary: Complete a sign-in
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [attempt, answer]
              properties:
                attempt: {type: string}
                answer:
                  description: The query string of the provider's redirect.
                  type: string
              additionalProperties: false
      responses:
        "201":
          description: The session. Use its `token` like an API key.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Key"}
                  meta: {type: object, properties: {sign_out_url: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "502": {$ref: "#/components/responses/SignInFailed"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [Authentication]
      operationId: signOut
      summary: End the caller's session
      description: Any valid key can call it.
      responses:
        "204":
          description: Ended.
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/tokens:
    get:
      tags: [Authentication]
      operationId: listTokens
      summary: List the caller's personal tokens
      description: Requires a session, or a person named by a proxy.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The active tokens, with the rights that they have now.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [tokens]
                    properties:
                      tokens: {type: array, items: {$ref: "#/components/schemas/Key"}}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [Authentication]
      operationId: createToken
      summary: Create a personal token
      description: >-
        Requires a session, or a person named by a proxy. Without `roles` or `scope`, the token has
        all of the caller's rights. Asking for more than those gets 403.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [description]
              properties:
                description: {type: string}
                expires_in: {description: At most `30d`., type: string, default: 7d}
                expires_at: {type: string}
                roles: {type: array, items: {type: string}}
                scope: {type: string, enum: [ingest, query, alerts, admin, full]}
                indexes: {type: array, items: {type: string}}
                sources: {type: array, items: {type: string}}
      responses:
        "201":
          description: The token. Its `name` is that of its owner.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data: {$ref: "#/components/schemas/Key"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "409": {$ref: "#/components/responses/Conflict"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/tokens/{id}:
    parameters:
      - $ref: "#/components/parameters/path_id"
    delete:
      tags: [Authentication]
      operationId: revokeToken
      summary: Revoke one of the caller's personal tokens
      description: Requires a session, or a person named by a proxy.
      responses:
        "204":
          description: Revoked.
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/sessions:
    get:
      tags: [Authentication]
      operationId: listSessions
      summary: List sessions
      description: Requires the `admin` scope on an unrestricted key.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/offset"
      responses:
        "200":
          description: The active personal tokens, whose ids begin with `tok_`, and then the active sessions.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [sessions]
                    properties:
                      sessions: {type: array, items: {$ref: "#/components/schemas/Key"}}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/sessions/{id}:
    parameters:
      - $ref: "#/components/parameters/path_id"
    delete:
      tags: [Authentication]
      operationId: endSession
      summary: End a personal token, or a session and all tokens of its person
      description: Requires the `admin` scope on an unrestricted key.
      responses:
        "204":
          description: Ended.
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/auth/people/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
    delete:
      tags: [Authentication]
      operationId: signOutPerson
      summary: End a person's sessions and tokens, and pause their rules and scheduled searches
      description: Requires the `admin` scope on an unrestricted key.
      responses:
        "200":
          description: What was ended or paused.
          content:
            application/json:
              schema:
                type: object
                required: [data]
                properties:
                  data:
                    type: object
                    required: [changes]
                    properties:
                      changes: {type: array, items: {type: string}}
        "404": {$ref: "#/components/responses/NotFound"}
        default: {$ref: "#/components/responses/Error"}

  /loki/api/v1/push:
    post:
      tags: [Shipper protocols]
      summary: Loki push
      description: A refusal of the whole request has its error code in the header `X-LynxDB-Error`. A 400 that reports rejected entries does not.
      requestBody:
        content:
          application/json: {}
          application/x-protobuf: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/query_range:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
      - $ref: "#/components/parameters/lokiStep"
      - $ref: "#/components/parameters/lokiInterval"
      - $ref: "#/components/parameters/lokiLimit"
      - $ref: "#/components/parameters/lokiDirection"
    get:
      tags: [Loki queries]
      summary: Run a LogQL log or metric query over a range
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: Run a LogQL log or metric query over a range
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/query:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiTime"
    get:
      tags: [Loki queries]
      summary: Evaluate a LogQL metric query at one time
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: Evaluate a LogQL metric query at one time
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/format_query:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
    get:
      tags: [Loki queries]
      summary: Print a LogQL query in canonical form
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: Print a LogQL query in canonical form
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/labels:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
    get:
      tags: [Loki queries]
      summary: List stream labels
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: List stream labels
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/label:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
    get:
      tags: [Loki queries]
      summary: List stream labels (older path)
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: List stream labels (older path)
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/label/{name}/values:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
    get:
      tags: [Loki queries]
      summary: List the values of a stream label
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: List the values of a stream label
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/series:
    parameters:
      - $ref: "#/components/parameters/lokiMatch"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
    get:
      tags: [Loki queries]
      summary: List streams
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: List streams
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/index/stats:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
    get:
      tags: [Loki queries]
      summary: Count streams, lines and bytes
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: Count streams, lines and bytes
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/index/volume:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
      - $ref: "#/components/parameters/lokiLimit"
      - $ref: "#/components/parameters/lokiTargetLabels"
      - $ref: "#/components/parameters/lokiAggregateBy"
    get:
      tags: [Loki queries]
      summary: Bytes of lines by label
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: Bytes of lines by label
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/index/volume_range:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
      - $ref: "#/components/parameters/lokiStep"
      - $ref: "#/components/parameters/lokiLimit"
      - $ref: "#/components/parameters/lokiTargetLabels"
      - $ref: "#/components/parameters/lokiAggregateBy"
    get:
      tags: [Loki queries]
      summary: Bytes of lines by label over time
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: Bytes of lines by label over time
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/detected_labels:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
    get:
      tags: [Loki queries]
      summary: List stream labels with their cardinality
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: List stream labels with their cardinality
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/detected_fields:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
      - $ref: "#/components/parameters/lokiLimit"
      - $ref: "#/components/parameters/lokiLineLimit"
    get:
      tags: [Loki queries]
      summary: List the fields of the newest lines
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: List the fields of the newest lines
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/detected_field/{name}/values:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string}}
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
      - $ref: "#/components/parameters/lokiLimit"
      - $ref: "#/components/parameters/lokiLineLimit"
    get:
      tags: [Loki queries]
      summary: List a field's values in the newest lines
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: List a field's values in the newest lines
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/patterns:
    parameters:
      - $ref: "#/components/parameters/lokiQuery"
      - $ref: "#/components/parameters/lokiStart"
      - $ref: "#/components/parameters/lokiEnd"
      - $ref: "#/components/parameters/lokiSince"
      - $ref: "#/components/parameters/lokiStep"
    get:
      tags: [Loki queries]
      summary: Count line patterns over time
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: Count line patterns over time
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/status/buildinfo:
    get:
      tags: [Loki queries]
      summary: The version of Loki whose API this is
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: The version of Loki whose API this is
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /loki/api/v1/drilldown-limits:
    get:
      tags: [Loki queries]
      summary: Limits for Logs Drilldown
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Loki queries]
      summary: Limits for Logs Drilldown
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /rules:
    servers: [{url: /loki/api/v1}, {url: /api/prom}]
    get:
      tags: [Alerts]
      summary: List the groups of LogQL rules by namespace, as YAML
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /rules/{namespace}:
    servers: [{url: /loki/api/v1}, {url: /api/prom}]
    parameters:
      - {name: namespace, in: path, required: true, schema: {type: string}}
    get:
      tags: [Alerts]
      summary: List a namespace's groups of LogQL rules, as YAML
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Alerts]
      summary: Create or replace a group of LogQL rules
      requestBody:
        content:
          application/yaml: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    delete:
      tags: [Alerts]
      summary: Delete a namespace's groups of LogQL rules
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /rules/{namespace}/{group}:
    servers: [{url: /loki/api/v1}, {url: /api/prom}]
    parameters:
      - {name: namespace, in: path, required: true, schema: {type: string}}
      - {name: group, in: path, required: true, schema: {type: string}}
    get:
      tags: [Alerts]
      summary: Get a group of LogQL rules, as YAML
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    delete:
      tags: [Alerts]
      summary: Delete a group of LogQL rules
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /prometheus/api/v1/rules:
    get:
      tags: [Alerts]
      summary: LogQL rules and their states, in Prometheus' format
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /prometheus/api/v1/alerts:
    get:
      tags: [Alerts]
      summary: The alerts of LogQL rules, in Prometheus' format
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /ready:
    get:
      tags: [Shipper protocols]
      summary: Loki readiness check
      security: []
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /upload:
    post:
      tags: [Shipper protocols]
      summary: Upload from systemd-journal-upload
      requestBody:
        content:
          application/vnd.fdo.journal: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /api/v1/validate:
    get:
      tags: [Shipper protocols]
      summary: Datadog API key check
      responses: {default: {$ref: "#/components/responses/Protocol"}}
  /v1/logs: {$ref: "#/components/pathItems/OtlpLogs"}
  /otlp/v1/logs: {$ref: "#/components/pathItems/OtlpLogs"}
  /api/v1/otlp/v1/logs: {$ref: "#/components/pathItems/OtlpLogs"}
  /api/v1/ingest/firehose:
    post:
      tags: [Shipper protocols]
      summary: Amazon Data Firehose HTTP endpoint delivery
      description: >-
        Takes the API key from `X-Amz-Firehose-Access-Key`, the batch id from `X-Amz-Firehose-Request-Id`, and fields from
        `X-Amz-Firehose-Common-Attributes`. Every reply has `requestId` and `timestamp`, and errors add `errorMessage`.
        A request that is too large gets 400, because Firehose discards a batch after a 413.
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}
  /api/v2/logs: {$ref: "#/components/pathItems/DatadogLogs"}
  /v1/input: {$ref: "#/components/pathItems/DatadogLogs"}
  /services/collector: {$ref: "#/components/pathItems/HecEvents"}
  /services/collector/event: {$ref: "#/components/pathItems/HecEvents"}
  /services/collector/event/1.0: {$ref: "#/components/pathItems/HecEvents"}
  /api/v1/ingest/hec: {$ref: "#/components/pathItems/HecEvents"}
  /api/v1/ingest/hec/event: {$ref: "#/components/pathItems/HecEvents"}
  /api/v1/ingest/hec/event/1.0: {$ref: "#/components/pathItems/HecEvents"}
  /api/v1/hec: {$ref: "#/components/pathItems/HecEvents"}
  /api/v1/hec/event: {$ref: "#/components/pathItems/HecEvents"}
  /api/v1/hec/event/1.0: {$ref: "#/components/pathItems/HecEvents"}
  /api/v1/compat/hec: {$ref: "#/components/pathItems/HecEvents"}
  /api/v1/compat/hec/event: {$ref: "#/components/pathItems/HecEvents"}
  /api/v1/compat/hec/event/1.0: {$ref: "#/components/pathItems/HecEvents"}
  /services/collector/raw: {$ref: "#/components/pathItems/HecRaw"}
  /services/collector/raw/1.0: {$ref: "#/components/pathItems/HecRaw"}
  /api/v1/ingest/hec/raw: {$ref: "#/components/pathItems/HecRaw"}
  /api/v1/ingest/hec/raw/1.0: {$ref: "#/components/pathItems/HecRaw"}
  /api/v1/hec/raw: {$ref: "#/components/pathItems/HecRaw"}
  /api/v1/hec/raw/1.0: {$ref: "#/components/pathItems/HecRaw"}
  /api/v1/compat/hec/raw: {$ref: "#/components/pathItems/HecRaw"}
  /api/v1/compat/hec/raw/1.0: {$ref: "#/components/pathItems/HecRaw"}
  /services/collector/ack: {$ref: "#/components/pathItems/HecAck"}
  /api/v1/ingest/hec/ack: {$ref: "#/components/pathItems/HecAck"}
  /api/v1/hec/ack: {$ref: "#/components/pathItems/HecAck"}
  /api/v1/compat/hec/ack: {$ref: "#/components/pathItems/HecAck"}
  /services/collector/health: {$ref: "#/components/pathItems/HecHealth"}
  /services/collector/health/1.0: {$ref: "#/components/pathItems/HecHealth"}
  /api/v1/ingest/hec/health: {$ref: "#/components/pathItems/HecHealth"}
  /api/v1/ingest/hec/health/1.0: {$ref: "#/components/pathItems/HecHealth"}
  /api/v1/hec/health: {$ref: "#/components/pathItems/HecHealth"}
  /api/v1/hec/health/1.0: {$ref: "#/components/pathItems/HecHealth"}
  /api/v1/compat/hec/health: {$ref: "#/components/pathItems/HecHealth"}
  /api/v1/compat/hec/health/1.0: {$ref: "#/components/pathItems/HecHealth"}

  /api/v1/ingest/bulk:
    post:
      tags: [Elasticsearch]
      summary: Index documents in bulk
      requestBody:
        content:
          application/x-ndjson: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get version information
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    head:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_bulk:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    post:
      tags: [Elasticsearch]
      summary: Index documents in bulk
      requestBody:
        content:
          application/x-ndjson: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Index documents in bulk
      requestBody:
        content:
          application/x-ndjson: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_bulk:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    post:
      tags: [Elasticsearch]
      summary: Index documents in bulk
      requestBody:
        content:
          application/x-ndjson: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Index documents in bulk
      requestBody:
        content:
          application/x-ndjson: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_doc/{id}:
    parameters:
      - $ref: "#/components/parameters/path_index"
      - $ref: "#/components/parameters/path_id"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    post:
      tags: [Elasticsearch]
      summary: Index one document
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Index one document
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_create/{id}:
    parameters:
      - $ref: "#/components/parameters/path_index"
      - $ref: "#/components/parameters/path_id"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    post:
      tags: [Elasticsearch]
      summary: Index one document
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Index one document
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_doc:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    post:
      tags: [Elasticsearch]
      summary: Index one document
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_create:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    post:
      tags: [Elasticsearch]
      summary: Index one document
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_search:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Search
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Search
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_msearch:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Run several searches
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Run several searches
      requestBody:
        content:
          application/x-ndjson: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_count:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Count documents
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Count documents
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_field_caps:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get field capabilities
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Get field capabilities
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_mapping:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get field mappings
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_search:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Search
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Search
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_msearch:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Run several searches
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Run several searches
      requestBody:
        content:
          application/x-ndjson: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_count:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Count documents
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Count documents
      requestBody:
        content:
          application/json: {}
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_field_caps:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get field capabilities
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Get field capabilities
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_mapping:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get field mappings
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_query:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    post:
      tags: [Elasticsearch]
      summary: ES|QL is not supported and returns 400
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_resolve/index/{index}:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Resolve index names
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_cat/indices:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: List indexes
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_cat/indices/{index}:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: List indexes
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_cluster/health:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get cluster health
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_cluster/health/{index}:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get cluster health
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_nodes:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get node information
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_nodes/{kind}:
    parameters:
      - $ref: "#/components/parameters/path_kind"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get node information
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_nodes/{node}/{kind}:
    parameters:
      - $ref: "#/components/parameters/path_node"
      - $ref: "#/components/parameters/path_kind"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Get node information
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_license:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_xpack:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_xpack/license:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_cluster/settings:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_cat/health:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_cat/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_security/_authenticate:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_security/{kind}/{name}:
    parameters:
      - $ref: "#/components/parameters/path_kind"
      - $ref: "#/components/parameters/path_name"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_template/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_index_template/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_component_template/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_ilm/policy/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_ingest/pipeline/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Whether an ingest pipeline was accepted
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Accept an ingest pipeline, unless it removes or redacts; it is never run
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_alias/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_data_stream/{name}:
    parameters:
      - $ref: "#/components/parameters/path_name"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    put:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /_refresh:
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

  /{index}/_refresh:
    parameters:
      - $ref: "#/components/parameters/path_index"
    servers: [{url: /}, {url: /api/v1/es}, {url: /api/v1/ingest}]
    get:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}
    post:
      tags: [Elasticsearch]
      summary: Compatibility stub
      responses: {default: {$ref: "#/components/responses/Protocol"}}

components:
  securitySchemes:
    bearer: {type: http, scheme: bearer}
    basic:
      type: http
      scheme: basic
      description: Any user name, with the key as the password.
    tokenHeader: {type: apiKey, in: header, name: X-LynxDB-Token}

  parameters:
    lokiQuery:
      name: query
      in: query
      description: LogQL.
      schema: {type: string}
    lokiStart:
      name: start
      in: query
      description: RFC 3339, or seconds or nanoseconds since 1970.
      schema: {type: string}
    lokiEnd:
      name: end
      in: query
      description: Like `start`. By default now.
      schema: {type: string}
    lokiSince:
      name: since
      in: query
      description: A duration that replaces `start`. By default `1h`.
      schema: {type: string}
    lokiStep:
      name: step
      in: query
      description: A duration or seconds. By default 1/250 of the range.
      schema: {type: string}
    lokiInterval:
      name: interval
      in: query
      description: The least time between two returned lines.
      schema: {type: string}
    lokiLimit:
      name: limit
      in: query
      description: The most lines, volumes, fields or values to return.
      schema: {type: integer}
    lokiDirection:
      name: direction
      in: query
      description: "`backward` (the default) or `forward`."
      schema: {type: string}
    lokiTime:
      name: time
      in: query
      description: Like `start`. By default now.
      schema: {type: string}
    lokiMatch:
      name: "match[]"
      in: query
      description: A stream selector; may be repeated.
      schema: {type: string}
    lokiTargetLabels:
      name: targetLabels
      in: query
      description: Comma-separated labels to group by. By default those of the selector.
      schema: {type: string}
    lokiAggregateBy:
      name: aggregateBy
      in: query
      description: "`series` (the default) or `labels`."
      schema: {type: string}
    lokiLineLimit:
      name: line_limit
      in: query
      description: How many of the newest lines to read. By default 100.
      schema: {type: integer}
    q:
      name: q
      in: query
      description: The SPL2 query.
      schema: {type: string}
    query:
      name: query
      in: query
      description: Alias of `q`.
      schema: {type: string}
    from:
      name: from
      in: query
      description: Start of the time range, such as `-1h` or an RFC 3339 timestamp.
      schema: {type: string}
    earliest:
      name: earliest
      in: query
      description: Alias of `from`.
      schema: {type: string}
    to:
      name: to
      in: query
      description: End of the time range, such as `now`.
      schema: {type: string}
    latest:
      name: latest
      in: query
      description: Alias of `to`.
      schema: {type: string}
    dialect:
      name: dialect
      in: query
      description: "`splunk` gives the query the meaning that it has in Splunk, and `logql` reads it as LogQL."
      schema: {type: string, enum: [lynxdb, splunk, logql], default: lynxdb}
    tz:
      name: tz
      in: query
      description: Time zone, such as `Europe/Berlin`. The default is UTC.
      schema: {type: string}
    limit:
      name: limit
      in: query
      description: Maximum number of rows or items.
      schema: {type: integer}
    offset:
      name: offset
      in: query
      description: Number of rows or items to skip.
      schema: {type: integer}
    wait:
      name: wait
      in: query
      description: Seconds to wait before returning 408. 0 starts a job.
      schema: {type: number}
    format:
      name: format
      in: query
      description: Result format. Formats other than `json` return only the rows.
      schema: {type: string, enum: [json, ndjson, csv, tsv, raw]}
    escape_formulas:
      name: escape_formulas
      in: query
      description: Put an apostrophe before CSV or TSV text that a spreadsheet would run as a formula.
      schema: {type: boolean, default: false}
    profile:
      name: profile
      in: query
      description: Reserved. Using it returns 400.
      schema: {type: string}
    cache:
      name: cache
      in: query
      description: Use the result cache.
      schema: {type: boolean, default: true}
    force_dashboard:
      name: force
      in: query
      description: Change the dashboard even if it came from `lynxdb apply`.
      schema: {type: boolean}
    partial_results:
      name: partial_results
      in: query
      description: Skip unavailable partitions instead of failing.
      schema: {type: boolean}
    max_value_bytes:
      name: max_value_bytes
      in: query
      description: Truncate longer values and list their fields in `_cut`.
      schema: {type: integer}
    index:
      name: index
      in: query
      description: Read only this index.
      schema: {type: string}
    source:
      name: source
      in: query
      description: Read only this source.
      schema: {type: string}
    dry_run:
      name: dry_run
      in: query
      description: Return the plan without changing anything.
      schema: {type: boolean}
    all_audiences:
      name: all
      in: query
      description: Include shared definitions, and for unrestricted keys those of all audiences.
      schema: {type: boolean}
    audience:
      name: audience
      in: query
      description: The `audience` of a listed definition.
      schema: {type: string}
    team:
      name: team
      in: query
      description: The team that owns it. By default, the first of the caller's that has the name.
      schema: {type: string}
    prune:
      name: prune
      in: query
      description: Delete applied definitions that are not in these files.
      schema: {type: boolean}
    plan:
      name: plan
      in: query
      description: Proceed only if this `plan` of a dry run is still current.
      schema: {type: string}
    If-Match:
      name: If-Match
      in: header
      description: Proceed only if the definition or table has this quoted revision.
      schema: {type: string}
    X-Keep-Range:
      name: X-Keep-Range
      in: header
      description: In Splunk's dialect, `earliest=` and `latest=` narrow the time range instead of replacing it.
      schema: {type: boolean}
    X-Local-Times:
      name: X-Local-Times
      in: header
      description: Write timestamps in the zone of `tz`, with their offset.
      schema: {type: boolean}
    X-Lines-Only:
      name: X-Lines-Only
      in: header
      description: A row that has `_raw` may come without its other fields.
      schema: {type: boolean}
    X-Allow-Writes:
      name: X-Allow-Writes
      in: header
      description: Whether `outputlookup` and `collect` may run. Browsers must send it, and so must other clients if the query uses a stored text without an author.
      schema: {type: boolean}
    If-None-Match:
      name: If-None-Match
      in: header
      description: With `*`, proceed only if the definition or table does not exist.
      schema: {type: string}
    ingest_index:
      name: index
      in: query
      description: Target index. The default is `main`.
      schema: {type: string}
    X-Index:
      name: X-Index
      in: header
      description: Target index. The default is `main`.
      schema: {type: string}
    ingest_source:
      name: source
      in: query
      description: Source of all events.
      schema: {type: string}
    X-Source:
      name: X-Source
      in: header
      description: Source of all events.
      schema: {type: string}
    ingest_sourcetype:
      name: sourcetype
      in: query
      description: Source type of all events.
      schema: {type: string}
    X-Source-Type:
      name: X-Source-Type
      in: header
      description: Source type of all events.
      schema: {type: string}
    ingest_host:
      name: host
      in: query
      description: Host of all events.
      schema: {type: string}
    X-Host:
      name: X-Host
      in: header
      description: Host of all events.
      schema: {type: string}
    ingest_format:
      name: format
      in: query
      description: Input format. Overrides `Content-Type`.
      schema: {type: string, enum: [auto, json, syslog, clf, raw, exact, files]}
    ingest_time:
      name: time
      in: query
      description: The same as the `X-Time` header.
      schema: {type: string}
    ingest_time_field:
      name: time_field
      in: query
      description: The same as the `X-Time-Field` header.
      schema: {type: string}
    ingest_multiline:
      name: multiline
      in: query
      description: The same as the `X-Multiline` header.
      schema: {type: boolean}
    X-Format:
      name: X-Format
      in: header
      description: Input format. Overrides `Content-Type`.
      schema: {type: string, enum: [auto, json, syslog, clf, raw, exact, files]}
    X-Time:
      name: X-Time
      in: header
      description: When the lines were written. Supplies a missing timestamp, date or year.
      schema: {type: string}
    X-Time-Field:
      name: X-Time-Field
      in: header
      description: Preferred timestamp fields, comma-separated.
      schema: {type: string}
    X-Multiline:
      name: X-Multiline
      in: header
      description: "`false` turns off multiline events."
      schema: {type: boolean}
    X-LynxDB-Part:
      name: X-LynxDB-Part
      in: header
      description: Marks the body as part of a larger input, so its first line is not a table header.
      schema: {type: string}
    X-LynxDB-Return-Oversized:
      name: X-LynxDB-Return-Oversized
      in: header
      description: Any value adds `oversized` to the response, or to the `details` of its error. Ignored for `format=exact`.
      schema: {type: string}
    X-LynxDB-Clock-Jump:
      name: X-LynxDB-Clock-Jump
      in: header
      description: The local time to which the log's clock was set back before this body. Times in the same repeated hour get the later offset.
      schema: {type: string}
    X-LynxDB-Batch-Id:
      name: X-LynxDB-Batch-Id
      in: header
      description: A unique id for the batch, which makes retries safe.
      schema: {type: string}
    Idempotency-Key:
      name: Idempotency-Key
      in: header
      description: Alias of `X-LynxDB-Batch-Id`.
      schema: {type: string}
    path_id:
      name: id
      in: path
      required: true
      schema: {type: string}
    path_name:
      name: name
      in: path
      required: true
      schema: {type: string}
    path_index_pattern:
      name: name
      in: path
      required: true
      description: An index, or a pattern that ends with `*`.
      schema: {type: string}
    skip_grace:
      name: now
      in: query
      description: Skip the grace period.
      schema: {type: boolean}
    path_node:
      name: node
      in: path
      required: true
      schema: {type: string}
    path_partition:
      name: partition
      in: path
      required: true
      description: A partition number, or `all` for every partition without a leader.
      schema: {type: string, pattern: "^([0-9]+|all)$"}
    path_index:
      name: index
      in: path
      required: true
      schema: {type: string}
    path_kind:
      name: kind
      in: path
      required: true
      schema: {type: string}

  responses:
    Ingested:
      description: The accepted events are durable and searchable. 207 means that some were rejected, such as
        events older than the retention period. Fluent Bit gets 200 instead, because it would resend the batch.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data: {$ref: "#/components/schemas/IngestResult"}
              meta:
                type: object
                properties:
                  hints: {type: array, items: {type: string}}
    Dashboard:
      description: The dashboard.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data:
                type: object
                properties:
                  name: {type: string}
                  revision: {type: integer}
                  from_apply: {type: boolean}
                  builtin: {type: boolean}
                  text: {type: string, description: The YAML.}
                  spec: {type: object, description: The same document with its defaults filled in.}
                  filter_queries: {type: object, additionalProperties: {type: string}}
                  warnings: {type: array, items: {type: string}}
        application/yaml: {schema: {type: string}}
    QueryResult:
      description: The result.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data: {$ref: "#/components/schemas/QueryResult"}
              meta: {$ref: "#/components/schemas/QueryMeta"}
        application/x-ndjson: {schema: {type: string}}
        text/csv: {schema: {type: string}}
        text/tab-separated-values: {schema: {type: string}}
        text/plain: {schema: {type: string}}
      headers:
        X-Query-ID:
          description: The id of the query.
          schema: {type: string}
        X-Has-More:
          description: "`has_more`, for formats other than JSON."
          schema: {type: boolean}
        X-Hint:
          description: One of `meta.hints`, for formats other than JSON. It is repeated for each, estimates first.
          schema: {type: string}
        X-Partial-Results:
          description: "`meta.partial`, for formats other than JSON."
          schema: {type: boolean}
    Activity:
      description: The current state of the query or job.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data: {$ref: "#/components/schemas/Activity"}
    Activities:
      description: The queries that the caller may see, from all nodes.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data:
                type: object
                required: [queries]
                properties:
                  queries: {type: array, items: {$ref: "#/components/schemas/Activity"}}
              meta: {$ref: "#/components/schemas/ActivityMeta"}
        application/x-ndjson: {schema: {type: string}}
    Definition:
      description: The definition. The ETag header has its revision.
      content:
        application/json:
          schema:
            type: object
            properties:
              data: {$ref: "#/components/schemas/Definition"}
        application/yaml: {schema: {type: object}}
    Definitions:
      description: The definitions that the key may read.
      content:
        application/json:
          schema:
            type: object
            properties:
              data:
                type: object
                properties:
                  definitions: {type: array, items: {$ref: "#/components/schemas/Definition"}}
    LookupChange:
      description: The table before and after the change, or null where there is none.
      content:
        application/json:
          schema:
            type: object
            properties:
              data:
                type: object
                properties:
                  dry_run: {type: boolean}
                  before: {oneOf: [{$ref: "#/components/schemas/LookupTable"}, {type: "null"}]}
                  after: {oneOf: [{$ref: "#/components/schemas/LookupTable"}, {type: "null"}]}
    DefinitionPlan:
      description: What changed, or would change.
      content:
        application/json:
          schema:
            type: object
            properties:
              data:
                type: object
                properties:
                  dry_run: {type: boolean}
                  destructive: {type: boolean}
                  team: {type: string}
                  plan: {type: string}
                  notes: {type: array, items: {type: string}}
                  warnings: {type: array, items: {type: string}}
                  changes: {type: array, items: {$ref: "#/components/schemas/DefinitionChange"}}
    SavedSearch:
      description: The saved search.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data: {$ref: "#/components/schemas/SavedSearch"}
    EventDelete:
      description: The delete, or its preview.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data: {$ref: "#/components/schemas/EventDelete"}
              meta:
                type: object
                properties:
                  silent_nodes: {$ref: "#/components/schemas/SilentNodes"}
                  other_indexes: {$ref: "#/components/schemas/OtherIndexMatches"}
    Views:
      description: The views, by name.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data: {type: object, properties: {views: {type: array, items: {$ref: "#/components/schemas/View"}}}}
    View:
      description: The view. A change adds the members of a definition plan, and a dry run has only those.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data: {$ref: "#/components/schemas/View"}
    ViewBackfill:
      description: The progress.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data: {$ref: "#/components/schemas/ViewBackfill"}
    IndexChange:
      description: What the change deletes or restores.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data:
                type: object
                required: [dry_run, destructive, effective_at, deletions, restored, warnings]
                properties:
                  dry_run: {type: boolean}
                  destructive: {type: boolean}
                  irreversible: {type: boolean, description: 'Present if it makes events immutable, or keeps them so for longer.'}
                  effective_at: {type: string, format: date-time}
                  deletions: {type: array, items: {$ref: "#/components/schemas/Deletion"}}
                  restored: {type: array, items: {$ref: "#/components/schemas/Deletion"}}
                  warnings: {type: array, items: {type: string}}
    ClusterPlan:
      description: The planned moves. The status is 200 for a dry run and 202 otherwise.
      content:
        application/json:
          schema:
            type: object
            required: [data]
            properties:
              data: {$ref: "#/components/schemas/ClusterPlan"}
    Health:
      description: The health of this node. The status is 503 if it cannot serve requests.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Health"}}
    Protocol:
      description: The result or error, in the format of the third-party protocol.
    BadRequest:
      description: "`INVALID_JSON`, `INVALID_QUERY`, `VALIDATION_ERROR`, `PARSE_ERROR`, `QUERY_TOO_LARGE` or
        `QUERY_MEMORY_EXCEEDED`."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
    NotFound:
      description: "`NOT_FOUND`. The resource does not exist, or the feature is not enabled."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
    Timeout:
      description: "`QUERY_TIMEOUT`."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
    Conflict:
      description: "`CONFLICT`, `CANCELLED` or `LAST_ROOT_KEY`."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
    Expired:
      description: "`JOB_EXPIRED`."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
    TooLarge:
      description: "`PAYLOAD_TOO_LARGE` or `EVENT_TOO_LARGE`."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
    UnsupportedMediaType:
      description: "`UNSUPPORTED_MEDIA_TYPE`."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
    Unprocessable:
      description: "`BATCH_ID_CONFLICT`, `UNSUPPORTED_COMMAND`, an invalid saved query, or too many indexes."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
    TooManyRequests:
      description: "`BACKPRESSURE`, `RATE_LIMITED`, `QUOTA_EXCEEDED`, `TOO_MANY_QUERIES` or `TOO_MANY_SESSIONS`."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
      headers:
        Retry-After:
          description: Seconds to wait before retrying. Sent with 429 and 503.
          schema: {type: integer}
    SignInFailed:
      description: "`SIGN_IN_FAILED`."
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
    Error:
      description: Any other error, including 400 `VALIDATION_ERROR` for an unknown parameter, 401 `AUTH_REQUIRED`
        or `INVALID_TOKEN`, 403 `FORBIDDEN`, 500 `INTERNAL_ERROR`, and 503 `STARTING`, `SHUTTING_DOWN`,
        `UNAVAILABLE` or `QUERY_POOL_EXHAUSTED`.
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}
      headers:
        Retry-After:
          description: Seconds to wait before retrying. Sent with 429 and 503.
          schema: {type: integer}

  schemas:
    ErrorResponse:
      type: object
      required: [error]
      properties:
        error: {$ref: "#/components/schemas/Error"}

    Error:
      type: object
      required: [code, message]
      properties:
        code:
          description: Stable identifier, such as `INVALID_QUERY`.
          type: string
        message: {type: string}
        suggestion: {type: string}
        position:
          description: Offset of the error in the query.
          type: integer
        length: {type: integer}
        details: {type: object}

    IngestResult:
      type: object
      required: [accepted, failed]
      properties:
        accepted: {type: integer}
        failed: {type: integer}
        errors:
          description: The first 100 rejected events.
          type: array
          items:
            type: object
            required: [index, code, message]
            properties:
              index: {type: integer}
              code: {type: string}
              message: {type: string}
        oversized:
          description: With `X-LynxDB-Return-Oversized`, the text of every event that exceeds
            `ingest.max_line_bytes` or `ingest.max_fields_per_event`. Missing if there is none.
          type: array
          items: {type: string}

    LookupTable:
      type: object
      properties:
        name: {type: string}
        team: {type: string}
        author: {type: string}
        rows: {type: integer}
        size_bytes: {type: integer}
        columns: {type: array, items: {type: string}, description: "The first ones, if there are many."}
        column_count: {type: integer}
        revision: {type: integer, description: "For `If-Match`. Missing in the `after` of a dry run."}
        shared: {type: boolean}
        updated_at: {type: string, format: date-time}
        updated_by: {type: string}
        audience: {type: string}
    QueryRequest:
      type: object
      properties:
        q:
          description: The SPL2 query.
          type: string
        query:
          description: Alias of `q`.
          type: string
        from:
          description: Start of the time range, such as `-1h` or an RFC 3339 timestamp.
          type: [string, number]
        earliest:
          description: Alias of `from`.
          type: [string, number]
        to:
          description: End of the time range, such as `now`.
          type: [string, number]
        latest:
          description: Alias of `to`.
          type: [string, number]
        tz:
          description: Time zone, such as `Europe/Berlin`. The default is UTC.
          type: string
        dialect: {type: string, enum: [lynxdb, splunk, logql]}
        variables: {$ref: "#/components/schemas/Variables"}
        cache: {type: boolean, default: true, description: Use the result cache.}
        partial_results:
          description: Skip unavailable partitions instead of failing.
          type: boolean
        max_value_bytes:
          description: Truncate longer values and list their fields in `_cut`.
          type: integer
        limit:
          description: Maximum number of rows or items.
          type: integer
        offset:
          description: Number of rows or items to skip.
          type: integer
        wait:
          description: Seconds to wait before returning 408. 0 starts a job.
          type: number
        format:
          description: Result format. Formats other than `json` return only the rows.
          type: string
          enum: [json, ndjson, csv, tsv, raw]
        escape_formulas:
          description: Put an apostrophe before CSV or TSV text that a spreadsheet would run as a formula.
          type: boolean
      additionalProperties: false
      oneOf: [{required: [q]}, {required: [query]}]

    Variables:
      description: Values for `$name` in the query.
      type: object
      maxProperties: 100
      additionalProperties: {type: [string, number, boolean]}

    Filters:
      description: For each field, a value or a list of values that events must match. Null matches a missing field.
      type: object
      maxProperties: 10
      additionalProperties:
        type: [string, number, boolean, "null", array]
        items: {type: [string, number, boolean, "null"]}

    BatchRequest:
      type: object
      required: [queries]
      properties:
        queries:
          type: array
          minItems: 1
          maxItems: 100
          items:
            type: object
            required: [q]
            properties:
              id: {type: string}
              q: {type: string}
              limit: {type: integer}
              max_value_bytes: {type: integer}
              filters: {$ref: "#/components/schemas/Filters"}
            additionalProperties: false
        from: {type: [string, number]}
        to: {type: [string, number]}
        tz: {type: string}
        dialect: {type: string, enum: [lynxdb, splunk, logql]}
        filters: {$ref: "#/components/schemas/Filters"}
        variables: {$ref: "#/components/schemas/Variables"}
        cache: {type: boolean, default: true}
        partial_results: {type: boolean}
      additionalProperties: false

    DashboardSummary:
      type: object
      properties:
        name: {type: string}
        team: {type: string}
        author: {type: string}
        shared: {type: boolean}
        title: {type: string}
        description: {type: string}
        panels: {type: integer}
        revision: {type: integer}
        from_apply: {type: boolean}
        builtin: {type: boolean}

    StreamRequest:
      type: object
      properties:
        exact:
          description: Stream an exact export, which ingest accepts with `format=exact`.
          type: boolean
        q:
          description: The SPL2 query.
          type: string
        query:
          description: Alias of `q`.
          type: string
        from:
          description: Start of the time range, such as `-1h` or an RFC 3339 timestamp.
          type: [string, number]
        earliest:
          description: Alias of `from`.
          type: [string, number]
        to:
          description: End of the time range, such as `now`.
          type: [string, number]
        latest:
          description: Alias of `to`.
          type: [string, number]
        tz:
          description: Time zone, such as `Europe/Berlin`. The default is UTC.
          type: string
        dialect: {type: string, enum: [lynxdb, splunk, logql]}
        variables: {$ref: "#/components/schemas/Variables"}
        cache: {type: boolean, default: true, description: Use the result cache.}
        partial_results:
          description: Skip unavailable partitions instead of failing.
          type: boolean
        max_value_bytes:
          description: Truncate longer values and list their fields in `_cut`.
          type: integer
      additionalProperties: false
      oneOf: [{required: [q]}, {required: [query]}]

    RunRequest:
      type: object
      properties:
        from:
          description: Start of the time range, such as `-1h` or an RFC 3339 timestamp.
          type: [string, number]
        earliest:
          description: Alias of `from`.
          type: [string, number]
        to:
          description: End of the time range, such as `now`.
          type: [string, number]
        latest:
          description: Alias of `to`.
          type: [string, number]
        tz:
          description: Time zone, such as `Europe/Berlin`. The default is UTC.
          type: string
        dialect: {type: string, enum: [lynxdb, splunk, logql]}
        variables: {$ref: "#/components/schemas/Variables"}
        cache: {type: boolean, default: true, description: Use the result cache.}
        partial_results:
          description: Skip unavailable partitions instead of failing.
          type: boolean
        max_value_bytes:
          description: Truncate longer values and list their fields in `_cut`.
          type: integer
        limit:
          description: Maximum number of rows or items.
          type: integer
        offset:
          description: Number of rows or items to skip.
          type: integer
        wait:
          description: Seconds to wait before returning 408. 0 starts a job.
          type: number
        format:
          description: Result format. Formats other than `json` return only the rows.
          type: string
          enum: [json, ndjson, csv, tsv, raw]
        escape_formulas:
          description: Put an apostrophe before CSV or TSV text that a spreadsheet would run as a formula.
          type: boolean
      additionalProperties: false

    Event:
      description: An event's fields, including `_time`, `_raw`, `_id` and `_index` unless the query removes them.
      type: object
      additionalProperties: true

    QueryResult:
      oneOf:
        - $ref: "#/components/schemas/EventsResult"
        - $ref: "#/components/schemas/TableResult"

    EventsResult:
      type: object
      required: [type, events, total, has_more]
      properties:
        type: {type: string, enum: [events]}
        events: {type: array, items: {$ref: "#/components/schemas/Event"}}
        total:
          description: Null if the query stopped before seeing all rows.
          type: [integer, "null"]
        has_more: {type: boolean}

    TableResult:
      type: object
      required: [type, columns, rows, total_rows, has_more]
      properties:
        type: {type: string, enum: [aggregate, timechart, view_created]}
        columns: {type: array, items: {type: string}}
        rows: {type: array, items: {type: array, items: {}}}
        total_rows: {type: [integer, "null"]}
        has_more: {type: boolean}
        interval:
          description: Bucket span of a timechart.
          type: string

    QueryMeta:
      type: object
      properties:
        took_ms: {type: number}
        scanned: {type: integer}
        query_id: {type: string}
        hints: {type: array, items: {type: string}}
        stats: {$ref: "#/components/schemas/QueryStats"}
        partial:
          description: Some partitions or damaged segments were skipped; `missing` lists them.
          type: boolean
        missing:
          type: array
          items:
            type: object
            properties:
              reason: {type: string}
              partitions: {type: array, items: {type: integer}}

    QueryStats:
      type: object
      properties:
        segments_total: {type: integer}
        segments_scanned: {type: integer}
        segments_cached: {type: integer}
        segments_summarized: {type: integer}
        row_groups_skipped_by_keys: {type: integer}
        rows_read: {type: integer}
        bytes_read: {type: integer}
        spilled_bytes: {type: integer}
        segments_skipped:
          type: object
          properties:
            time: {type: integer}
            index: {type: integer}
            bloom: {type: integer}
            stats: {type: integer}
        object_store:
          type: object
          properties:
            requests: {type: integer}
            bytes: {type: integer}
            cache_hits: {type: integer}
            wait_ms: {type: integer}
        nodes:
          type: array
          items:
            type: object
            properties:
              name: {type: string}
              segments: {type: integer}
              tail_rows: {type: integer}
              rows_read: {type: integer}
              rows_received: {type: integer}
              bytes_received: {type: integer}
              failures: {type: integer}

    Explanation:
      type: object
      required: [is_valid]
      properties:
        is_valid: {type: boolean}
        errors:
          type: array
          items:
            type: object
            required: [message]
            properties:
              message: {type: string}
              suggestion: {type: string}
              position: {type: integer}
              length: {type: integer}
        reads:
          type: array
          description: One entry for each scan of stored events. Unflushed events and caches are left out.
          items:
            type: object
            required: [pipeline, from, stops_early, indexed_terms, advice]
            properties:
              pipeline: {type: string, description: "`main`, `$NAME`, or the kind of subsearch."}
              from: {type: string}
              unavailable: {type: string, description: Why the method and the figures are missing.}
              method: {type: string, enum: [none, summary, index, columns, full], description: How most of the stored bytes are searched.}
              segments: {type: integer, description: Segments that overlap the time range.}
              events: {type: integer, description: Events in those segments.}
              stored_bytes: {type: integer, description: Size of those segments.}
              estimated_bytes: {type: integer, description: What the scan reads if it runs to its end.}
              older_segments: {type: integer, description: Estimated number of segments whose format has no key index or summary.}
              sampled_segments: {type: integer, description: Segments that the method and the estimates are based on.}
              stops_early: {type: boolean, description: A `head` or the `limit` ends the scan once it has enough events.}
              indexed_terms: {type: array, items: {type: string}}
              advice: {type: array, items: {type: string}}
        parsed:
          type: object
          properties:
            result_type: {type: string}
            estimated_cost: {type: string}
            uses_full_scan: {type: boolean}
            fields_read: {type: array, items: {type: string}}
            scan: {type: array, items: {type: string}, description: What the scan does to read less.}
            fields_produced: {type: array, items: {type: string}}
            pipeline:
              type: array
              items:
                type: object
                properties:
                  type: {type: string}
                  text: {type: string}
        distributed:
          type: object
          properties:
            shard: {type: array, items: {type: string}}
            coordinator: {type: array, items: {type: string}}
        acceleration: {type: object, properties: {available: {type: boolean}}}
        execution:
          type: object
          properties:
            rows: {type: integer}
            memory_peak_bytes: {type: integer}
            meta: {$ref: "#/components/schemas/QueryMeta"}
            steps:
              type: array
              items:
                type: object
                properties:
                  text: {type: string}
                  where: {type: string}
                  rows_in: {type: integer}
                  rows_out: {type: integer}
                  busy_ms: {type: number}

    Histogram:
      type: object
      required: [interval, total, buckets]
      properties:
        interval: {type: string}
        total: {type: integer}
        buckets:
          type: array
          items:
            type: object
            required: [time, count]
            properties:
              time: {type: string, format: date-time}
              count: {type: integer}
              counts:
                description: In the order of `series`.
                type: array
                items: {type: integer}
        series:
          description: With `by`, the most frequent values, `OTHER` and `NULL`.
          type: array
          items: {type: string}

    Activity:
      description: A query, job or live tail.
      type: object
      required: [type, id, query, status, created_at]
      properties:
        type: {type: string, enum: [query, job, tail]}
        id: {type: string}
        job_id: {type: string}
        query: {type: string}
        from: {type: string}
        to: {type: string}
        key: {type: string}
        client: {type: string}
        node: {type: string}
        status:
          type: string
          enum: [running, complete, failed, cancelled]
        created_at: {type: string, format: date-time}
        completed_at: {type: string, format: date-time}
        failed_at: {type: string, format: date-time}
        cancelled_at: {type: string, format: date-time}
        expires_at: {type: string, format: date-time}
        error: {$ref: "#/components/schemas/Error"}
        results: {$ref: "#/components/schemas/JobResult"}
        partial_results: {$ref: "#/components/schemas/JobResult"}
        meta: {$ref: "#/components/schemas/QueryMeta"}
        progress:
          type: object
          properties:
            phase: {type: string}
            percent: {type: number}
            elapsed_ms: {type: integer}
            eta_ms: {type: integer}
            scanned: {type: integer}
            bytes: {type: integer}
            total_estimate: {type: integer}

    JobResult:
      oneOf:
        - $ref: "#/components/schemas/EventsResult"
        - $ref: "#/components/schemas/TableResult"
        - $ref: "#/components/schemas/Histogram"

    ActivityMeta:
      type: object
      properties:
        max_concurrent: {type: integer}
        active: {type: integer}
        silent_nodes: {$ref: "#/components/schemas/SilentNodes"}

    SilentNodes:
      description: Nodes that did not respond, and are missing from the result.
      type: array
      items: {type: string}

    Definition:
      type: object
      properties:
        kind: {type: string}
        team: {type: string}
        author: {type: string}
        shared: {type: boolean}
        paused: {type: boolean, description: Its author's key was revoked or its author was signed out. The list of alerts also shows the rules that are paused for lost rights.}
        name: {type: string}
        revision: {type: integer}
        from_apply: {type: boolean}
        audience: {type: string}
        text: {type: string}
    AlertLabels:
      type: object
      additionalProperties: {type: string}
    AlertRules:
      type: object
      properties:
        can_edit: {type: boolean}
        evaluator: {type: string}
        problems: {type: array, items: {type: string}}
        receivers:
          type: array
          items: {type: object, properties: {name: {type: string}, type: {type: string}}}
        rules: {type: array, items: {$ref: "#/components/schemas/AlertRule"}}
    AlertRule:
      type: object
      properties:
        group: {type: string}
        team: {type: string}
        author: {type: string}
        name: {type: string}
        audience: {type: string}
        from_apply: {type: boolean}
        type: {type: string, enum: [event, window, record]}
        write_to: {type: string, description: The receiver of a recording rule.}
        queued_ticks: {type: integer, description: Ticks that a recording rule has yet to write.}
        dropped_ticks: {type: integer, description: Ticks that a recording rule has given up.}
        expr: {type: string}
        dialect: {type: string, enum: [logql], description: Absent if `expr` is SPL2.}
        position: {type: integer, description: "In its group's list, from 0."}
        interval: {type: string}
        window: {type: [string, "null"]}
        for: {type: string}
        keep_firing_for: {type: string}
        repeat: {type: string}
        by: {type: array, items: {type: string}}
        notify: {type: array, items: {type: string}}
        labels: {$ref: "#/components/schemas/AlertLabels"}
        annotations: {$ref: "#/components/schemas/AlertLabels"}
        state: {type: string, enum: [ok, pending, firing, error, paused, hidden]}
        error: {type: string}
        delivery_error: {type: string}
        last_evaluation: {type: [string, "null"], format: date-time}
        last_fired: {type: [string, "null"], format: date-time}
        late_events: {type: integer, description: Events that arrived too late to be replayed.}
        queued_messages: {type: integer}
        alerts:
          type: array
          items:
            type: object
            properties:
              labels: {$ref: "#/components/schemas/AlertLabels"}
              annotations: {$ref: "#/components/schemas/AlertLabels"}
              value: {type: string}
              state: {type: string, enum: [pending, firing]}
              since: {type: string, format: date-time}
              silenced: {type: boolean}
              active_since: {type: string, format: date-time, description: When it began to be pending.}
              search: {type: object, properties: {query: {type: string}, dialect: {type: string}, from: {type: string}, to: {type: string}}}
    AlertGroup:
      type: object
      properties:
        name: {type: string}
        team: {type: string}
        author: {type: string}
        revision: {type: integer}
        from_apply: {type: boolean}
        text: {type: string}
        group: {type: object, description: The document with its name under `alerts`. All scalars are strings.}
    AlertHistory:
      type: object
      properties:
        history:
          type: array
          items:
            type: object
            properties:
              time: {type: string, format: date-time}
              group: {type: string}
              rule: {type: string}
              audience: {type: string}
              event:
                type: string
                enum: [pending, firing, resolved, matched, late, silenced, error, recovered, gap, delivered, delivery_failed]
              labels: {$ref: "#/components/schemas/AlertLabels"}
              value: {type: string}
              receiver: {type: string}
              message_id: {type: string}
              detail: {type: string}
    AlertTestRequest:
      type: object
      required: [rules]
      properties:
        rules: {type: string, description: The YAML or JSON text of one or more groups.}
        from: {type: string, default: -7d}
        to: {type: string, default: now}
        timeout: {type: string, default: 20s}
    AlertTest:
      type: object
      properties:
        rules:
          type: array
          items:
            type: object
            properties:
              group: {type: string}
              name: {type: string}
              type: {type: string, enum: [event, window]}
              interval: {type: string}
              from: {type: [string, "null"], format: date-time}
              to: {type: [string, "null"], format: date-time}
              truncated: {type: boolean, description: Only the part since `from` was tested.}
              message_count: {type: integer}
              hints:
                type: array
                description: Why the rule may never fire, or makes one alert of different rows.
                items: {type: string}
              periods:
                type: array
                items:
                  type: object
                  properties:
                    labels: {$ref: "#/components/schemas/AlertLabels"}
                    from: {type: string, format: date-time}
                    to: {type: [string, "null"], format: date-time}
                    value: {type: string}
              messages:
                type: array
                items:
                  type: object
                  properties:
                    time: {type: string, format: date-time}
                    alerts:
                      type: array
                      items:
                        type: object
                        properties:
                          status: {type: string, enum: [firing, resolved]}
                          labels: {$ref: "#/components/schemas/AlertLabels"}
                          value: {type: string}
                          summary: {type: string}
    SilenceRequest:
      type: object
      required: [rule, for]
      properties:
        rule: {type: string, description: "A rule's name, in which `*` stands for any text."}
        group: {type: string}
        labels: {$ref: "#/components/schemas/AlertLabels"}
        from: {type: string, description: "When it begins, as a time expression up to 365d ahead. The default is now."}
        tz: {type: string, description: "The time zone of `from`."}
        for: {type: string, description: A duration of up to 365d.}
        comment: {type: string}
        audience: {type: string}
    Silence:
      type: object
      properties:
        id: {type: string}
        hidden: {type: boolean, description: "Its labels and comment are left out, because its rules read more than the caller."}
        rule: {type: string}
        group: {type: string}
        audience: {type: string}
        labels: {$ref: "#/components/schemas/AlertLabels"}
        starts_at: {type: string, format: date-time}
        ends_at: {type: string, format: date-time}
        comment: {type: string}
        created_by: {type: string}
        matches: {type: integer, description: The current alerts that it mutes.}
    Silences:
      type: object
      properties:
        silences: {type: array, items: {$ref: "#/components/schemas/Silence"}}
    DefinitionChange:
      type: object
      properties:
        kind: {type: string}
        reason: {type: string, description: What changes besides the text.}
        name: {type: string}
        revision: {type: integer}
        action: {type: string, enum: [create, update, delete, unchanged]}
        before: {type: string}
        after: {type: string}
    SavedSearchRequest:
      type: object
      required: [q]
      properties:
        q: {type: string}
        name:
          description: Up to 128 bytes, not starting with `sq_`. Required when creating.
          type: string
        from: {type: [string, integer]}
        to: {type: [string, integer]}
        dialect: {type: string, enum: [lynxdb, splunk, logql]}
        view:
          description: Up to 4 KB of client state. The web UI stores its columns here.
          type: string
        schedule:
          description: A cron expression. An empty one removes the schedule. A search that has one needs the `alerts` scope.
          type: string
        tz: {type: string, description: The time zone of the schedule and its runs.}
        notify: {type: array, items: {type: string}, description: The receivers of each scheduled result.}

    SavedSearch:
      type: object
      required: [id, name, q]
      properties:
        id: {type: string}
        team: {type: string}
        author: {type: string}
        shared: {type: boolean}
        trusted: {type: boolean, description: "False if someone with other rights saved it, or its author is unknown."}
        name: {type: string}
        q: {type: string}
        from: {type: string}
        to: {type: string}
        view: {type: string}
        dialect: {type: string, enum: [lynxdb, splunk, logql]}
        created_at: {type: string, format: date-time}
        updated_at: {type: string, format: date-time}
        schedule: {type: string}
        tz: {type: string}
        notify: {type: array, items: {type: string}}
        runs:
          description: Of a scheduled search. Like `notify`, it is not shown to other teams.
          type: object
          properties:
            next: {type: [string, "null"], format: date-time, description: Null while the search is stopped.}
            running: {type: [string, "null"], format: date-time}
            last: {type: [string, "null"], format: date-time}
            failed: {type: boolean, description: Whether the last run failed.}
            rows: {type: integer, description: "Of the last run, unless the search was saved since or reads more than the caller."}
            problem: {type: string}
        bound_to:
          description: The index and source restrictions of the key that saved it.
          type: object

    Field:
      type: object
      required: [name, type]
      properties:
        name: {type: string}
        type: {type: string}
        count: {type: integer}
        coverage:
          description: Fraction of events that have the field.
          type: number
        distinct:
          description: Counted up to 100.
          type: integer
        conversion:
          description: If most of its first 64 texts are durations or sizes, the function that makes numbers of them.
          type: string
          enum: [toseconds, tobytes]
        top_values: {type: array, items: {$ref: "#/components/schemas/FieldValue"}}
        min: {type: [number, string]}
        max: {type: [number, string]}
        avg: {type: number}
        p50: {type: number}
        p99: {type: number}

    FieldValue:
      type: object
      required: [value, count]
      properties:
        value: {}
        count: {type: integer}
        percent: {type: number}

    Source:
      type: object
      required: [name, event_count]
      properties:
        name: {type: [string, "null"]}
        event_count: {type: integer}
        storage_bytes: {type: integer}
        first_event: {type: [string, "null"], format: date-time}
        last_event: {type: [string, "null"], format: date-time}
        rate:
          description: Events per second between the first and last event.
          type: number

    Index:
      type: object
      required: [name, event_count]
      properties:
        name: {type: string}
        event_count: {type: integer}
        storage_bytes: {type: integer}
        retention: {type: string}
        immutable: {type: boolean}
        max_size_bytes: {type: integer}
        days_that_fit: {type: number}
        first_event: {type: [string, "null"], format: date-time}
        last_event: {type: [string, "null"], format: date-time}

    EventDelete:
      type: object
      required: [index, matched_events]
      properties:
        id: {type: string}
        index: {type: string}
        status: {type: string, enum: [hidden, rewriting, purging, scrubbing, erased, undone]}
        filter: {type: string, description: Absent once it is scrubbed.}
        from: {type: string, format: date-time}
        to: {type: string, format: date-time}
        requested_by: {type: string}
        requested_at: {type: string, format: date-time}
        erase_at: {type: string, format: date-time}
        finished_at: {type: string, format: date-time}
        matched_events: {type: integer, description: Visible when it was requested. A preview also includes hidden_events.}
        uncounted: {type: boolean, description: "Present if the count has not finished. All matches are hidden, and matched_events follows erased_events."}
        erased_events: {type: integer}
        rewritten_segments: {type: integer}
        rewritten_bytes: {type: integer}
        segments_to_check: {type: integer, description: "In a preview, those that it had no time for. They count as segments to rewrite."}
        waiting_for: {type: array, items: {type: string}}
        may_remain_in: {type: object, additionalProperties: {type: string}}
        uncorrected_views:
          description: Views that may still count the events, or null if they could not be checked.
          type: [array, "null"]
          items:
            type: object
            properties:
              name: {type: string}
              from: {type: string, format: date-time}
              to: {type: string, format: date-time}
        other_uncorrected_views: {type: integer, description: Those that the caller may not read.}
        dry_run: {type: boolean, description: Only a preview has this and the following members.}
        hidden_events:
          description: Stored matches that queries do not show. Their samples have the reason in `_hidden`.
          type: object
          properties:
            dropped: {type: integer}
            expired: {type: integer}
            deleted: {type: integer, description: Hidden by another pending delete.}
        segments_to_rewrite: {type: integer}
        bytes_to_rewrite: {type: integer}
        samples: {type: array, items: {$ref: "#/components/schemas/Event"}}
        hints: {type: array, items: {type: string}}
        other_indexes: {$ref: "#/components/schemas/OtherIndexMatches"}
        views:
          description: Views that read the index, or null if they could not be checked.
          type: [array, "null"]
          items:
            type: object
            properties:
              name: {type: string}
              matches_by_key: {type: boolean, description: Whether groups whose events are gone can be corrected.}
              effect: {type: string}
        other_views: {type: integer, description: Those that the caller may not read.}
    View:
      type: object
      properties:
        name: {type: string}
        kind: {type: string, enum: [aggregation]}
        status: {type: string, enum: [active, backfilling, rebuilding, paused, error, dropped, shrunk]}
        id: {type: string, description: Only of kept history. Deletes use it as its name.}
        delete_at: {type: string, format: date-time, description: Only of kept history.}
        query: {type: string}
        version: {type: integer}
        serving_query: {type: string, description: Only during a rebuild.}
        serving_version: {type: integer, description: Only during a rebuild.}
        retention: {type: [string, "null"]}
        max_groups: {type: integer}
        paused: {type: boolean}
        shared: {type: boolean}
        source_view: {type: [string, "null"]}
        created_at: {type: string, format: date-time}
        lag_ms: {type: integer, description: Zero unless it is paused.}
        missed_from: {type: [string, "null"], format: date-time, description: The first bucket that may lack events which expired while it was paused or failing.}
        missed_to: {type: [string, "null"], format: date-time}
        error: {type: [string, "null"]}
        rows: {type: integer}
        segments: {type: integer}
        storage_bytes: {type: integer}
        overflow_events: {type: integer}
        first_event: {type: [string, "null"], format: date-time, description: The start of the oldest stored bucket.}
        last_event: {type: [string, "null"], format: date-time, description: The start of the newest stored bucket.}
        stats: {type: object, description: Repeats the members from `rows` to `last_event`.}
        bucket: {type: string}
        columns: {type: array, items: {type: string}}
        group_by: {type: array, items: {type: string}}
        aggregations: {type: array, items: {type: string}}
        backfill: {oneOf: [{$ref: "#/components/schemas/ViewBackfill"}, {type: "null"}]}
    ViewBackfill:
      type: object
      properties:
        status: {type: string, enum: [backfilling, rebuilding, idle]}
        percent: {type: integer}
        total: {type: integer}
        processed: {type: integer}
        rate: {type: integer, description: Events a second.}
        eta_seconds: {type: [integer, "null"]}
        started_at: {type: string, format: date-time}
        errors: {type: array, items: {type: string}}
    OtherIndexMatches:
      description: The other indexes in which a delete's filter matches, or null if they could not be searched.
      type: [array, "null"]
      items:
        type: object
        properties:
          index: {type: string}
          matched_events: {type: integer}
    Deletion:
      type: object
      properties:
        index: {type: string}
        reason: {type: string, enum: [retention, max_size, storage.max_size, drop]}
        events: {type: integer}
        bytes: {type: integer, description: The compressed size. Unflushed events have none yet.}
        exact: {type: boolean, description: False if events and bytes are upper bounds.}
        first_event: {type: string, format: date-time}
        last_event: {type: string, format: date-time}
        delete_at: {type: string, format: date-time}

    Health:
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [ok, degraded, unhealthy, starting]}
        reason: {type: string}
        remedy: {type: string, description: "While starting: `recover` if too few nodes have the metadata."}

    Stats:
      type: object
      properties:
        uptime_seconds: {type: integer}
        storage_bytes: {type: integer}
        total_events: {type: integer}
        events_total: {type: integer}
        events_today: {type: integer}
        index_count: {type: integer}
        segment_count: {type: integer}
        segments: {type: integer}
        memtable_events: {type: integer}
        buffered_events: {type: integer}
        wal_bytes: {type: integer}
        ingest_rate: {type: number}
        oldest_event: {type: [string, "null"], format: date-time}
        newest_event: {type: [string, "null"], format: date-time}
        source_count: {type: integer}
        sources:
          description: The 1,000 with the most events, ordered by name.
          type: array
          items:
            type: object
            properties:
              name: {type: [string, "null"]}
              count: {type: integer}

    Status:
      type: object
      required: [version, health]
      properties:
        version: {type: string}
        uptime_seconds: {type: integer}
        health: {type: string, enum: [healthy, degraded, unhealthy]}
        health_reason: {type: string}
        connections:
          type: object
          properties:
            open: {type: integer, description: HTTP connections.}
            limit: {type: integer, description: Per listener.}
            warning: {type: string, description: Present if the open file limit lowers `limit`.}
        memory:
          type: object
          properties:
            limit_bytes: {type: integer, description: What this server may use.}
            warning: {type: string, description: Present if settings were lowered to fit.}
        capacity:
          type: object
          description: Advice from the load of all nodes over the last 15 minutes. It does not affect `health`.
          properties:
            needs_node: {type: boolean, description: Another node or more cores would help.}
            signs:
              type: array
              items:
                type: object
                properties:
                  cause: {type: string, enum: [cpu, queued_queries, compaction_backlog]}
                  message: {type: string}
                  advice: {type: string}
        problems: {$ref: "#/components/schemas/Problems"}
        certificate_days_left: {type: number}
        feature_level: {type: integer}
        feature_level_newest: {type: integer}
        feature_level_held_by: {type: array, items: {type: string}}
        alerts:
          type: object
          properties:
            rules: {type: integer}
            firing: {type: integer}
            pending: {type: integer}
            queued_messages: {type: integer}
            evaluator: {type: string}
            problems: {type: array, items: {type: string}}
        uploads: {$ref: "#/components/schemas/Uploads"}
        cluster: {$ref: "#/components/schemas/ClusterStatus"}
        auth:
          type: object
          properties:
            mode: {type: string, enum: ["off", observe, enforce]}
            warnings: {type: array, items: {type: string}}
        storage:
          type: object
          properties:
            used_bytes: {type: integer}
            total_bytes: {type: integer}
            usage_percent: {type: number}
        events:
          type: object
          properties:
            total: {type: integer}
            today: {type: integer, description: Received by this node today since it started.}
            ingest_rate: {type: number}
        queries:
          type: object
          properties:
            active: {type: integer}
            avg_duration_ms: {type: number}
            jobs:
              type: object
              properties:
                running: {type: integer}
                queued: {type: integer}
                max_concurrent: {type: integer}
        limits:
          type: object
          properties:
            reached:
              type: array
              description: Limits that teams reached on this node in the last ten minutes, the most recent first.
              items:
                type: object
                properties:
                  limit: {type: string}
                  team: {type: string, description: Empty for unrestricted keys and without keys.}
                  count: {type: integer}
                  last_at: {type: string, format: date-time}
                  message: {type: string}
            warnings: {type: array, items: {type: string}}
        views: {type: object, properties: {total: {type: integer}}}
        tail:
          type: object
          properties:
            active_sessions: {type: integer}
        retention:
          type: object
          properties:
            policy: {type: string}
            configured: {type: string, description: All limits once the grace periods end.}
            enforced: {type: string, description: All limits that apply now.}
            paused: {type: boolean}
            grace_until: {type: string, format: date-time}
            trusted_time: {type: string, format: date-time, description: "What expiry goes by. Only while a clock jump is pending, like the next two."}
            clock_ahead_seconds: {type: integer}
            held_for_seconds: {type: integer, description: Running time until the jump is accepted.}
            pending: {type: array, items: {$ref: "#/components/schemas/Deletion"}}
            lowered:
              description: The limits that are in their grace period. Setting one back to `before` saves all its events.
              type: array
              items:
                type: object
                properties:
                  index: {type: string, description: A name or pattern. Absent for a limit of the whole server.}
                  setting: {type: string, enum: [retention, max_size]}
                  before: {type: string, description: The highest earlier limit that still applies. 0 is unlimited.}
                  after: {type: string}
                  events: {type: integer, description: Its share of `pending`.}
                  exact: {type: boolean, description: Otherwise `events` is an upper bound.}
                  delete_at: {type: string, format: date-time, description: When the first events can be deleted.}
            grace_warning: {type: string, description: The entry of `warnings` that sums up `lowered`.}
            warnings: {type: array, items: {type: string}}
            oldest_event: {type: [string, "null"], format: date-time}

    Uploads:
      description: Segments waiting for the object store.
      type: object
      properties:
        pending: {type: integer}
        pending_bytes: {type: integer}
        oldest_seconds: {type: number}
        problem: {type: string}

    PipelineStep:
      type: object
      required: [pipeline, step, kind, events, matched, errors]
      properties:
        pipeline: {type: string}
        step: {type: integer, description: Counted from 1.}
        kind: {type: string, enum: [parse, run, mask, drop, route]}
        events: {type: integer, description: Events that reached the step.}
        matched: {type: integer, description: 'Events that it parsed, ran on, masked, dropped or routed.'}
        errors: {type: integer}

    Usage:
      type: object
      required: [events, bytes]
      properties:
        index: {type: string}
        source: {type: [string, "null"]}
        key: {type: [string, "null"]}
        pattern: {type: [string, "null"]}
        events: {type: integer}
        bytes: {type: integer}
        percent: {type: number, description: Of the total bytes.}
        dropped_events: {type: integer}
        refused_requests: {type: integer}

    Quota:
      type: object
      required: [kind, name, state, today_bytes, over_limit]
      properties:
        kind: {type: string, enum: [index, key]}
        name: {type: string}
        state: {type: string, enum: [ok, warning, throttled, exceeded]}
        today_bytes: {type: integer}
        daily_bytes: {type: integer}
        percent: {type: number, description: Of `daily_bytes`.}
        ingest_rate: {type: integer}
        max_queries: {type: integer}
        over_limit: {type: string, enum: [refuse, drop]}

    Shipper:
      type: object
      required: [protocol]
      properties:
        protocol: {type: string}
        client: {type: [string, "null"]}
        agent: {type: [string, "null"]}
        key: {type: [string, "null"]}
        key_id: {type: [string, "null"]}
        events: {type: integer}
        refused_events: {type: integer}
        refused_requests: {type: integer}
        events_per_second: {type: number}
        first_seen: {type: [string, "null"], format: date-time}
        last_seen: {type: [string, "null"], format: date-time}
        last_accepted: {type: [string, "null"], format: date-time}
        indexes: {type: array, items: {type: string}}
        sources: {type: array, items: {type: string}}
        nodes: {type: array, items: {type: string}}
        warning: {type: string, description: 'About something that was accepted, such as an Elasticsearch pipeline.'}
        refusals:
          type: array
          items:
            type: object
            properties:
              cause: {type: string}
              message: {type: string}
              remedy: {type: string}
              retryable: {type: boolean}
              count: {type: integer}
              events: {type: integer}
              last_seen: {type: [string, "null"], format: date-time}

    ClusterStatus:
      type: object
      required: [status, nodes]
      properties:
        cluster_id: {type: string}
        status: {type: string, enum: [healthy, degraded, unavailable]}
        effect: {type: string}
        node_id: {type: string}
        meta_leader: {type: string}
        tls:
          description: How the cluster port of this node is protected. Absent on a single server.
          type: string
          enum: [automatic, configured, "off"]
        metadata_hash: {type: string}
        metadata_version: {type: integer}
        replication_factor: {type: integer}
        min_isr: {type: integer}
        pending_min_isr: {type: integer, description: Takes effect once enough replicas are in sync.}
        node_count: {type: integer}
        index_count: {type: integer}
        segment_count: {type: integer}
        buffered_events: {type: integer}
        lease_seconds: {type: number}
        feature_level: {type: integer}
        feature_level_newest: {type: integer}
        feature_level_held_by: {type: array, items: {type: string}}
        nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
        failures_survived:
          description: How many more nodes may fail at once, with writes and queries resuming by themselves.
          type: integer
        ready_for_restart:
          description: All nodes are up, their replicas are in sync, and none is waiting to become a voter.
          type: boolean
        problems: {$ref: "#/components/schemas/Problems"}
        partitions:
          type: object
          properties:
            total: {type: integer}
            leaderless: {type: integer}
            under_replicated: {type: integer}
            under_min_isr: {type: integer}

    Problems:
      description: Current problems, worst first. In a cluster, those of all nodes.
      type: array
      items:
        type: object
        required: [cause, message]
        properties:
          cause: {type: string}
          message: {type: string}
          advice: {type: string}
          remedy: {type: string, description: "`recover`, `recover_partition`, `claim`, `claim_or_recover` or `rebuild`."}
          remedy_id: {type: string, description: The operand of that command.}
          node_id: {type: string}
          since: {type: string, format: date-time}

    Node:
      type: object
      required: [node_id, state]
      properties:
        node_id: {type: string}
        address: {type: string}
        http_address: {type: string}
        version: {type: string}
        roles: {type: array, items: {type: string}}
        zone: {type: string}
        voter: {type: boolean, description: Whether it votes in the Raft group.}
        state: {type: string, enum: [alive, draining, fenced, silent]}
        last_heard: {type: string, format: date-time}
        node_epoch: {type: integer}
        partitions_led: {type: integer}
        partitions_followed: {type: integer}
        lag_events: {type: integer}
        unflushed_events: {type: integer}
        wal_bytes: {type: integer}
        certificate_days_left: {type: number}
        clock_ahead_seconds: {type: number}
        uploads: {$ref: "#/components/schemas/Uploads"}
        disk:
          type: object
          properties:
            used_bytes: {type: integer}
            total_bytes: {type: integer}

    Partition:
      type: object
      required: [partition]
      properties:
        partition: {type: integer}
        leader: {type: string}
        leader_epoch: {type: integer}
        replicas: {type: array, items: {type: string}}
        isr: {type: array, items: {type: string}}
        elr: {type: array, items: {type: string}}
        flushed_offset: {type: integer}
        high_watermark: {type: [integer, "null"]}
        log_end: {type: [integer, "null"]}
        lag_events: {type: [integer, "null"]}

    ClusterPlan:
      type: object
      required: [dry_run, moves]
      properties:
        dry_run: {type: boolean}
        note: {type: string}
        moves:
          type: array
          items:
            type: object
            properties:
              partition: {type: integer}
              from: {type: array, items: {type: string}}
              to: {type: array, items: {type: string}}
              leader: {type: string}
        salvage:
          description: Only from the salvage routes.
          type: array
          items:
            type: object
            properties:
              node: {type: string}
              partition: {type: integer}
              events: {type: integer}
              state: {type: string, enum: [kept, restoring, discarding]}

    KeyRequest:
      description: Needs `scope`, `roles` or `root`.
      type: object
      required: [name]
      properties:
        name: {type: string}
        description: {type: string}
        scope: {type: string, enum: [ingest, query, alerts, admin, full]}
        root: {type: boolean}
        indexes:
          description: Restrict the key to these indexes. `*` is a wildcard.
          type: array
          items: {type: string}
        sources:
          description: Restrict the key to these sources.
          type: array
          items: {type: string}
        roles:
          description: The key's roles. Excludes `scope`, `root`, `indexes` and `sources`.
          type: array
          items: {type: string}
        expires_in:
          description: A duration such as `90d`. Excludes `expires_at`.
          type: string
        expires_at:
          description: A time such as `2030-01-31`.
          type: string
      additionalProperties: false

    Key:
      description: An API key, a session or a personal token.
      type: object
      required: [id, name, scope]
      properties:
        id: {type: string}
        name: {type: string}
        description: {type: string}
        prefix: {type: string}
        scope: {type: string, enum: [ingest, query, alerts, admin, full, none]}
        roles: {type: array, items: {type: string}}
        groups:
          description: The entries of roles' `groups` that a person matched at sign-in.
          type: array
          items: {type: string}
        root: {type: boolean}
        state: {type: string, enum: [active, expired, revoked]}
        indexes: {type: array, items: {type: string}}
        sources: {type: array, items: {type: string}}
        created_at: {type: [string, "null"], format: date-time}
        expires_at: {type: [string, "null"], format: date-time}
        last_used_at: {type: [string, "null"], format: date-time}
        revoked_at: {type: [string, "null"], format: date-time}
        old_secrets:
          description: The earlier secrets of a rotated key that still work.
          type: array
          items:
            type: object
            properties:
              prefix: {type: string}
              expires_at: {type: string, format: date-time}
        token:
          description: The secret. Returned only on creation and rotation.
          type: string

  pathItems:
    OtlpLogs:
      post:
        tags: [Shipper protocols]
        summary: OTLP/HTTP log export
        requestBody:
          content:
            application/json: {}
            application/x-protobuf: {}
        responses: {default: {$ref: "#/components/responses/Protocol"}}
    DatadogLogs:
      post:
        tags: [Shipper protocols]
        summary: Datadog log intake
        requestBody:
          content:
            application/json: {}
        responses: {default: {$ref: "#/components/responses/Protocol"}}
    HecEvents:
      post:
        tags: [Shipper protocols]
        summary: Splunk HEC JSON events
        requestBody:
          content:
            application/json: {}
        responses: {default: {$ref: "#/components/responses/Protocol"}}
      options:
        tags: [Shipper protocols]
        summary: Splunk HEC connection check
        security: []
        responses: {default: {$ref: "#/components/responses/Protocol"}}
    HecRaw:
      post:
        tags: [Shipper protocols]
        summary: Splunk HEC raw text
        requestBody:
          content:
            text/plain: {}
        responses: {default: {$ref: "#/components/responses/Protocol"}}
      options:
        tags: [Shipper protocols]
        summary: Splunk HEC connection check
        security: []
        responses: {default: {$ref: "#/components/responses/Protocol"}}
    HecAck:
      post:
        tags: [Shipper protocols]
        summary: Splunk HEC acknowledgement status
        requestBody:
          content:
            application/json: {}
        responses: {default: {$ref: "#/components/responses/Protocol"}}
    HecHealth:
      get:
        tags: [Shipper protocols]
        summary: Splunk HEC health check
        security: []
        responses: {default: {$ref: "#/components/responses/Protocol"}}
