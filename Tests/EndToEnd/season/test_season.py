#!/usr/bin/env python3
"""Usage: scripts/check-season [--help] [--base-port P]

Plays a theatre's season and a shop's month through the API, as two organizations on one cluster
whose leader is killed. Then compares its own books with the seat maps, orders, door lists, ledgers,
/changes and the payment provider, seat by seat and buyer by buyer. Takes less than a minute.

  --base-port P   default 8900: the cluster's, as for scripts/cluster

With HOLDFAST_BINARY set, the script uses it and builds nothing. Exits with 0 if all figures agree,
and with 77 if Python is older than version 3.11."""

import argparse
import os
import signal
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
os.environ.setdefault("HOLDFAST_BUILD", "release")
sys.path += [str(ROOT / "scripts/season-parts"), str(ROOT / "Sources/Clients")]


def check(folder: Path, base_port: int) -> None:
    import audit
    from calls import Cluster
    from stories import Shop, Theatre

    cluster = Cluster(ROOT / "scripts/cluster", folder, base_port)
    try:
        cluster.do("up")
        theatre, shop = Theatre(cluster), Shop(cluster)
        for scene in (theatre.presale, shop.first_weeks, theatre.public_sale, shop.stolen_key,
                      theatre.evening, theatre.cancellations, theatre.moved_show, shop.erasure):
            print(f"==> {scene.__doc__}", flush=True)
            scene()
        print()
        if faults := audit.compare(theatre) + audit.compare(shop):
            sys.exit("\n".join(f"error: {fault}" for fault in faults))
        audit.check_apart(theatre, shop)
        audit.check_apart(shop, theatre)
        audit.check_erased(shop, theatre)
    finally:
        if folder.exists():
            cluster.do("down")
    print("==> all figures agree")


def main() -> None:
    if {"--help", "-h"} & set(sys.argv):
        print(__doc__)
        return
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--base-port", type=int, default=8900)
    options = parser.parse_args()
    if sys.hexversion < 0x030B0000:
        print("note: check-season can't run here: Python is older than 3.11", file=sys.stderr)
        sys.exit(77)
    # So that the cluster ends, too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with tempfile.TemporaryDirectory(prefix="holdfast-season.") as folder:
        check(Path(folder) / "cluster", options.base_port)


main()
