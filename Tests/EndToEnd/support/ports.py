"""Free loopback ports, which other tests that run at the same time leave alone.

All are below 32768, where the kernel begins to choose ports for outgoing connections."""

import contextlib
import socket
from collections.abc import Iterator, Sequence

# A cluster uses up to this many ports from its base port, and from 1000, 2000 and 3000 above.
WIDTH = 40
CLUSTER_OFFSETS = [start + place for start in range(0, 4000, 1000) for place in range(WIDTH)]
BASE_PORTS = [*range(20_000, 21_000, WIDTH), *range(24_000, 25_000, WIDTH)]
SINGLE_PORTS = range(28_000, 30_000)

held_until_exit: list[socket.socket] = []


def reserve(candidates: Sequence[int], offsets: Sequence[int]) -> tuple[int, socket.socket]:
    """Returns a port and its lock: an abstract socket, which is released when its process ends."""
    for port in candidates:
        lock = socket.socket(socket.AF_UNIX)
        try:
            lock.bind(f"\0holdfast-port-{port}")
            for offset in offsets:
                socket.create_server(("127.0.0.1", port + offset)).close()
        except OSError:
            lock.close()
        else:
            return port, lock
    raise AssertionError(f"no port from {candidates[0]} to {candidates[-1]} is free")


@contextlib.contextmanager
def reserve_base_port() -> Iterator[int]:
    port, lock = reserve(BASE_PORTS, CLUSTER_OFFSETS)
    with lock:
        yield port


def free_port() -> int:
    port, lock = reserve(SINGLE_PORTS, [0])
    held_until_exit.append(lock)
    return port
