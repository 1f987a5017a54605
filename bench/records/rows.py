# SPDX-License-Identifier: Apache-2.0
"""The rows of records.py: what each runs, its floor and its aims."""

import dataclasses
import re
from collections.abc import Callable

import everyday
import floor
import long_rounds
import rounds
from everyday import CPU_PER_RECORD, P50, P99, Traffic
from report import Aim
from rounds import CPU_PER_GB, CPU_PER_REQUEST, THROUGHPUT, Figures, Rounds


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    nodes: int
    one_round: Callable[[Rounds], Figures]
    # Kafka is warm when this figure is steady. Without one, the row needs no warm-up.
    steady_figure: str | None = None
    # Whether the lean client runs it too. The aims are then for that client.
    has_lean_client: bool = False
    floors: tuple[floor.Variant, ...] = ()
    aims: tuple[Aim, ...] = ()
    # With a lean client: the least that librdkafka should reach, as a multiple of Kafka's rate.
    librdkafka_ratio_min: float = 1
    # Other rows continue with the clusters of the row before, whose JVMs are warm.
    needs_fresh_clusters: bool = False
    # A second round would find what the first has left, or one round is long enough.
    is_run_once: bool = False
    needs_kafka_client: bool = False
    is_weir_only: bool = False
    # The row chooses its client itself.
    fixed_client: str | None = None
    # A round takes Kafka half a minute, so it runs a third as many.
    is_slow_for_kafka: bool = False
    # Other rows run only if --rows selects them.
    is_default: bool = True

    def aims_for(self, client: str) -> tuple[Aim, ...]:
        if client == "weir":
            return ()
        return (
            (Aim(THROUGHPUT, at_least=self.librdkafka_ratio_min),)
            if self.has_lean_client and client != "lean" and not self.is_weir_only
            else self.aims
        )


def throughput(
    name: str,
    nodes: int,
    one_round: Callable[[Rounds], Figures],
    floors: tuple[floor.Variant, ...],
    *aims: Aim,
    needs_kafka_client: bool = False,
) -> Row:
    return Row(
        name,
        nodes,
        one_round,
        steady_figure=THROUGHPUT,
        has_lean_client=True,
        floors=floors,
        aims=aims,
        needs_kafka_client=needs_kafka_client,
    )


def latency(
    name: str,
    one_round: Callable[[Rounds], Figures],
    floors: tuple[floor.Variant, ...],
    *aims: Aim,
    is_default: bool = True,
) -> Row:
    # A p99 varies by more than the warm-up's tolerance even when the JVM is warm.
    return Row(
        name,
        3,
        one_round,
        steady_figure=CPU_PER_REQUEST,
        floors=floors,
        aims=aims,
        is_default=is_default,
    )


def steady(name: str, nodes: int, traffic: Traffic, *aims: Aim) -> Row:
    return Row(
        name,
        nodes,
        lambda on: everyday.steady(on, traffic),
        steady_figure=CPU_PER_RECORD,
        floors=(
            floor.journaled(traffic.partitions) if traffic.weir_flushes else floor.BUFFERED_FOR_LONG
        ),
        aims=aims,
        needs_kafka_client=True,
    )


def failover(name: str, with_controller: bool, ratio_max: float) -> Row:
    return Row(
        name,
        3,
        lambda on: on.kill(with_controller),
        aims=(Aim(rounds.LONGEST_WAIT, at_most=ratio_max),),
        is_slow_for_kafka=True,
    )


def perf_test(record_bytes: int, records: int) -> Row:
    return Row(
        f"kafka-producer-perf-test, three nodes, {record_bytes:,} bytes",
        3,
        lambda on: long_rounds.producer_perf_test(on, record_bytes, records),
        steady_figure=long_rounds.RECORD_RATE,
        aims=(Aim(long_rounds.RECORD_RATE, at_least=1),),
        fixed_client="java",
    )


def with_retention(row: Row) -> Row:
    """The same load beside a floor that also creates and deletes segments, with direct I/O."""
    plain = row.floors[-1]
    variant = (
        dataclasses.replace(plain, segment_bytes=Traffic(0, plain.partitions).segment_bytes)
        if plain.partitions
        else dataclasses.replace(plain, replaces_files=True)
    )
    return dataclasses.replace(
        row,
        name=f"a floor with retention, {row.name}",
        floors=(variant,),
        aims=(),
        is_weir_only=True,
        is_default=False,
    )


REPLAY_AIMS = (Aim(THROUGHPUT, at_least=1), Aim(CPU_PER_GB, at_most=1))
SINGLE_RECORDS = Traffic(2000, partitions=6, linger_ms=0)

# Memory is measured before the warm-up fills the heap. Kills come last: they leave a cold JVM.
ROWS = [
    Row(
        "idle connections, one node",
        1,
        Rounds.idle,
        is_run_once=True,
        needs_kafka_client=True,
        is_default=False,
    ),
    steady(
        "everyday: one node, cache, 50,000/s, three consumers",
        1,
        Traffic(50_000, partitions=1, consumers=3, weir_flushes=False),
        Aim(P99, at_most=0.7),
    ),
    throughput(
        "one node, 1 KB, acks=all, cache",
        1,
        lambda on: on.fill(1, 1),
        floor.UNSYNCED,
        Aim(THROUGHPUT, at_least=1.1),
        Aim(CPU_PER_GB, at_most=0.4),
    ),
    throughput(
        "one node, 100 bytes, acks=all, cache",
        1,
        lambda on: on.fill(1, 1, record_bytes=100),
        floor.UNSYNCED,
        Aim(THROUGHPUT, at_least=1.1),
    ),
    throughput(
        "one node, 1 KB of JSON in zstd batches, cache",
        1,
        Rounds.fill_compressed,
        floor.UNSYNCED,
        needs_kafka_client=True,
    ),
    throughput(
        "read from the start, 1 KB, one node",
        1,
        Rounds.read,
        floor.UNSYNCED,
        *REPLAY_AIMS,
    ),
    Row(
        "read from the start, beside a floor that verifies checksums",
        1,
        Rounds.read,
        steady_figure=THROUGHPUT,
        has_lean_client=True,
        floors=floor.VERIFYING,
        is_weir_only=True,
    ),
    Row(
        "first replay of recent records, one node",
        1,
        Rounds.replay_recent,
        steady_figure=THROUGHPUT,
        floors=floor.BUFFERED,
        aims=REPLAY_AIMS,
        fixed_client="lean",
    ),
    throughput(
        "read old data beside producers, 1 KB, one node",
        1,
        Rounds.catch_up,
        floor.UNSYNCED,
        needs_kafka_client=True,
    ),
    Row(
        "4 threads against 1, one directory, 64 partitions",
        1,
        Rounds.threads,
        aims=(
            Aim(rounds.BUSIEST_THREAD, at_most=35, relative_to=None),
            Aim(rounds.THREADS_CPU_RATIO, at_most=1.15, relative_to=None),
            Aim(rounds.PINNED_THREADS_CPU_RATIO, at_most=1.15, relative_to=None),
        ),
        is_weir_only=True,
        fixed_client="lean",
    ),
    Row("memory of three nodes after 1 GB", 3, Rounds.memory, is_run_once=True, is_default=False),
    throughput(
        "three nodes, 6 partitions, 1 KB, acks=all, cache",
        3,
        lambda on: on.fill(6, 3),
        floor.UNSYNCED,
    ),
    throughput(
        "three nodes, Weir flushing, Kafka not",
        3,
        Rounds.fill_flushing,
        floor.FLUSHED,
        Aim(rounds.WRITE_AMPLIFICATION, at_most=1.2, relative_to=None),
    ),
    Row(
        "sustained for a minute, three nodes, Weir flushing, Kafka not",
        3,
        long_rounds.sustained,
        steady_figure=THROUGHPUT,
        has_lean_client=True,
        floors=floor.FLUSHED_FOR_LONG,
        aims=(Aim(THROUGHPUT, at_least=0.95, relative_to="floor"),),
        librdkafka_ratio_min=1.5,
        is_run_once=True,
    ),
    perf_test(1024, 500_000),
    perf_test(100, 3_000_000),
    latency(
        "latency at 2,000/s, three nodes, cache",
        lambda on: on.pace(6),
        floor.BUFFERED,
    ),
    steady(
        "everyday: three nodes, 2,000/s, linger.ms=0",
        3,
        SINGLE_RECORDS,
        Aim(CPU_PER_RECORD, at_most=0.35),
        Aim(P99, at_most=1.5, relative_to="floor"),
    ),
    steady(
        "everyday: three nodes, 6 partitions, 10,000/s, two consumers",
        3,
        Traffic(10_000, partitions=6, consumers=2),
        Aim(CPU_PER_RECORD, at_most=0.25),
    ),
    steady(
        "everyday: three nodes, 100 partitions, 5,000/s, one consumer",
        3,
        Traffic(5000, partitions=100, consumers=1),
        Aim(CPU_PER_RECORD, at_most=0.25),
        Aim(P50, at_most=0.06),
        Aim(P99, at_most=0.06),
        Aim(CPU_PER_RECORD, at_most=1.2, relative_to="floor"),
        Aim(P99, at_most=1.25, relative_to="floor"),
    ),
    Row(
        "sweep: three nodes, 100 partitions, a consumer group",
        3,
        everyday.sweep,
        floors=floor.journaled(100)[1:],
        aims=(
            Aim(everyday.HIGHEST_RATE, at_least=4),
            Aim(everyday.HIGHEST_RATE, at_least=0.85, relative_to="floor"),
        ),
        is_run_once=True,
        needs_kafka_client=True,
    ),
    Row(
        "cost of one record: three nodes, 500/s, linger.ms=0",
        3,
        lambda on: everyday.cost(on, dataclasses.replace(SINGLE_RECORDS, rate=500)),
        floors=floor.journaled(6)[1:],
        is_run_once=True,
        needs_kafka_client=True,
        is_default=False,
    ),
    latency(
        "latency at 2,000/s, three nodes, both flushing",
        lambda on: on.pace(6, flushes=True),
        floor.journaled(6),
        is_default=False,
    ),
    Row(
        "latency from producer to consumer at 2,000/s, three nodes, cache",
        3,
        lambda on: on.pace(6, end_to_end=True),
        steady_figure=CPU_PER_REQUEST,
        needs_kafka_client=True,
        is_default=False,
    ),
    # Weir creates a partition's directory with its first record, which the first seconds cover.
    Row(
        "latency at 10,000/s, 1,000 partitions, Weir flushing, Kafka not",
        3,
        lambda on: on.pace(1000, flushes=on.is_weir, rate=10_000, warm_seconds=8),
        steady_figure=CPU_PER_REQUEST,
        is_default=False,
    ),
    failover("kill -9 of a leader", with_controller=False, ratio_max=0.03),
    failover("kill -9 of a leader and the active controller", with_controller=True, ratio_max=0.05),
    Row(
        "kill -9 and restart with 10,000 partitions",
        1,
        Rounds.restart,
        needs_fresh_clusters=True,
        is_default=False,
    ),
]
ROWS += [with_retention(row) for row in ROWS if re.search("sustained|100 partitions", row.name)]
SOAK = Row("soak", 3, Rounds.soak, is_run_once=True)
