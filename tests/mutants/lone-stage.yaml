name: a stage that rejects jobs of an active queue and loses its connections
duration: 5s
cluster: {nodes: 2}
queues: {uploads: {replication: active, confirm-after: all}, emails: {}}
producers: {api: {queue: uploads, every: 200ms}}
consumers:
  resize: {queue: uploads, service: 150ms, publish-to: emails, dedupe: {}, reject: {probability: 50%, requeue: false}}
  mailer: {queue: emails}
faults: [{every: 700ms, disconnect: consumer resize}]
