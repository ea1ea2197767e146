// The page's copy of src/data/event/common_fields.h, for rows that came without `_error`, `_service`
// and `_message`. test/mixed/common_fields.ts compares both the lists and the results.

export const SERVICE_FIELDS = [
  "service",
  "service.name",
  "service_name",
  "resource.attributes.service.name",
  "app",
  "app_name",
  "k8s.container.name",
  "kubernetes.container_name",
  "kubernetes.container.name",
  "k8s_container_name",
  "resource.attributes.k8s.container.name",
  "container_name",
  "container.name",
  "CONTAINER_NAME",
  "container",
  "application",
  "appname",
  "program",
  "SYSLOG_IDENTIFIER",
  "log.syslog.appname",
  "process.name",
  "_source",
];

export const INNER_MESSAGE_FIELDS = ["message", "msg", "log", "MESSAGE", "Message"];
export const MESSAGE_FIELDS = [...INNER_MESSAGE_FIELDS, "body", "Body", "_raw"];

export const STATUS_FIELDS = [
  "status",
  "status_code",
  "statusCode",
  "http.response.status_code",
  "http.status_code",
  "http_status",
  "response_code",
  "res.statusCode",
  "httpRequest.status",
  "elb_status_code",
  "sc_status",
  "DownstreamStatus",
];
