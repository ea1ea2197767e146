name: g
limit: 5
rules:
- {alert: A, expr: "absent_over_time({a=`b`}[1m])", for: 5m}
