cluster: {nodes: 3}
queues: {orders: {}}
producers: {web: {queue: orders, rate: 200/s}}
consumers: {worker: {queue: orders}}
faults:
  - {at: 1s, chaos: {}}
  - {every: 1s, failures: {mtbf: 1h}}
  - {chaos: {weights: {kil: 2}}}
  - {chaos: {weights: {kill: -2}, rate: 2}}
  - {chaos: {mtbf: 1h}, for: 3s}
  - {chaos: all}
  - {failures: {of: consumer worker, kind: power-off}}
  - {failures: {of: n4, mtbf: 0s, kind: explode}}
  - {failures: {}, restart: 3s, from: 70s}
  - {failures: {kind: pause, wipe: 5%}}
  - {failures: {of: consumer worker, wipe: 5%}}
  - {failures: {kind: cut, of: n1}}
