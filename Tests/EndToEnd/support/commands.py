"""Finds, installs and runs other programs."""

import contextlib
import os
import shutil
import signal
import ssl
import subprocess
from pathlib import Path

import pytest
from cluster import PATIENCE_SECONDS, ROOT

# holdfast, holdfast-payments, holdfast-stand-in and holdfast-sim.
PROGRAMS = Path(os.environ["HOLDFAST_BINARY"]).parent
HOLDFAST = PROGRAMS / "holdfast"
# Lets a command wait as long as a test does.
PATIENT = ["--wait", PATIENCE_SECONDS]


def attempt(*command, **options):
    return subprocess.run(
        [str(word) for word in command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        text=True, check=False, **options)


def run(*command, **options):
    """Returns the output of a program that must succeed."""
    done = attempt(*command, **options)
    if done.returncode:
        pytest.fail(f"{done.stdout}{command[0]} exited with {done.returncode}", pytrace=False)
    return done.stdout


def released_program():
    """Returns the last release's `holdfast`, which takes minutes to build."""
    program = os.environ.get("HOLDFAST_RELEASED_PROGRAM")
    return program or run(ROOT / "scripts/parts/release-program", "last").splitlines()[-1]


@contextlib.contextmanager
def running(*command, **options):
    """Runs a program in the background. At the end, kills it and all its children."""
    words = [str(word) for word in command]
    with subprocess.Popen(words, start_new_session=True, **options) as process:
        try:
            yield process
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def run_script(*command, **options):
    """Runs one of the project's scripts, which exit with 77 if this machine can't run them."""
    words = [str(word) for word in command]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          **options) as script:
        try:
            output = script.communicate()[0]
        finally:
            # Unlike SIGKILL, this lets an interrupted script stop what it has started.
            script.terminate()
    if script.returncode == 77:
        pytest.skip(output.strip().splitlines()[-1])
    if script.returncode:
        pytest.fail(f"{output}{command[0]} exited with {script.returncode}", pytrace=False)
    print(output)
    return output


def require(program, package):
    """Installs the Debian package if the program is missing. Returns the program's path."""
    if not shutil.which(program):
        # apt-get fails if another worker is installing, so the workers take turns.
        script = ROOT / "scripts/parts/prerequisites"
        print(run("flock", script, "bash", "-c",
                  '. "$1"; command -v "$2" || install_without_start "$3"',
                  "-", script, program, package))
    if not (path := shutil.which(program)):
        # Skipping would hide a broken installation on a machine that should run everything.
        can_install = os.geteuid() == 0 and shutil.which("apt-get")
        (pytest.fail if can_install else pytest.skip)(f"{program} is missing: install {package}")
    return path


def faketime_library():
    """The `faketime` command fails if a killed process with its id has left a semaphore behind.
    Its library doesn't, so tests preload that themselves."""
    require("faketime", "faketime")
    return str(next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")))


def with_clock(setting):
    """Returns the words before a command that change its clock, for example by "+40d"."""
    variables = [f"LD_PRELOAD={faketime_library()}", f"FAKETIME={setting}"]
    # The library calls setenv in its first process, after which Swift can't find its arguments.
    return ["env", *variables, "bash", "-c", 'exec "$@"', "-"]


def make_certificate(folder, subject="IP:127.0.0.1"):
    """Writes certificate.pem and key.pem. Returns a server's TLS context."""
    require("openssl", "openssl")
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
        "-nodes", "-subj", "/CN=node", "-addext", f"subjectAltName={subject}",
        "-keyout", folder / "key.pem", "-out", folder / "certificate.pem")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(folder / "certificate.pem", folder / "key.pem")
    return tls


def trusting(certificate):
    """Returns the words before a command that make it trust this certificate."""
    return ["env", f"SSL_CERT_FILE={certificate}"]
