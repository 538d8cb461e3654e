"""The rules for marks, which `scripts/bench platform --help` explains.

Each returns the reason for a mark, or an empty text."""

from dataclasses import dataclass

# Work that follows the node's size grows tenfold. Colder caches stay well below this.
GROWTH_MAX = 3
# A timer may fire during a request. The longest step is a maximum, so it varies more.
REQUEST_NOISE_MS, STEP_NOISE_MS = 0.3, 2
# A command that reads the whole ledger once varies by a second, which is spread over its lines.
FILE_NOISE_MS = 2000
STEP_MS_MAX = 10
TASK_REQUESTS_MAX, TASK_BYTES_MAX = 15, 1_000_000
PRICES_MIB_MAX = 96


@dataclass
class Cost:
    """One request's processor time, and its answer."""

    ms: float
    bytes: int
    has_more: bool = False


@dataclass
class Traffic:
    """What a task has asked for."""

    requests: int = 0
    rows: int = 0
    bytes: int = 0
    is_capped: bool = False


def of_time(small_ms: float, large_ms: float, noise_ms: float = REQUEST_NOISE_MS) -> str:
    return "grows" if large_ms > GROWTH_MAX * small_ms + noise_ms else ""


def of_request(small: Cost, large: Cost) -> str:
    if large.has_more and not small.has_more:
        return ""
    return of_time(small.ms * max(1, large.bytes / max(1, small.bytes)), large.ms)


def of_step(small_ms: float, large_ms: float) -> str:
    if max(small_ms, large_ms) > STEP_MS_MAX:
        return f"over {STEP_MS_MAX} ms"
    return of_time(small_ms, large_ms, STEP_NOISE_MS)


def of_task(small: Traffic, large: Traffic) -> str:
    if large.requests > TASK_REQUESTS_MAX or large.bytes > TASK_BYTES_MAX:
        return "too much"
    return "grows" if large.requests > small.requests or large.rows > small.rows else ""
