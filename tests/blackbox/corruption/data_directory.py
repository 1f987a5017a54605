# SPDX-License-Identifier: Apache-2.0
"""Corrupts the files of a storage node as tests/sim/corruption.h does, and reads its logs."""

import contextlib
import string
from collections import defaultdict
from pathlib import Path
from random import Random

SECTOR, BLOCK = 512, 4096
# A batch's offset, length and leader epoch, which its checksum does not cover.
UNCHECKED_BYTES = 16
WEIGHTS = {".log": 6, "journal": 6, ".batchindex": 2}
KINDS = (
    "flipped bit",
    "zeroed sector",
    "random sector",
    "lost write",
    "misdirected write",
    "short file",
    "missing file",
)


def draw_late(random: Random, positions: list[int]) -> int:
    return random.choice(positions[-3:] if random.random() < 0.5 else positions)


def batch_positions(segment: bytes) -> list[int]:
    positions, position = [], 0
    while position + UNCHECKED_BYTES <= len(segment):
        positions.append(position)
        position += 12 + int.from_bytes(segment[position + 8 : position + 12])
    return positions


def changed_sectors(now: bytes, earlier: bytes) -> list[int]:
    padded = earlier.ljust(len(now), b"\0")
    starts = range(0, len(now), SECTOR)
    return [at for at in starts if now[at : at + SECTOR] != padded[at : min(at + SECTOR, len(now))]]


def draw_position(random: Random, path: Path, now: bytes, earlier: bytes) -> int:
    """It prefers the last batches, and what was written since `earlier`."""
    if path.suffix == ".log" and (batches := batch_positions(now)) and random.random() < 0.5:
        return draw_late(random, batches) + random.randrange(UNCHECKED_BYTES)
    recent = changed_sectors(now, earlier) if random.random() < 0.5 else []
    sector = draw_late(random, recent or changed_sectors(now, b"") or [0])
    return random.randrange(sector, min(sector + SECTOR, len(now)))


def overwritten(contents: bytes, position: int, patch: bytes) -> bytes:
    return (contents[:position] + patch + contents[position + len(patch) :])[: len(contents)]


def corrupted(random: Random, kind: str, now: bytes, earlier: bytes, position: int) -> bytes:
    sector, block = position - position % SECTOR, position - position % BLOCK
    match kind:
        case "flipped bit":
            return overwritten(now, position, bytes([now[position] ^ 1 << random.randrange(8)]))
        case "zeroed sector":
            return overwritten(now, sector, bytes(SECTOR))
        case "random sector":
            return overwritten(now, sector, random.randbytes(SECTOR))
        case "lost write" if random.random() < 0.5:
            return earlier
        case "lost write":
            return overwritten(now, block, earlier[block : block + BLOCK].ljust(BLOCK, b"\0"))
        case "misdirected write":
            source = random.choice(changed_sectors(now, b"") or [0])
            return overwritten(now, sector, now[source : source + SECTOR])
        case _:
            return now[:position]


class DataDirectory:
    def __init__(self, path: Path) -> None:
        self.path = path
        self._earlier: dict[Path, bytes] = {}

    def choose_files(self, random: Random) -> None:
        """Up to three, whose writes from now on may be lost. Each kind of file has its share."""
        kinds = defaultdict(list)
        for path in sorted(self.path.rglob("*")):
            if path.is_file() and path.name != "identity":
                kinds[path.name.lstrip(string.digits)].append(path)
        weights = [WEIGHTS.get(kind, 1) for kind in kinds]
        self._earlier = {}
        for paths in random.choices(list(kinds.values()), weights, k=random.randint(1, 3)):
            path = random.choice(paths)
            if random.random() < 0.5:
                path = max(each for each in paths if each.parent == path.parent)
            with contextlib.suppress(FileNotFoundError):
                self._earlier[path] = path.read_bytes()

    def corrupt(self, random: Random) -> list[str]:
        """Corrupts the chosen files that the node has left behind, and says how."""
        done = []
        for path, earlier in self._earlier.items():
            if not path.exists():
                continue
            now, name = path.read_bytes(), path.relative_to(self.path)
            while (kind := random.choice(KINDS)) != "missing file":
                position = draw_position(random, path, now, earlier) if now else 0
                if now and (after := corrupted(random, kind, now, earlier, position)) != now:
                    path.write_bytes(after)
                    done.append(f"{kind} at byte {position} of {len(now)} in {name}")
                    break
            else:
                path.unlink()
                done.append(f"{kind} {name}")
        return done

    def partitions(self) -> set[str]:
        return {path.parent.name for path in self.path.glob("partitions/*/*.log")}

    def log_bytes(self, partition: str) -> int:
        return sum(path.stat().st_size for path in self._segments(partition))

    def log(self, partition: str) -> bytes:
        return b"".join(path.read_bytes() for path in self._segments(partition))

    def _segments(self, partition: str) -> list[Path]:
        return sorted((self.path / "partitions" / partition).glob("*.log"))
