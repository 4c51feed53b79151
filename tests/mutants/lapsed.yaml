name: a follower loses its leader while it forwards publishes, which then get no answer
duration: 5s
cluster: {nodes: 3, routing: forward}
network: {latency: exponential(5ms)}
queues: {orders: {replication: quorum, unavailable: no-responders}}
producers: {web: {queue: orders, count: 3, rate: 200/s, retry: {timeout: 10s}}}
consumers: {worker: {queue: orders}}
faults: [{at: 2s, kill: leader of orders, restart: 1s}]
