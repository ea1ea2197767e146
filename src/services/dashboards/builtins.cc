#include "services/dashboards/builtins.h"

#include <algorithm>

namespace lynxdb::dashboards {
namespace {

constexpr std::string_view kErrorsYaml = R"(dashboard: errors
title: Errors
description: Errors and 5xx responses in all indexes, where they come from and what they say
since: 24h
refresh: 1m
filters: [_service, _source, host]
panels:
  - title: Errors
    query: FROM * | search _error=true | stats count AS errors
    sparkline: true
    compare: true
    width: 3
    height: 1
  - title: Warnings
    query: FROM * | search _level=warn | stats count AS warnings
    sparkline: true
    compare: true
    width: 3
    height: 1
  - title: Error rate
    description: Errors as a share of all events
    query: |-
      FROM * | stats count(eval(_error=true)) AS errors, count
      | eval error_rate = round(100 * errors / count, 2) | table error_rate
    unit: percent
    sparkline: true
    compare: true
    width: 3
    height: 1
  - title: Hosts with errors
    query: FROM * | search _error=true | stats dc(host) AS hosts
    sparkline: true
    compare: true
    width: 3
    height: 1
  - title: Errors and warnings
    query: |-
      FROM * | search _error=true OR _level=warn
      | eval kind = if(_level>="error" OR _error=false, _level, "5xx") | timechart count by kind
    type: bar
    width: 8
  - title: Errors by service
    query: FROM * | search _error=true | stats count AS errors by _service | sort -errors | head 10
    width: 4
  - title: Most common errors
    query: FROM * | search _error=true | patterns | head 10 | table count, pattern
    width: 8
  - title: Errors by host
    query: FROM * | search _error=true | stats count AS errors by host | sort -errors | head 10
    width: 4
  - title: Latest errors
    query: FROM * | search _error=true | sort -_time | head 50
    height: 3
)";

constexpr std::string_view kAccessLogsYaml = R"(dashboard: access-logs
title: Access logs
description: Traffic, status codes, paths and clients of web servers
since: 24h
refresh: 1m
filters: [host, {method}, {status}]
panels:
  - title: Requests
    query: FROM * | search {events} | stats count AS requests
    sparkline: true
    compare: true
    width: 3
    height: 1
  - title: Server errors
    description: Responses with a 5xx status, as a share of all requests
    query: |-
      FROM * | search {events}
      | stats count(eval({status}>=500)) AS failed, count
      | eval error_rate = round(100 * failed / count, 2) | table error_rate
    unit: percent
    sparkline: true
    compare: true
    width: 3
    height: 1
  - title: Clients
    query: FROM * | search {events} | stats estdc({client}) AS clients
    sparkline: true
    compare: true
    width: 3
    height: 1
  - title: Data sent
    query: FROM * | search {events} | stats sum({bytes}) AS sent
    unit: bytes
    sparkline: true
    compare: true
    width: 3
    height: 1
  - title: Requests by status
    query: |-
      FROM * | search {events}
      | eval class = floor({status} / 100) . "xx" | timechart count by class
    type: bar
    width: 8
  - title: Status codes
    query: FROM * | search {events} | stats count by {status} | sort -count | head 10
    width: 4
  - title: Top paths
    query: |-
      FROM * | search {events}
      | eval path = replace({path}, "[?].*", "") | stats count by path | sort -count | head 10
    width: 4
  - title: Paths with server errors
    query: |-
      FROM * | search {events} {status}>=500
      | eval path = replace({path}, "[?].*", "")
      | stats count AS errors by path | sort -errors | head 10
    width: 4
  - title: Top clients
    query: FROM * | search {events} | stats count by {client} | sort -count | head 10
    width: 4
  - title: Latest server errors
    query: FROM * | search {events} {status}>=500 | sort -_time | head 50
    height: 3
)";

constexpr std::string_view kKubernetesYaml = R"(dashboard: kubernetes
title: Kubernetes
description: Log volume and errors by namespace, pod and container
since: 24h
refresh: 1m
filters: [{namespace}, {container}, host]
panels:
  - title: Events
    query: FROM * | search {events} | stats count AS events
    width: 3
    height: 1
  - title: Errors
    query: FROM * | search {events} _error=true | stats count AS errors
    width: 3
    height: 1
  - title: Pods
    description: Distinct pod names that logged in this time range
    query: FROM * | search {events} | stats dc({pod}) AS pods
    width: 3
    height: 1
  - title: Nodes
    query: FROM * | search {events} | stats dc(host) AS nodes
    width: 3
    height: 1
  - title: Events by namespace
    query: FROM * | search {events} | timechart count by {namespace}
    type: area
    width: 6
  - title: Errors by container
    query: FROM * | search {events} _error=true | timechart count by {container}
    type: bar
    width: 6
  - title: Busiest pods
    query: FROM * | search {events} | stats count by {pod} | sort -count | head 10
    width: 6
  - title: Pods with errors
    query: |-
      FROM * | search {events} _error=true
      | stats count AS errors by {pod} | sort -errors | head 10
    width: 6
  - title: Latest errors
    query: FROM * | search {events} _error=true | sort -_time | head 50
    height: 3
)";

constexpr std::string_view kUsageYaml = R"(dashboard: usage
title: Usage
description: What each index, source and API key has sent, by time of arrival
since: 24h
refresh: 1m
panels:
  - title: Text size
    description: The size of the log lines before compression
    query: FROM _usage | stats sum(bytes) AS size
    unit: bytes
    width: 3
    height: 1
  - title: Events
    query: FROM _usage | stats sum(events) AS events
    width: 3
    height: 1
  - title: Requests refused by quotas
    query: FROM _usage | stats sum(refused_requests) AS requests
    width: 3
    height: 1
  - title: Events dropped by quotas
    query: FROM _usage | stats sum(dropped_events) AS events
    width: 3
    height: 1
  - title: Size over time
    query: FROM _usage | timechart sum(bytes) by index
    type: bar
    unit: bytes
    width: 12
  - title: By index
    query: FROM _usage | stats sum(bytes) AS size by index | sort -size | head 10
    unit: bytes
    width: 4
  - title: By source
    query: FROM _usage | fillnull value="none" source | stats sum(bytes) AS size by source | sort -size | head 10
    unit: bytes
    width: 4
  - title: By key
    query: FROM _usage | fillnull value="none" key | stats sum(bytes) AS size by key | sort -size | head 10
    unit: bytes
    width: 4
  - title: Patterns that cost the most
    description: Of the stored events, by event time
    query: |-
      FROM * {patterns} | head 20
    type: table
    width: 12
    height: 3
)";

constexpr std::string_view kIngestVolumeYaml = R"(dashboard: ingest-volume
title: Ingest volume
description: How much each index, source and host logs, by event time
since: 24h
refresh: 1m
filters: [_index, _source, host]
panels:
  - title: Events
    query: FROM * | stats count AS events
    width: 3
    height: 1
  - title: Text size
    description: The length of the log lines before compression, at one byte per character
    query: FROM * | stats sum(len(_raw)) AS size
    unit: bytes
    width: 3
    height: 1
  - title: Sources
    query: FROM * | stats dc(_source) AS sources
    width: 3
    height: 1
  - title: Hosts
    query: FROM * | stats dc(host) AS hosts
    width: 3
    height: 1
  - title: Events by source
    query: FROM * | timechart count by _source
    type: bar
    width: 8
  - title: Events by index
    query: FROM * | stats count by _index | sort -count | head 10
    width: 4
  - title: Text size by source
    query: FROM * | stats sum(len(_raw)) AS size by _source | sort -size | head 10
    unit: bytes
    width: 4
  - title: Busiest hosts
    query: FROM * | search host=* | stats count by host | sort -count | head 10
    width: 4
  - title: Longest silence
    description: Hosts by the time of their latest event
    query: |-
      FROM * | search host=* | stats max(_time) AS last_event by host
      | sort last_event | head 10
    width: 4
)";

Builtin::Variant access_fields(std::string_view method, std::string_view path,
                               std::string_view status, std::string_view bytes,
                               std::string_view client) {
  return {{"{events}", "{path}=* {status}=*"},
          {"{method}", method},
          {"{path}", path},
          {"{status}", status},
          {"{bytes}", bytes},
          {"{client}", client}};
}

Builtin::Variant kubernetes_fields(std::string_view name_space, std::string_view pod,
                                   std::string_view container) {
  return {{"{events}", "{namespace}=* {pod}=*"},
          {"{namespace}", name_space},
          {"{pod}", pod},
          {"{container}", container}};
}

std::string filled_in(std::string_view pattern, const Builtin::Variant& variant) {
  std::string text(pattern);
  for (const auto& [name, value] : variant)
    for (std::size_t at = text.find(name); at != std::string::npos; at = text.find(name, at))
      text.replace(at, name.size(), value);
  return text;
}

}  // namespace

std::optional<std::string> Builtin::fitting_text(const HasRows& has_rows) const {
  for (const Variant& variant : variants)
    if (has_rows(filled_in(probe, variant))) return filled_in(yaml, variant);
  return std::nullopt;
}

std::string Builtin::default_text() const { return filled_in(yaml, variants.front()); }

std::span<const Builtin> builtins() {
  static const std::vector<Builtin> all = {
      {"errors", {{{"{events}", "_level=* OR _error=true"}}}, kErrorsYaml},
      {"access-logs",
       {// The common and combined formats, JSON of applications and of nginx, ECS, OpenTelemetry.
        access_fields("method", "uri", "status", "bytes", "client_ip"),
        access_fields("method", "path", "status", "bytes", "client_ip"),
        access_fields("request_method", "request_uri", "status", "body_bytes_sent", "remote_addr"),
        access_fields("http.request.method", "url.original", "http.response.status_code",
                      "http.response.body.bytes", "source.ip"),
        access_fields("http.request.method", "url.path", "http.response.status_code",
                      "http.response.body.size", "client.address")},
       kAccessLogsYaml},
      {"kubernetes",
       {// Fluent Bit and Fluentd, Vector, OpenTelemetry, Filebeat, Promtail and Alloy.
        kubernetes_fields("kubernetes.namespace_name", "kubernetes.pod_name",
                          "kubernetes.container_name"),
        kubernetes_fields("kubernetes.pod_namespace", "kubernetes.pod_name",
                          "kubernetes.container_name"),
        kubernetes_fields("k8s.namespace.name", "k8s.pod.name", "k8s.container.name"),
        kubernetes_fields("kubernetes.namespace", "kubernetes.pod.name",
                          "kubernetes.container.name"),
        kubernetes_fields("namespace", "pod", "container")},
       kKubernetesYaml},
      {"ingest-volume", {{{"{events}", "*"}}}, kIngestVolumeYaml},
      {"usage",
       {{{"{patterns}", kPatternBytesQuery}}},
       kUsageYaml,
       "FROM _usage | head 1 | table _time"}};
  return all;
}

const Builtin* find_builtin(std::string_view name) {
  const auto found = std::ranges::find(builtins(), name, &Builtin::name);
  return found == builtins().end() ? nullptr : &*found;
}

}  // namespace lynxdb::dashboards
