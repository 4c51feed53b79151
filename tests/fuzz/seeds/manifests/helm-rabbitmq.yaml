image:
  repository: bitnami/rabbitmq
  tag: 4.1.2-debian-12-r0
replicaCount: 3
auth:
  password: hunter2
  erlangCookie: hunter2
clustering:
  partitionHandling: pause_minority
persistence:
  enabled: false
extraConfiguration: |-
  heartbeat = 30
  {{- if .Values.slow }}
  heartbeat = 600
  {{- end }}
loadDefinition:
  enabled: true
extraSecrets:
  load-definition:
    load_definition.json: |
      {"users": [{"name": "app", "password": "hunter2"}],
       "queues": [{"name": "orders", "vhost": "/", "durable": true, "arguments": {"x-queue-type": "quorum"}}]}
