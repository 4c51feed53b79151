name: the last confirms of a journal wait for a small send window
model: journal
duration: 5s
cluster: {nodes: 3, sizes: {window: 4}}
queues: {orders: {}}
producers: {web: {queue: orders, every: 10ms, messages: 300, retry: {timeout: never}}}
network: {latency: 1ms}
faults:
  - {at: 1s, kill: leader of orders, restart: 100ms}
  - {at: 2700ms, cut: leader of orders -> producer web, for: 1s}
