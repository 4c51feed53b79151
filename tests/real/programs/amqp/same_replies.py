"""Sends seeded random commands to two brokers, and compares their replies with all fields, texts and properties.

Usage: same_replies.py PORT PORT FIRST_SEED SEEDS

After each command it also compares the length and the consumers of each queue. Brokers work asynchronously, so it asks
again until they agree or its patience ends.

The commands avoid only the races in which RabbitMQ itself gives different replies:

- A channel consumes only from its own queue, with one consumer, and only one queue has dead letters.
- The channels of a connection, which close in any order, hold no messages of the same queue, except dead letters.
- A transaction has either publishes or answers, because an answer can overtake a publish on its way to the queue.
"""
import collections
import random
import re
import socket
import sys
import time

from pika import frame, spec
from pika.spec import Basic, Channel, Confirm, Connection, Exchange, Queue, Tx

STEPS = 100
PATIENCE_S = 20
CHANNELS = [(0, 1), (0, 2), (1, 1)]  # connection and channel
PROBE = 9


class Client:
    """A connection that opens itself and its channels again after an error."""

    def __init__(self, port):
        self.port = port
        self.events = collections.defaultdict(list)
        self.connect()

    def connect(self):
        self.socket = socket.create_connection(('127.0.0.1', self.port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.stream = self.socket.makefile('rb')
        self.channels = {0: None}
        self.socket.sendall(frame.ProtocolHeader().marshal())
        self.read()
        self.send(0, Connection.StartOk({'capabilities': {'consumer_cancel_notify': True}}, response='\0guest\0guest'))
        self.read()
        self.send(0, Connection.TuneOk(2047, 131072, 0))
        self.send(0, Connection.Open())
        self.read()

    def close(self):
        self.call(0, Connection.Close(200, '', 0, 0))
        self.stream.close()
        self.socket.close()

    def read(self):
        head = self.stream.read(7)
        return frame.decode_frame(head + self.stream.read(int.from_bytes(head[3:], 'big') + 1))[1]

    def state(self, channel):
        if channel not in self.channels:
            self.channels[channel] = {'tags': [], 'consumer': None, 'transacts': False, 'confirmed': set(),
                                      'uncommitted': set()}
            self.call(channel, Channel.Open())
        return self.channels[channel]

    def send(self, channel, method, properties=None, body=b''):
        self.state(channel)
        frames = [frame.Method(channel, method)]
        frames += [frame.Header(channel, len(body), properties)] if properties else []
        frames += [frame.Body(channel, body)] if body else []
        self.socket.sendall(b''.join(each.marshal() for each in frames))

    def described(self, method):
        fields = dict(vars(method), method=method.NAME)
        if 'reply_text' in fields:
            fields['reply_text'] = re.sub('\n *', '', method.reply_text)  # Erlang folds long terms
        if spec.has_content(method.INDEX):
            header = self.read()
            fields.update({name: value for name, value in vars(header.properties).items() if value is not None})
            fields['body'] = self.read().fragment if header.body_size else b''
            for death in fields.get('headers', {}).get('x-death', []):
                del death['time']
        return fields

    def remember(self, channel, method):
        state = self.channels[channel]
        if isinstance(method, (Basic.Deliver, Basic.GetOk)):
            state['tags'].append(method.delivery_tag)
        elif isinstance(method, (Basic.ConsumeOk, Basic.CancelOk, Basic.Cancel)):
            state['consumer'] = method.consumer_tag if isinstance(method, Basic.ConsumeOk) else None
        elif isinstance(method, Tx.SelectOk):
            state['transacts'] = True
        elif isinstance(method, Channel.Close):
            self.send(channel, Channel.CloseOk())
        elif isinstance(method, Connection.Close):
            self.send(0, Connection.CloseOk())
            self.connect()
        if isinstance(method, (Channel.Close, Channel.CloseOk)):
            del self.channels[channel]

    def call(self, channel, request):
        """Returns the reply or the error. All that arrives before it goes to `events`."""
        self.send(channel, request)
        while True:
            got = self.read()
            number, method, fields = got.channel_number, got.method, self.described(got.method)
            self.remember(number, method)
            if isinstance(method, (Basic.Ack, Basic.Nack)):
                tags = set(range(1 if method.multiple else method.delivery_tag, method.delivery_tag + 1))
                self.events[number, method.NAME] += sorted(tags - self.channels[number]['confirmed'])
                self.channels[number]['confirmed'] |= tags
            elif isinstance(method, (Basic.Deliver, Basic.Return, Basic.Cancel)) or number not in (0, channel):
                self.events[number, method.NAME].append(fields)
            else:
                return fields

    def perform(self, channel, method, *content):
        state = self.state(channel)
        if isinstance(method, (Tx.Commit, Tx.Rollback)):
            state['uncommitted'].clear()
        elif state['transacts'] and not method.synchronous:
            state['uncommitted'].add('publish' if content else 'answer')
        if method.synchronous:
            return self.call(channel, method)
        self.send(channel, method, *content)
        return self.call(channel, Channel.Flow(True))


class Commands:
    """Mostly valid commands about a few names."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.calm = self.chance(0.5)  # few errors, so that a channel lives long and holds many messages
        self.transacts = self.chance(0.3)
        self.queues = [self.pick('classic', 'quorum') + f'{seed}.{i}' for i in range(len(CHANNELS))]
        self.graves = f'graves{seed}'
        self.exchanges = [f'x{seed}.{i}' for i in range(3)]
        self.usual = {name: self.queue_declare(name) for name in self.queues}
        self.usual.update({name: self.exchange_declare(name) for name in self.exchanges})
        self.bindings, self.speaks = [], None

    def chance(self, share):
        return self.random.random() < share

    def pick(self, *choices):
        return self.random.choice(choices)

    def some(self, share, choices):
        return {name: self.pick(*values) for name, values in choices.items() if self.chance(share)}

    def queue(self):
        if self.calm and self.chance(0.6):
            return self.queues[0]
        return self.pick('absent', '') if self.chance(0.05) else self.pick(*self.queues)

    def exchange(self):
        return self.pick('absent', '', 'amq.topic', 'amq.new') if self.chance(0.1) else self.pick(*self.exchanges)

    def key(self):
        return self.pick('', 'a', 'a', 'b', 'a.b', 'a.*', '#', '#.b', 'a..b')

    def headers(self):
        return self.some(0.4, {'kind': ['a', 1, 2**40, None], 'size': [1, True], 'x-zone': ['a', 'b']})

    def queue_declare(self, name):
        arguments = self.some(0.2, {'x-max-length': [1, 3], 'x-max-length-bytes': [12], 'x-max-priority': [5],
                                     'x-overflow': ['drop-head', 'reject-publish', 'reject-publish-dlx'],
                                     'x-message-ttl': [10**7], 'x-expires': [10**7], 'unknown': [1],
                                     'x-single-active-consumer': [True]})
        if name.startswith('quorum'):
            arguments.pop('x-max-priority', None)
            arguments.update({'x-queue-type': 'quorum', **self.some(0.5, {'x-delivery-limit': [1, 2]})})
        if name == self.queues[0]:
            arguments.update({'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': self.graves})
        if self.calm:
            return Queue.Declare(queue=name, durable=True, arguments=arguments)
        return Queue.Declare(queue=name, durable=self.chance(0.9), exclusive=self.chance(0.1),
                             auto_delete=self.chance(0.1), arguments=arguments)

    def queue_misdeclare(self):
        name, value = self.pick(('x-expires', 0), ('x-message-ttl', -1), ('x-max-length', 'many'), ('x-overflow', 'a'),
                                ('x-max-priority', 256), ('x-queue-type', 'a'), ('x-dead-letter-routing-key', 'a'),
                                ('x-dead-letter-exchange', 1), ('x-delivery-limit', 3), ('x-max-age', '1D'),
                                ('x-single-active-consumer', 1), ('x-message-ttl', 2**50))
        return Queue.Declare(queue=self.pick('absent', 'absent', 'amq.new'), durable=True, arguments={name: value})

    def exchange_declare(self, name):
        return Exchange.Declare(exchange=name, type=self.pick(*['direct', 'fanout', 'topic', 'headers'] * 5, 'no type'),
                                durable=self.chance(0.8), auto_delete=self.chance(0.1), internal=self.chance(0.05),
                                arguments=self.some(0.2, {'alternate-exchange': self.exchanges}))

    def bind(self):
        arguments = {**self.headers(), **self.some(0.5, {'x-match': ['all', 'any', 'all-with-x', 'any-with-x', 'no']})}
        kind, target = (Queue, self.queue()) if self.chance(0.75) else (Exchange, self.pick(*self.exchanges))
        self.bindings.append((kind, (0, target, self.exchange(), self.key()), arguments))
        return kind.Bind(*self.bindings[-1][1], arguments=arguments)

    def unbind(self):
        kind, ends, arguments = self.pick(*self.bindings)
        return kind.Unbind(*ends, arguments=arguments if self.chance(0.8) else {})

    def publish(self):
        exchange, key = ('', self.queue()) if self.chance(0.8 if self.calm else 0.5) else (self.exchange(), self.key())
        headers = {**self.headers(), **self.some(0.08, {'CC': [['a'], self.queues], 'BCC': [['b'], self.queues]})}
        properties = self.some(0.4, {'delivery_mode': [1, 2], 'priority': [0, 3, 9], 'message_id': ['id'],
                                     'headers': [headers], 'expiration': ['10000000']})
        properties.update(self.some(0.01, {'user_id': ['guest', 'other'], 'expiration': ['-1', 'soon', '5s'],
                                           'headers': [{'CC': 'a'}], 'reply_to': ['amq.rabbitmq.reply-to']}))
        return (Basic.Publish(0, exchange, key, self.chance(0.5)), spec.BasicProperties(**properties),
                b'' if self.chance(0.05) else b'%d' % self.random.randrange(10**5))

    def get(self, queue):
        of_sibling = {CHANNELS[0]: ('', self.queues[1]), CHANNELS[1]: ('', self.queues[0], self.queues[2])}
        return Basic.Get(0, queue, no_ack=self.chance(0.2) or queue in of_sibling.get(self.speaks, ()))

    def consume(self, queue, state):
        if state['consumer']:
            return Basic.Cancel(state['consumer'])
        return Basic.Consume(0, queue, self.pick('a', 'b', 'b'), exclusive=self.chance(0.1), no_ack=self.chance(0.2))

    def answer(self, tags):
        if not tags and self.chance(0.9):
            return self.get(self.queue())
        tag, multiple = self.pick(*tags or [0, 99]), self.chance(0.3)
        method = self.pick(Basic.Ack(tag, multiple), Basic.Nack(tag, multiple, self.chance(0.7)),
                           Basic.Reject(tag, self.chance(0.7)))
        tags[:] = [other for other in tags if other > tag or (other < tag and not getattr(method, 'multiple', False))]
        return method

    def speaker(self):
        """A channel and its own queue."""
        pairs = list(zip(self.queues, CHANNELS))
        own_queue, self.speaks = pairs[0] if self.calm and self.chance(0.6) else self.pick(*pairs)
        return own_queue, self.speaks

    def opening(self):
        return [Queue.Declare(queue=self.graves, durable=True), *self.usual.values(), *(self.bind() for _ in range(5))]

    def next(self, own_queue, state):
        usual = [
            (0 if 'answer' in state['uncommitted'] else 30, self.publish),
            (0 if 'publish' in state['uncommitted'] else 14, lambda: self.answer(state['tags'])),
            (12, lambda: self.get(self.pick(self.queue(), self.queue(), self.graves))),
            (10, lambda: self.consume(own_queue, state)),
            (3, lambda: Basic.Qos(0, self.pick(0, 1, 2))),
            (2, lambda: self.pick(Basic.Recover(True), Channel.Close(200, '', 0, 0))),
            (12 if state['transacts'] else 0, lambda: self.pick(Tx.Commit(), Tx.Commit(), Tx.Commit(), Tx.Rollback())),
            (15 if self.transacts and not state['transacts'] else 0, Tx.Select),
        ]
        others = [
            (6, lambda: self.pick(*self.usual.values())),
            (5, self.bind),
            (3, self.unbind),
            (3, lambda: self.pick(Confirm.Select(), Confirm.Select(), Tx.Select())),
            (0.5, lambda: self.pick(Tx.Commit(), Tx.Rollback())),
            (2, lambda: self.queue_declare(self.pick(*self.queues))),
            (2, lambda: self.exchange_declare(self.pick(*self.exchanges, '', 'amq.topic', 'amq.new'))),
            (1, self.queue_misdeclare),
            (1, lambda: Exchange.Declare(exchange=self.exchange(), type='', passive=True)),
            (1, lambda: Exchange.Delete(0, self.exchange(), self.chance(0.5))),
            (1, lambda: Queue.Delete(0, self.queue(), self.chance(0.3), self.chance(0.3))),
            (1, lambda: Queue.Purge(0, self.queue())),
            (0.3, lambda: self.pick(Channel.Flow(False), Basic.Qos(1), Basic.Recover(False), Channel.Open())),
        ]
        weighted = usual + [(weight / 5 if self.calm else weight, make) for weight, make in others]
        return self.random.choices([make for _, make in weighted], [weight for weight, _ in weighted])[0]()


def view(clients, queues):
    counts = [clients[0].call(PROBE, Queue.Declare(queue=name, passive=True)) for name in queues]
    for connection, channel in CHANNELS:
        clients[connection].call(channel, Channel.Flow(True))
    return [*counts, *(dict(client.events) for client in clients)]


def difference(brokers, queues):
    """None once the brokers have agreed twice in a row."""
    deadline, agreed = time.monotonic() + PATIENCE_S, 0
    while agreed < 2:
        views = [view(clients, queues) for clients in brokers]
        different = [pair for pair in zip(*views) if pair[0] != pair[1]]
        agreed = 0 if different else agreed + 1
        if different and time.monotonic() > deadline:
            return different[0]
        time.sleep(0.02 if different else 0)
    return None


def agree(ports, seed, seen):
    commands, story, different = Commands(seed), [], None
    brokers = [[Client(port), Client(port)] for port in ports]
    queues, opening = [*commands.queues, commands.graves], commands.opening()
    while len(story) < STEPS and not different:
        own_queue, (connection, channel) = commands.speaker()
        command = opening.pop(0) if opening else commands.next(own_queue, brokers[0][connection].state(channel))
        command = command if isinstance(command, tuple) else (command,)
        replies = [clients[connection].perform(channel, *command) for clients in brokers]
        different = replies if replies[0] != replies[1] else difference(brokers, queues)
        story.append(f'{connection}.{channel} {command} -> {replies[1]}')
        seen.update([replies[0]['method'], *(name for client in brokers[0] for _, name in client.events)])
        for client in brokers[0] + brokers[1]:
            client.events.clear()
    for client in brokers[0] + brokers[1]:
        for method in [Queue.Delete(0, name) for name in queues] + [Exchange.Delete(0, x) for x in commands.exchanges]:
            client.call(PROBE, method)
        client.close()
    if different:
        print(*story, f'seed {seed} differs:', *(f'  {port}: {got}' for port, got in zip(ports, different)), sep='\n')
    return not different


def main():
    *ports, first, count = map(int, sys.argv[1:])
    seen = collections.Counter()
    agreed = sum(agree(ports, seed, seen) for seed in range(first, first + count))
    print(f'{agreed} of {count} sequences of {STEPS} commands agree:', dict(seen))
    sys.exit(agreed != count)


if __name__ == '__main__':
    main()
