name: two of three brokers die, and the controller elects the third
duration: 20s
drain: {heal: none}
cluster: {nodes: 3, controllers: 1, fencing: true, notice-kills: by-detector, detector: {timeout: 200ms}}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, rate: 20/s}}
consumers: {worker: {queue: orders}}
faults: [{at: 1s, kill: [n1, n2]}]
check: {messages: 1, power-offs: 0, disconnects: 0, suspicions: 0, timeouts: 0, for: 5s, kills: 2}
