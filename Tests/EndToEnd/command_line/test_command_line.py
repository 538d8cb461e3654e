"""Help, suggestions, variables, completion and the manual page, as a person meets them."""

import os
import pty
import re
import subprocess
from pathlib import Path

import pytest
from cluster import ROOT, Cluster
from commands import PROGRAMS, attempt, require, run, running

# What is typed before the tab key, and what the shell adds.
COMPLETIONS = [
    ("holdfast eve", "nt"), ("holdfast event unb", "lock"), ("holdfast event ha", ""),
    ("holdfast event --url http://a:1 pau", "se"), ("holdfast event show ha", ""),
    ("holdfast event add --max", "-seats"), ("holdfast event show e --pri", ""),
    ("holdfast event add --price A=1 --cur", "rency"), ("holdfast event add --name ha", ""),
    ("holdfast order list e --status con", "firmed"), ("holdfast order list --status=pe", "nding"),
    ("holdfast order dispute o p d w", "on"), ("holdfast venue add ha", "ll.csv"),
    ("holdfast venue draw ha", ""), ("holdfast venue --url=http://a:1 draw v ha", "ll.csv"),
    ("holdfast event list --key-file=ha", "ll.csv"), ("holdfast check-shop ha", ""),
    ("holdfast check-shop si", "te"), ("holdfast help exi", "t-codes"),
    ("holdfast help event pau", "se"), ("holdfast-payments stripe --payment-methods c", "ard"),
    ("holdfast-payments razorpay --publ", ""), ("holdfast-install --ap", ""),
    ("holdfast-install ha", ""), ("holdfast-install si", "te"),
    ("holdfast-install d --restore ha", "ll.csv"), ("holdfast-cluster kill ha", ""),
    ("holdfast-cluster up --webh", "ooks"), ("holdfast-cluster up --base", "-port"),
]


def holdfast(line: str, **variables: object) -> subprocess.CompletedProcess[str]:
    environment = os.environ | {name: str(value) for name, value in variables.items()}
    return attempt(PROGRAMS / "holdfast", *line.split(), env=environment)


@pytest.fixture(scope="module")
def cluster(start_cluster) -> Cluster:
    return start_cluster(node_count=1)


@pytest.fixture(scope="module")
def share(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The package's manual pages and completions, with its programs in `bin`."""
    folder = tmp_path_factory.mktemp("share")
    (folder / "bin").mkdir()
    for name, path in {
        "holdfast": PROGRAMS / "holdfast", "holdfast-payments": PROGRAMS / "holdfast-payments",
        "holdfast-install": ROOT / "scripts/parts/package/holdfast-install",
        "holdfast-cluster": ROOT / "scripts/cluster",
    }.items():
        (folder / "bin" / name).symlink_to(path)
    run(ROOT / "scripts/parts/package/pages", folder, "1.0", "2086-01-01", *folder.glob("bin/*"))
    return folder


def test_each_way_to_ask_prints_only_that_commands_help() -> None:
    ways = ["help event add", "event add --help", "event -h add", "--help event add"]
    (text,) = {holdfast(line).stdout for line in ways}
    assert all(part in text for part in ("USAGE: holdfast event add", "--price", "EXAMPLES"))
    assert "--undo" not in text
    alone = holdfast("event")
    assert (alone.returncode, alone.stdout) == (2, holdfast("help event").stdout)
    assert "allotments ID" in alone.stdout


def test_the_first_screen_is_short_and_names_every_command() -> None:
    screen = holdfast("help").stdout
    names = re.findall(r"^  (\S+)", holdfast("help commands").stdout, re.MULTILINE)
    assert len(screen.splitlines()) <= 32
    assert len(names) > 25
    assert set(names) <= set(re.findall(r"[\w-]+", screen))


@pytest.mark.parametrize(("line", "meant", "code"), [
    ("evnet list", "event", 2), ("orders", "order", 2), ("status", "cluster status", 2),
    ("event --url http://a:1 lsit", "list", 2), ("certificate chek f", "check", 2),
    ("event list --serach x", "--search", 2), ("serve -config f", "--config", 2),
    ("event create", "add", 2), ("order view o", "show", 2), ("event edit e", "set", 2),
    ("help enviroment", "environment", 0), ("help order refnd", "refund", 0)])
def test_a_misspelling_gets_a_suggestion(line: str, meant: str, code: int) -> None:
    done = holdfast(line)
    assert f"(did you mean {meant}?)" in done.stdout
    assert done.returncode == code


def test_the_other_programs_make_suggestions_too() -> None:
    assert "mean stripe?" in attempt(PROGRAMS / "holdfast-payments", "strpe").stdout
    assert "mean --check?" in attempt(PROGRAMS / "holdfast-payments", "stripe", "--chek").stdout
    install = ROOT / "scripts/parts/package/holdfast-install"
    assert "mean --restore?" in attempt(install, "--restor").stdout


def test_the_guides_commands_work_with_the_variables(cluster: Cluster, tmp_path: Path) -> None:
    guide = (ROOT / "Sources/Documentation/Guides/CommandLine.md").read_text()
    guide = re.sub(r"\b20(\d\d-\d\d-)", r"29\1", guide)
    (tmp_path / ".holdfast").symlink_to(cluster.folder)
    seats = [f"{row},{seat}\n" for row in ("Stalls,A", "Stalls,B", "Balcony,A")
             for seat in range(1, 25)]
    (tmp_path / "hall.csv").write_text("section,row,seat\n" + "".join(seats))
    priced = "".join(f"{seat.strip()},{'45,Premium' if 'Stalls' in seat else '30,Plain'}\n"
                     for seat in seats)
    (tmp_path / "seats.csv").write_text("section,row,seat,price,category\n" + priced)
    (tmp_path / "gallery.csv").write_text("section,standing\nGallery,500\n")
    setup = guide.split("```sh\n")[1].split("```")[0]
    lines = re.findall(
        r"(?:\||Then) `(holdfast (?:venue (?!draw)|event |order list)[^`]*)`", guide)
    assert len(lines) > 15
    ids: dict[str, str] = {}
    for line in lines:
        typed = line.replace("ven_…", ids.get("ven", "")).replace("evt_…", ids.get("evt", ""))
        confirmation = " --yes" if "event cancel" in line else ""
        output = run("bash", "-c", setup + typed + confirmation, cwd=tmp_path,
                     env=os.environ | {"HOLDFAST_URL": cluster.url}, stdin=subprocess.DEVNULL)
        if "venue extend" in line:
            del ids["ven"]
        ids = {found[1]: found[0] for found in re.finditer(r"(ven|evt)_\w+", output)} | ids
    event = cluster.ask("GET", f"/events/{ids['evt']}?consistency=linearizable")
    assert event["status"] == "cancelled"


def test_errors_say_what_the_variables_did(cluster: Cluster, tmp_path: Path) -> None:
    key = cluster.folder / "admin-key"
    both = {"HOLDFAST_URL": cluster.url, "HOLDFAST_KEY_FILE": key}
    assert holdfast(f"backup --to {tmp_path}/backup", **both).returncode == 0
    refused = holdfast(f"event pause {cluster.demo_event} --url {cluster.url}", **both)
    assert refused.returncode == 1
    assert "HOLDFAST_KEY_FILE counts only if a command has neither" in refused.stdout
    for line in ("venue list", "cluster status", "mail --from a@b.example --cursor-file c "
                 "--shop-url http://localhost"):
        for name, value in (("HOLDFAST_URL", "nonsense"), ("HOLDFAST_KEY_FILE", tmp_path / "no")):
            done = holdfast(line, **both | {name: value})
            assert done.returncode != 0
            assert done.stdout.count(f"{value} is from the environment variable {name}") == 1


def test_the_advice_to_pass_a_key_file_keeps_the_address(cluster: Cluster) -> None:
    warning = "--key-file turns HOLDFAST_URL off"
    variables = {"HOLDFAST_URL": cluster.url, "HOLDFAST_KEY_FILE": ""}
    assert warning in holdfast("venue list", **variables).stdout
    assert warning not in holdfast(f"venue list --url {cluster.url}", **variables).stdout


def type_at_terminal(shell: list[str], setup: str, folder: Path, path: str) -> list[str]:
    """Presses the tab key after each line of COMPLETIONS, and returns the lines that result."""
    keyboard, terminal = pty.openpty()
    environment = {"PATH": path, "HOME": str(folder), "TERM": "dumb"}
    with open(keyboard, "r+b", buffering=0) as keys, running(
            "setsid", "--ctty", "--wait", *shell, cwd=folder, env=environment, stdin=terminal,
            stdout=terminal, stderr=terminal):
        os.close(terminal)

        def enter(text: str) -> None:
            keys.write(f"{text}; echo done$((1 + 1))\n".encode())
            screen = b""
            while b"done2" not in screen:
                screen += keys.read(4096)

        enter(setup)
        for line, _ in COMPLETIONS:
            # Control-A and Control-E go to the line's start and end.
            enter(f"{line}\t\x01echo >>lines \x05")
    return (folder / "lines").read_text().splitlines()


@pytest.mark.slow_except("bash")
@pytest.mark.parametrize("shell", ["bash", "zsh", "fish"])
def test_a_shell_completes_only_what_fits(shell: str, share: Path, tmp_path: Path) -> None:
    require(shell, shell)
    (tmp_path / "hall.csv").touch()
    (tmp_path / "site").mkdir()
    path = f"{share}/bin:{os.environ['PATH']}"
    if shell == "bash":
        setup = f'for file in {share}/bash-completion/completions/*; do . "$file"; done'
        lines = type_at_terminal(["bash", "--norc"], setup, tmp_path, path)
    elif shell == "zsh":
        setup = (f"fpath=({share}/zsh/vendor-completions $fpath); bindkey -e; "
                 "autoload -U compinit; compinit -uD")
        lines = type_at_terminal(["zsh", "-f"], setup, tmp_path, path)
    else:
        script = f'for file in {share}/fish/*/*; source $file; end; complete -C "$argv"'
        lines = []
        for line, _ in COMPLETIONS:
            offers = run("fish", "--no-config", "-c", script, line, cwd=tmp_path,
                         env={"PATH": path, "HOME": str(share)}).splitlines()
            start, _, word = line.rpartition(" ")
            lines.append(" ".join([start, *([offer.split("\t")[0] for offer in offers] or [word])]))
    assert [line.rstrip("/") for line in lines] == [line + rest for line, rest in COMPLETIONS]


def test_the_manual_page_has_every_verb_with_its_examples(share: Path) -> None:
    page = (share / "man/man1/holdfast.1").read_text().replace("\\-", "-")
    parts = dict(part.replace('"', "").split("\n", 1) for part in page.split("\n.SH ")[1:])
    assert "--price" in parts["HOLDFAST EVENT ADD"]
    assert "--undo" not in parts["HOLDFAST EVENT ADD"]
    assert "holdfast order dispute ord_" in parts["HOLDFAST ORDER DISPUTE"]
    assert all(".SS EXAMPLES" in text for name, text in parts.items() if "HOLDFAST " in name)
    assert "132" in parts["EXIT CODES"]
    assert "HOLDFAST_KEY_FILE" in parts["ENVIRONMENT"]
