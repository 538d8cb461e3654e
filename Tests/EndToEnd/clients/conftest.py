#!/usr/bin/env python3
"""Usage: scripts/check-clients [--help] [--base-port P] [--only PART] [--language NAME]

Tests the clients in Python and TypeScript. Takes one to two minutes. The parts are:

  rules   the rules for retries, against nodes that answer from a script
  sale    sales on a cluster whose leader is killed: each buyer must have one order and one charge
  lint    ruff and mypy, which come from PyPI into a temporary folder, and Debian's eslint. A linter
          that can't be installed is left out with a note

Node.js, TypeScript, eslint and openssl are installed with apt-get if they are missing. TypeScript
is always compiled with --strict.

  --base-port P     default 8900: the cluster's, as for scripts/cluster. The tests' own servers
                    are on P+11…P+23
  --only PART       run only this part
  --language NAME   test only the client in python or typescript

With HOLDFAST_BINARY set, the script uses it and builds nothing. Exits with 0 if all checks pass,
and with 77 if this machine can't run them."""

import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import signal
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parent.parent
os.environ.setdefault("HOLDFAST_BUILD", "release")
CLIENTS = ROOT / "Sources" / "Clients"
PARTS = ROOT / "scripts" / "clients-parts"
sys.path += [str(PARTS), str(ROOT / "scripts" / "pages-parts")]
from commands import attempt, cannot, install, make_certificate, require, run, step  # noqa: E402

# With versions, so that a new rule in a linter fails no commit that was fine before.
TOOLS = ["ruff==0.17.8", "mypy==2.5.0"]
ESLINT = pathlib.Path("/usr/share/nodejs/eslint/bin/eslint.js")
ESLINT_RULES = """{"extends": "eslint:recommended", "parserOptions": {"sourceType": "module"},
    "env": {"es2020": true, "browser": true}, "globals": {"structuredClone": "readonly"},
    "rules": {"eqeqeq": "error"}}"""


def compile_typescript(folder, target):
    """Returns the path of the module."""
    run("tsc", "--strict", "--noUncheckedIndexedAccess", "--exactOptionalPropertyTypes",
        "--noImplicitOverride", "--noUnusedLocals", "--noUnusedParameters", "--skipLibCheck",
        "--target", target, "--module", "es2020", "--lib", "es2022,dom",
        "--outDir", folder / target, CLIENTS / "holdfast.ts", cwd=folder)
    return (folder / target / "holdfast.js").rename(folder / target / "holdfast.mjs")


def lint_python(folder):
    programs = folder / "tools" / "bin"
    if (attempt(sys.executable, "-m", "venv", folder / "tools").returncode
            or attempt(programs / "python3", "-m", "pip", "install", "-q", *TOOLS).returncode):
        return "note: ruff and mypy can't be installed, so they are left out"
    run(programs / "ruff", "check", "--isolated", "--no-cache", "--line-length", 100,
        "--target-version", "py311", "--select", "E,F,W,I,B,UP,SIM,RET", CLIENTS / "holdfast.py")
    run(programs / "mypy", "--strict", "--cache-dir", folder / "mypy", CLIENTS / "holdfast.py")
    return "ruff and mypy --strict find nothing"


def lint_typescript(folder):
    """Debian's eslint reads neither TypeScript nor new JavaScript, so it gets a translation."""
    if not install(ESLINT, "eslint"):
        return "note: eslint can't be installed, so it is left out"
    (folder / "eslint.json").write_text(ESLINT_RULES)
    run("node", ESLINT, "--no-eslintrc", "--format", "unix", "--config", folder / "eslint.json",
        compile_typescript(folder, "es2019"), cwd=folder,
        env=os.environ | {"NODE_PATH": "/usr/share/nodejs:/usr/lib/nodejs"})
    return "tsc --strict and eslint find nothing"


def driver_command(folder, language):
    if language == "python":
        return [sys.executable, PARTS / "driver.py"]
    require("node", "nodejs")
    require("tsc", "node-typescript")
    if attempt("node", "-e", "fetch").returncode:
        cannot("Node.js is older than version 18")
    return ["node", PARTS / "driver.mjs", compile_typescript(folder, "es2022")]


def check(folder, stack, options):
    import rules
    import sale
    from cluster import Cluster
    from remote import Driver

    parts = [options.only] if options.only else ["rules", "sale", "lint"]
    languages = [options.language] if options.language else ["python", "typescript"]
    step("tools")
    tls = make_certificate(folder)
    commands = {language: driver_command(folder, language) for language in languages}
    # Installing the linters takes as long as the tests, so both go on at once.
    pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor())
    linters = {"python": lint_python, "typescript": lint_typescript}
    verdicts = [pool.submit(linters[name], folder) for name in languages if "lint" in parts]
    cluster = Cluster(ROOT, folder / "cluster", options.base_port)
    stack.callback(cluster.end)
    if "sale" in parts:
        cluster.do("up")
    certificate, stranger = str(folder / "certificate.pem"), options.base_port + 11
    environment = {name: value for name, value in os.environ.items()
                   if not name.lower().endswith("_proxy")} | {
        "PYTHONPATH": str(CLIENTS), "PYTHONDONTWRITEBYTECODE": "1", "SSL_CERT_FILE": certificate,
        "NODE_EXTRA_CA_CERTS": certificate, "http_proxy": f"http://127.0.0.1:{stranger}"}
    for language, command in commands.items():
        driver = Driver(command, environment)
        stack.callback(driver.end)
        if "rules" in parts:
            step(f"{language}: rules")
            rules.run(driver, stranger, tls)
        if "sale" in parts:
            step(f"{language}: sale")
            sale.run(driver, cluster, options.base_port + 21)
    if verdicts:
        step("lint")
    for verdict in verdicts:
        print(verdict.result(), flush=True)


def main():
    if {"--help", "-h"} & set(sys.argv):
        sys.exit(print(__doc__))
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--base-port", type=int, default=8900)
    parser.add_argument("--only", choices=["rules", "sale", "lint"])
    parser.add_argument("--language", choices=["python", "typescript"])
    options = parser.parse_args()
    if sys.version_info < (3, 11):
        cannot("Python is older than version 3.11")
    # So that the cluster ends, too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="holdfast-clients."))
        check(pathlib.Path(folder), stack, options)
    step("all checks passed")


main()
