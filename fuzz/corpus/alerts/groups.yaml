groups:
  - name: shop
    notify: [ops]
    rules:
      - alert: ManyErrors
        expr: status>=500 | stats count by service | where count > 50
        window: 5m
        for: 2m
        annotations: {summary: "{{ $labels.service }}: {{ $value | humanize }}"}
  # The second group.
  - name: hosts
    rules:
      - {alert: OutOfMemory, expr: '"out of memory"', by: [host], limit: 5}
