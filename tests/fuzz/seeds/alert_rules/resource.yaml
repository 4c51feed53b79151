kind: List
items:
  - kind: PrometheusRule
    spec:
      groups:
        - name: mq
          interval: 30s
          labels: {team: mq}
          rules:
            - {record: 'mq:ready', expr: 'sum by (queue) (rabbitmq_queue_messages_ready{queue=~"or.*", vhost!="test"})'}
            - {alert: Grows, expr: 'max_over_time((mq:ready offset 1m)[5m:30s]) > 1e3 # why', for: 1h5m, labels: {severity: page}}
---
groups: [{name: a, rules: [{alert: Down, expr: up == 0 and on () hour() > 8}]}]
