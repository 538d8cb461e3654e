"""What a power cut can do to a log."""


def tear_a_write(folder):
    """Leaves the beginning of a record at the end of a stopped node's log."""
    path = max((folder / "wal").glob("*.wal"))
    segment = path.read_bytes()
    end = -(-len(segment.rstrip(b"\0")) // 8) * 8
    path.write_bytes(segment[:end] + b"unfinished write" * 4 + segment[end + 64 :])
