apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata:
  name: shop
spec:
  replicas: 3
  image: rabbitmq:3.13.7-management
  rabbitmq:
    additionalConfig: |
      default_pass = hunter2
      heartbeat = 20
---
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {password: hunter2}
---
apiVersion: rabbitmq.com/v1beta1
kind: Queue
metadata: {name: orders-queue}
spec:
  name: orders
  type: quorum
  durable: true
  rabbitmqClusterReference: {name: shop}
---
apiVersion: rabbitmq.com/v1beta1
kind: Queue
metadata: {name: mails}
spec:
  name: mails
  arguments: {x-max-length: 100}
  rabbitmqClusterReference: {name: shop}
---
apiVersion: rabbitmq.com/v1beta1
kind: Exchange
metadata: {name: events}
spec: {name: events, type: topic, durable: true, rabbitmqClusterReference: {name: shop}}
---
apiVersion: rabbitmq.com/v1beta1
kind: Binding
metadata: {name: paid}
spec: {source: events, destination: orders, destinationType: queue, routingKey: paid.*, rabbitmqClusterReference: {name: shop}}
---
apiVersion: rabbitmq.com/v1beta1
kind: Policy
metadata: {name: retries}
spec:
  name: retries
  pattern: ^orders$
  applyTo: quorum_queues
  definition: {delivery-limit: 9}
  rabbitmqClusterReference: {name: shop}
---
apiVersion: rabbitmq.com/v1beta1
kind: OperatorPolicy
metadata: {name: cap}
spec: {name: cap, pattern: ^mails$, definition: {max-length: 40}, rabbitmqClusterReference: {name: shop}}
