# Alert rules for a scrape interval of up to 15 s. `crashq alerts RESULT` shows when they fire in a run.
groups:
  - name: rabbitmq
    rules:
      - alert: NodeDown
        expr: up{job="rabbitmq"} == 0
        for: 15s
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} does not answer"}
      - alert: PeersUnreachable
        expr: rabbitmq_unreachable_cluster_peers_count > 0
        for: 15s
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has no connection to {{ $value }} of the other nodes"}
      - alert: ResourceAlarm
        expr: rabbitmq_alarms_memory_used_watermark + rabbitmq_alarms_free_disk_space_watermark > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} is short of memory or disk space, and blocks publishers"}
      - alert: ConfirmsStalled
        expr: >
          sum by (job, instance) (rabbitmq_channel_messages_unconfirmed) > 0
          and sum by (job, instance) (rate(rabbitmq_global_messages_confirmed_total[35s])) == 0
        for: 15s
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} confirms nothing, although publishes wait"}
      - alert: BacklogGrows
        expr: rabbitmq_queue_messages_ready > 1000 and delta(rabbitmq_queue_messages_ready[35s]) > 0
        for: 15s
        labels: {severity: warning}
        annotations: {summary: "{{ $value }} messages wait in {{ $labels.queue }}, and their number grows"}
      - alert: NoConsumers
        expr: rabbitmq_queue_messages_ready > 0 and rabbitmq_queue_consumers == 0
        for: 15s
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.queue }} has messages, but no consumer"}
      - alert: MessagesDiscarded
        expr: >
          sum by (job) (rate(rabbitmq_global_messages_dead_lettered_expired_total{dead_letter_strategy="disabled"}[1m])) > 0
          or sum by (job) (rate(rabbitmq_global_messages_dead_lettered_maxlen_total{dead_letter_strategy="disabled"}[1m])) > 0
          or sum by (job) (rate(rabbitmq_global_messages_dead_lettered_delivery_limit_total{dead_letter_strategy="disabled"}[1m])) > 0
        labels: {severity: warning}
        annotations: {summary: "A queue without a dead-letter exchange discards messages"}

  # RabbitMQ does not have the metrics of these rules.
  - name: crashq
    rules:
      - alert: QueueWithoutLeader
        expr: max by (job, vhost, queue) (crashq_queue_leader) == 0
        for: 15s
        labels: {severity: critical}
        annotations: {summary: "No node that answers serves {{ $labels.queue }}"}
      - alert: PublishErrors
        expr: >
          sum by (job) (rate(crashq_messages_nacked_total[1m]) + rate(rabbitmq_global_messages_unroutable_returned_total[1m]))
          / sum by (job) (rate(rabbitmq_global_messages_received_total[1m])) > 0.01
        labels: {severity: critical}
        annotations: {summary: "{{ $value | humanizePercentage }} of the publishes are nacked or returned"}
      - alert: SlowConfirms
        expr: histogram_quantile(0.99, sum by (job, le) (rate(crashq_confirm_latency_seconds_bucket[1m]))) > 0.5
        for: 15s
        labels: {severity: warning}
        annotations: {summary: "1 % of the confirms take more than {{ $value | humanizeDuration }}"}
