name: two queues are bound with different values of one header
duration: 2s
queues: {mails: {}, faxes: {}}
exchanges: {post: {type: headers}}
bindings:
  - {exchange: post, queue: mails, arguments: {kind: mail}}
  - {exchange: post, queue: faxes, arguments: {kind: fax}}
producers: {web: {exchange: post, headers: {kind: mail}, rate: 10/s}}
