"""Runs and installs other programs for check-clients and check-webhooks."""

import pathlib
import shutil
import ssl
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]


def step(words):
    print(f"==> {words}", flush=True)


def cannot(reason):
    print(f"note: {pathlib.Path(sys.argv[0]).name} can't run here: {reason}", file=sys.stderr)
    sys.exit(77)


def attempt(*command, **options):
    return subprocess.run(
        [str(word) for word in command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        text=True, timeout=900, check=False, **options)


def run(*command, **options):
    """Runs a program. If it fails, this script ends with the program's output."""
    done = attempt(*command, **options)
    if done.returncode != 0:
        sys.exit(f"{done.stdout}error: {pathlib.Path(command[0]).name} ended with "
                 f"{done.returncode}")
    return done.stdout


def install(program, package):
    """Returns whether the program is there now."""
    if not shutil.which(program):
        attempt("bash", "-c", '. "$1" && install_package "$2"', "-",
                ROOT / "scripts" / "prerequisites", package)
    return bool(shutil.which(program))


def require(program, package):
    if not install(program, package):
        cannot(f"{program} is missing (Debian's package {package})")


def make_certificate(folder):
    require("openssl", "openssl")
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
        "-nodes", "-subj", "/CN=node", "-addext", "subjectAltName=IP:127.0.0.1",
        "-keyout", folder / "key.pem", "-out", folder / "certificate.pem")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(folder / "certificate.pem", folder / "key.pem")
    return tls
