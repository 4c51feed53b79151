name: a node stops while acknowledgements are in its memory
duration: 1s
cluster: {nodes: 1, verify: true}
queues: {q: {ack-buffer: {size: 1000, interval: 400ms, when-empty: false}}}
producers: {p: {queue: q, rate: 100/s}}
consumers: {c: {queue: q}}
faults: [{at: 700ms, stop: n1, restart: 10ms}]
