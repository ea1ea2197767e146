namespace: n
dialect: logql
tenant: t
groups:
- name: a
  rules:
  - {record: r, expr: vector(1)}
  - alert: A
    expr: sum by (host) (rate({a="b"} | json [5m] offset 1m)) > 1 or vector(0)
    annotations: {summary: "{{ $value | humanize }}"}
- {name: b, rules: []}
