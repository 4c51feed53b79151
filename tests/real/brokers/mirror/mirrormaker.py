"""Kills the source of a real MirrorMaker 2, and prints the unmirrored and duplicated messages with crashq's prediction.

All files are in out/mirrormaker. The same command continues after an interrupt, and predicts again after a change of crashq.
"""
import argparse
import base64
import csv
import json
import queue
import shutil
import signal
import socket
import statistics
import struct
import subprocess
import sys
import threading
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import asdict, dataclass
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Message, Producer, TopicPartition

HERE = Path(__file__).resolve().parent
TOP = HERE.parents[3]
OUT = TOP / "out/mirrormaker"
HOST = "127.0.0.1"
TOPIC, MIRRORED_TOPIC, CHECKPOINTS_TOPIC, GROUP = "orders", "east.orders", "east.checkpoints.internal", "worker"
SEND_EVERY_S, COMMIT_EVERY_MS, SESSION_TIMEOUT_MS = 0.02, 1000, 6000  # as in failover.yaml
SYNCS_BEFORE_KILL = 2  # the first one can carry a checkpoint from the mirror's start
WATCH_EVERY_S = 0.05
PATIENCE_S = 300
PREDICTED_RUNS = 40
JAVA = ["java", "-Xms64m", "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
        "-Djava.net.preferIPv4Stack=true", "-Dlog4j2.level=WARN"]


@dataclass(frozen=True)
class Setting:
    sync_s: int | None  # the interval of both checkpoints and group offset syncs; None: group offsets are not synced
    offset_lag_max: int
    delay_s: int  # of east's responses to the mirror
    age_s: int  # from the last sync to the kill; without syncs, from the start of the load


SETTINGS = {
    "off": Setting(None, 100, delay_s=0, age_s=30),
    "10s": Setting(10, 100, delay_s=0, age_s=7),
    "10s-exact": Setting(10, 0, delay_s=0, age_s=7),
    "10s-delayed": Setting(10, 100, delay_s=1, age_s=7),
    "60s": Setting(60, 100, delay_s=0, age_s=30),
    "60s-exact": Setting(60, 0, delay_s=0, age_s=30),
}


@dataclass
class Load:
    """The clients' view until the kill. A message's value is its number, which is also its offset in both sites."""
    confirmed: set[int]
    processed: set[int]
    committed: int = 0
    committed_at_sync: int = 0


@dataclass(frozen=True)
class Measurement:
    unmirrored: int
    duplicated: int
    stale: int | None  # commits between the checkpoint that west's offset came from and the last sync, in messages
    rounded: int | None  # by how many messages that checkpoint's translation rounded down
    lag_median_ms: float
    lag_max_ms: float


# ---- servers ----

def free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        return [stack.enter_context(socket.create_server((HOST, 0))).getsockname()[1] for _ in range(count)]


def java_command(installation: str, *arguments: str | Path) -> list[str | Path]:
    folder = subprocess.check_output([TOP / "tests/brokers", installation], text=True).strip()
    return [*JAVA, "-cp", f"{folder}/libs/*", *arguments]


def write_properties(file: Path, properties: Mapping[str, object]) -> Path:
    file.write_text("".join(f"{name}={value}\n" for name, value in properties.items()))
    return file


@contextmanager
def server(command: list[str | Path], log: Path) -> Iterator[subprocess.Popen[bytes]]:
    with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output) as process:
        try:
            yield process
        finally:
            process.kill()


def broker_command(home: Path, port: int, mirror_port: int, proxy_port: int, controller_port: int) -> list[str | Path]:
    """Formats a cluster of one node. Its second listener advertises the proxy, so that the mirror cannot bypass it."""
    file = write_properties(home.with_suffix(".properties"), {
        "process.roles": "broker,controller", "node.id": 1, "log.dirs": home,
        "controller.quorum.voters": f"1@{HOST}:{controller_port}", "controller.listener.names": "CONTROLLER",
        "listeners": f"PLAINTEXT://{HOST}:{port},MIRROR://{HOST}:{mirror_port},CONTROLLER://{HOST}:{controller_port}",
        "advertised.listeners": f"PLAINTEXT://{HOST}:{port},MIRROR://{HOST}:{proxy_port}",
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,MIRROR:PLAINTEXT,CONTROLLER:PLAINTEXT",
        "offsets.topic.num.partitions": 1, "offsets.topic.replication.factor": 1, "group.initial.rebalance.delay.ms": 0,
        "log.cleaner.dedupe.buffer.size": 2 ** 21, "log.message.timestamp.type": "LogAppendTime",
        "auto.create.topics.enable": str(home.name == "east").lower()})
    cluster_id = base64.urlsafe_b64encode(home.name.encode().ljust(16)).decode().rstrip("=")
    subprocess.run(java_command("kafka", "kafka.tools.StorageTool", "format", "--cluster-id", cluster_id, "--config", file),
                   check=True, stdout=subprocess.DEVNULL)
    return java_command("kafka", "kafka.Kafka", file)


def mirror_command(folder: Path, setting: Setting, east_port: int, west_port: int) -> list[str | Path]:
    properties: dict[str, object] = {
        "clusters": "east,west", "east.bootstrap.servers": f"{HOST}:{east_port}", "west.bootstrap.servers": f"{HOST}:{west_port}",
        "east->west.enabled": "true", "topics": TOPIC, "offset.lag.max": setting.offset_lag_max, "replication.factor": 1,
        # These only save CPU time.
        "emit.heartbeats.enabled": "false", "sync.topic.acls.enabled": "false", "offset.storage.partitions": 1,
        "status.storage.partitions": 1}
    for topic in "checkpoints.topic", "heartbeats.topic", "offset-syncs.topic", "offset.storage", "status.storage", "config.storage":
        properties[f"{topic}.replication.factor"] = 1
    if setting.sync_s is not None:
        properties |= {"sync.group.offsets.enabled": "true", "sync.group.offsets.interval.seconds": setting.sync_s,
                       "emit.checkpoints.interval.seconds": setting.sync_s}
    file = write_properties(folder / "mirror.properties", properties)
    return java_command("mirrormaker", "org.apache.kafka.connect.mirror.MirrorMaker", file)


class Proxy:
    """Forwards requests at once, and responses after `delay_s`."""

    def __init__(self, port: int, target_port: int) -> None:
        self.delay_s = 0
        self.listener, self.target_port = socket.create_server((HOST, port)), target_port
        threading.Thread(target=self.accept, daemon=True).start()

    def close(self) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self) -> None:
        with suppress(OSError):
            while True:
                client, target = self.listener.accept()[0], socket.create_connection((HOST, self.target_port))
                threading.Thread(target=self.receive, args=(client, target, False), daemon=True).start()
                threading.Thread(target=self.receive, args=(target, client, True), daemon=True).start()

    def receive(self, source: socket.socket, sink: socket.socket, is_delayed: bool) -> None:
        chunks = queue.Queue[tuple[float, bytes]]()
        threading.Thread(target=self.send, args=(chunks, sink), daemon=True).start()
        with suppress(OSError):
            while chunk := source.recv(65536):
                chunks.put((time.monotonic() + (self.delay_s if is_delayed else 0), chunk))
        chunks.shutdown()

    def send(self, chunks: queue.Queue[tuple[float, bytes]], sink: socket.socket) -> None:
        with suppress(OSError, queue.ShutDown):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while True:
                due, chunk = chunks.get()
                time.sleep(max(0, due - time.monotonic()))
                sink.sendall(chunk)
        with suppress(OSError):
            sink.shutdown(socket.SHUT_WR)


# ---- clients ----

def until_timeout(goal: str) -> Iterator[float]:
    """Yields the time, for a loop that must reach its goal in time."""
    deadline = time.monotonic() + PATIENCE_S
    while (now := time.monotonic()) < deadline:
        yield now
    sys.exit(f"Timed out waiting for {goal}. The servers' logs are in {OUT}")


def client_options(port: int) -> dict[str, object]:
    return {"bootstrap.servers": f"{HOST}:{port}", "log_level": 0, "reconnect.backoff.max.ms": 500}


def group_consumer(port: int, **options: object) -> Consumer:
    return Consumer(client_options(port) | options | {
        "group.id": GROUP, "auto.offset.reset": "earliest", "auto.commit.interval.ms": COMMIT_EVERY_MS,
        "session.timeout.ms": SESSION_TIMEOUT_MS, "enable.partition.eof": True})


def number(message: Message) -> int:
    return int(message.value() or b"")


def read_to_end(consumer: Consumer) -> list[Message]:
    messages: list[Message] = []
    for _ in until_timeout("the end of a topic"):
        if (message := consumer.poll(1)) is None:
            continue
        if (error := message.error()) is None:
            messages.append(message)
        elif error.code() == KafkaError._PARTITION_EOF:
            break
    return messages


def read_topic(port: int, topic: str) -> list[Message]:
    """Waits until the topic exists."""
    with closing(Consumer(client_options(port) | {"group.id": "reader", "enable.auto.commit": False, "enable.partition.eof": True})) as reader:
        for _ in until_timeout(f"the topic {topic}"):
            if topic in reader.list_topics(timeout=PATIENCE_S).topics:
                break
            time.sleep(0.5)
        reader.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
        return read_to_end(reader)


def synced_offset(watcher: Consumer) -> int:
    """Negative until the first sync. The watcher does not join the group, because MirrorMaker syncs only idle groups."""
    return watcher.committed([TopicPartition(MIRRORED_TOPIC, 0)], timeout=PATIENCE_S)[0].offset


class Workload:
    """A producer and a worker in east."""

    def __init__(self, port: int) -> None:
        self.load, self.sent = Load(set(), set()), 0
        self.confirmed_at_ms: dict[int, int] = {}
        self.producer = Producer(client_options(port) | {"enable.idempotence": True})
        self.worker = group_consumer(port, on_commit=self.note_commit)

    def close(self) -> None:
        self.producer.purge()
        self.producer.flush(1)
        threading.Thread(target=self.worker.close, daemon=True).start()  # it can wait for the dead broker forever

    def note_confirm(self, error: KafkaError | None, message: Message) -> None:
        if error is None:
            self.load.confirmed.add(number(message))
            self.confirmed_at_ms[number(message)] = message.timestamp()[1]

    def note_commit(self, error: KafkaError | None, partitions: list[TopicPartition]) -> None:
        if error is None:
            self.load.committed = partitions[0].offset

    def send(self) -> None:
        self.producer.produce(TOPIC, str(self.sent), on_delivery=self.note_confirm)
        self.sent += 1

    def work(self, timeout_s: float) -> None:
        self.producer.poll(0)
        if (message := self.worker.poll(timeout_s)) is not None and message.error() is None:
            self.load.processed.add(number(message))

    def commit_first_message(self) -> None:
        """MirrorMaker looks for new topics and groups only every ten minutes, so both must exist before it starts."""
        self.send()
        self.producer.flush(PATIENCE_S)
        self.worker.subscribe([TOPIC])
        for _ in until_timeout("the first commit"):
            self.work(0.1)
            if self.load.committed > 0:
                break

    def run_until_kill(self, setting: Setting, watcher: Consumer) -> None:
        send_at = watch_at = synced_at = time.monotonic()
        syncs_left = 0 if setting.sync_s is None else SYNCS_BEFORE_KILL
        offset = synced_offset(watcher)
        for now in until_timeout("MirrorMaker to sync the group's offset"):
            if syncs_left == 0 and now >= synced_at + setting.age_s:
                break
            while send_at <= now:
                self.send()
                send_at += SEND_EVERY_S
            if syncs_left > 0 and now >= watch_at:
                watch_at = now + WATCH_EVERY_S
                if (latest := synced_offset(watcher)) != offset:
                    offset, synced_at, syncs_left = latest, now, syncs_left - 1
                    self.load.committed_at_sync = self.load.committed
            self.work(max(0, send_at - time.monotonic()))


# ---- the experiment ----

def checkpointed_offset(west_port: int, translated: int) -> int:
    """The group's offset in east, in the checkpoint that has this translation. The format is that of Checkpoint.java."""
    checkpoints = [struct.unpack_from(">hqq", message.value() or b"") for message in read_topic(west_port, CHECKPOINTS_TOPIC)]
    return next(int(upstream) for _version, upstream, downstream in checkpoints if downstream == translated)


def fail_over(workload: Workload, west_port: int, offset: int) -> Measurement:
    load, mirrored = workload.load, read_topic(west_port, MIRRORED_TOPIC)
    assert all(number(message) == message.offset() for message in mirrored)
    with closing(group_consumer(west_port)) as worker:
        worker.subscribe([MIRRORED_TOPIC])
        processed_in_west = {number(message) for message in read_to_end(worker)}
    # Message 0 waited for the mirror's start.
    lags_ms = [message.timestamp()[1] - workload.confirmed_at_ms[number(message)] for message in mirrored[1:]
               if number(message) in load.confirmed]
    checkpointed = checkpointed_offset(west_port, offset) if offset >= 0 else None
    return Measurement(
        unmirrored=len(load.confirmed - {number(message) for message in mirrored}),
        duplicated=len(load.processed & processed_in_west),
        stale=None if checkpointed is None else load.committed_at_sync - checkpointed,
        rounded=None if checkpointed is None else checkpointed - offset,
        lag_median_ms=statistics.median(lags_ms), lag_max_ms=max(lags_ms))


def measure(setting: Setting, folder: Path) -> Measurement:
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    east_port, mirror_port, proxy_port, east_controller, west_port, west_spare, west_controller = free_ports(7)
    with ExitStack() as stack:
        east = stack.enter_context(server(broker_command(folder / "east", east_port, mirror_port, proxy_port, east_controller), folder / "east.log"))
        stack.enter_context(server(broker_command(folder / "west", west_port, west_spare, west_spare, west_controller), folder / "west.log"))
        proxy = stack.enter_context(closing(Proxy(proxy_port, mirror_port)))
        workload = stack.enter_context(closing(Workload(east_port)))
        workload.commit_first_message()
        source_port = proxy_port if setting.delay_s > 0 else east_port
        mirror = stack.enter_context(server(mirror_command(folder, setting, source_port, west_port), folder / "mirror.log"))
        for _ in until_timeout("the first mirrored message"):
            if read_topic(west_port, MIRRORED_TOPIC):
                break
        proxy.delay_s = setting.delay_s
        watcher = stack.enter_context(closing(group_consumer(west_port)))
        workload.run_until_kill(setting, watcher)
        for process in east, mirror:
            assert process.poll() is None, f"a server exited early; see {folder}"
            process.kill()
        workload.producer.flush(1)  # collects the confirms that were on their way
        return fail_over(workload, west_port, synced_offset(watcher))


def recorded(name: str, run: int) -> Measurement:
    file = OUT / f"{name}-{run}.json"
    if not file.exists():
        print(f"Measuring {name}, run {run}", file=sys.stderr)
        file.write_text(json.dumps(asdict(measure(SETTINGS[name], file.with_suffix("")))) + "\n")
    return Measurement(**json.loads(file.read_text()))


def predict(crashq: Path, name: str) -> dict[str, str]:
    """The range of both measures. It depends only on the setting, and crashq has no key for `offset.lag.max`."""
    setting, out = SETTINGS[name], OUT / f"{name}-predicted"
    kill_s = SYNCS_BEFORE_KILL * (setting.sync_s or 0) + setting.age_s
    changes = {"cluster.standby.delay": f"{setting.delay_s}s", "cluster.standby.offsets": f"{setting.sync_s}s" if setting.sync_s else "24h",
               "faults.power-off1.at": f"{kill_s}s", "faults.kill2.at": f"{kill_s}s", "faults.promote3.at": f"{kill_s + 1}s",
               "duration": f"{kill_s + 60}s"}
    subprocess.run([crashq, "run", HERE / "failover.yaml", "--runs", str(PREDICTED_RUNS), "--out", out, "--force", "--quiet",
                    *(f"--set={key}={value}" for key, value in changes.items())], check=True, stdout=subprocess.DEVNULL)
    with (out / "runs.csv").open() as table:
        rows = list(csv.DictReader(table))
    ranges = {}
    for count in "unmirrored", "duplicated":
        values = [float(row["value"]) for row in rows if row["measure"] == f"messages.{count}"]
        ranges[count] = " to ".join(f"{value:.0f}" for value in sorted({min(values), max(values)}))
    return ranges


def main() -> None:
    parser = argparse.ArgumentParser(prog="run", description=__doc__)
    parser.add_argument("names", nargs="*", choices=SETTINGS, metavar="SETTING", help=f"{', '.join(SETTINGS)} (default: all)")
    parser.add_argument("--crashq", type=Path, default=TOP / "crashq", help="the program that predicts")
    parser.add_argument("--runs", type=int, default=1, help="real runs per setting")
    arguments = parser.parse_args()
    if not arguments.crashq.is_file():
        parser.error(f"{arguments.crashq} does not exist; run make first")
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers end, too
    OUT.mkdir(parents=True, exist_ok=True)
    predictions = {name: predict(arguments.crashq.resolve(), name) for name in arguments.names or SETTINGS}
    print("setting\tunmirrored_predicted\tduplicated_predicted", *Measurement.__annotations__, sep="\t")
    for name, prediction in predictions.items():
        for run in range(1, arguments.runs + 1):
            print(name, *prediction.values(), *asdict(recorded(name, run)).values(), sep="\t", flush=True)


if __name__ == "__main__":
    main()
