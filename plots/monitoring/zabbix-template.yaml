# A template for Zabbix 6.0. The agent needs the keys of zabbix-agent.conf.
zabbix_export:
  version: '6.0'
  groups:
    - {uuid: 813a5a254fd14974aa3e09859d93e0c3, name: Templates/crashq}
  templates:
    - uuid: 673f34e643054a19a4679a1d5a38814b
      template: crashq
      name: crashq
      groups:
        - name: Templates/crashq
      macros:
        - macro: '{$CRASHQ.NODES}'
          value: '127.0.0.1:15692 127.0.0.1:15693 127.0.0.1:15694'
        - macro: '{$CRASHQ.READY.MAX}'
          value: '1000'
      items:
        - uuid: 7c578e439b9f4b24a8018a6e8d6255bb
          name: 'Nodes that do not answer'
          key: 'crashq.probe["{$CRASHQ.NODES}",down]'
          delay: 15s
          triggers:
            - uuid: 540fcd8110eb442cb1e57c9928e7d4ec
              name: 'A node does not answer'
              expression: 'min(/crashq/crashq.probe["{$CRASHQ.NODES}",down],#2)>0'
              priority: HIGH
        - uuid: 861d02c469944197ab2dac46a8299fef
          name: 'Queues without a leader'
          key: 'crashq.probe["{$CRASHQ.NODES}",leaderless]'
          delay: 15s
          triggers:
            - uuid: 81c5008fb17249ce8135554bac6efd97
              name: 'A queue has no leader'
              expression: 'min(/crashq/crashq.probe["{$CRASHQ.NODES}",leaderless],#2)>0'
              priority: HIGH
        - uuid: f69b9c92f5fc4ef6a472088b61fd3923
          name: 'Memory and disk alarms'
          key: 'crashq.probe["{$CRASHQ.NODES}",alarms]'
          delay: 15s
          triggers:
            - uuid: 8f1d8a968ad84c4197b018685d5b3723
              name: 'An alarm blocks publishers'
              expression: 'min(/crashq/crashq.probe["{$CRASHQ.NODES}",alarms],#2)>0'
              priority: HIGH
        - uuid: 9df24580a69a448f8d264efcb7f3f311
          name: 'Connections'
          key: 'crashq.probe["{$CRASHQ.NODES}",connections]'
          delay: 15s
        - uuid: 1519070fdfc143a68668c3dc54813c50
          name: 'Publishes'
          key: 'crashq.probe["{$CRASHQ.NODES}",published]'
          delay: 15s
          value_type: FLOAT
          units: '/s'
        - uuid: a15aa13753e1413d9e6bbc182528e9de
          name: 'Deliveries'
          key: 'crashq.probe["{$CRASHQ.NODES}",delivered]'
          delay: 15s
          value_type: FLOAT
          units: '/s'
        - uuid: 097754ee8a7e4751947f66dc274f6fba
          name: 'Mean time to a confirm'
          key: 'crashq.probe["{$CRASHQ.NODES}",latency]'
          delay: 15s
          value_type: FLOAT
          units: 's'
        - uuid: 68623c8227b94c74b349e81913e40001
          name: 'Nacked or returned publishes'
          key: 'crashq.probe["{$CRASHQ.NODES}",errors]'
          delay: 15s
          value_type: FLOAT
          units: '%'
          triggers:
            - uuid: 26270d22d615410593b9e8837b1bc9b8
              name: 'Publishes fail'
              expression: 'min(/crashq/crashq.probe["{$CRASHQ.NODES}",errors],#2)>1'
              priority: AVERAGE
      discovery_rules:
        - uuid: 2ef47d9d945a4eacb302729c2913cc88
          name: Queues
          key: 'crashq.queues["{$CRASHQ.NODES}"]'
          delay: 1m
          item_prototypes:
            - uuid: 172921804feb47798ab015d2c3a1cf38
              name: 'Ready messages of {#QUEUE}'
              key: 'crashq.probe["{$CRASHQ.NODES}",ready,"{#QUEUE}"]'
              delay: 15s
              trigger_prototypes:
                - uuid: 1da0838170414336bad59e35baccd50e
                  name: 'Backlog in {#QUEUE}'
                  expression: 'min(/crashq/crashq.probe["{$CRASHQ.NODES}",ready,"{#QUEUE}"],#2)>{$CRASHQ.READY.MAX}'
                  priority: WARNING
            - uuid: 10e08b6b055d402b8ae46867f83edc10
              name: 'Unacknowledged messages of {#QUEUE}'
              key: 'crashq.probe["{$CRASHQ.NODES}",unacked,"{#QUEUE}"]'
              delay: 15s
            - uuid: 3a7cad536b5e4524b35d44888cecb850
              name: 'Consumers of {#QUEUE}'
              key: 'crashq.probe["{$CRASHQ.NODES}",consumers,"{#QUEUE}"]'
              delay: 15s
