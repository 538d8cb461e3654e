"""`holdfast new-key` and `holdfast cluster --dir` keep the folder of `new-cluster` true."""

import contextlib
import hashlib
import re
from pathlib import Path
from typing import Any

import pytest
from commands import HOLDFAST, PATIENT, attempt, run, running
from node_configs import TWO, change, read
from ports import reserve_base_port

WEBHOOKS = ["--webhooks", "https://shop.example.org/hooks"]
SHOP = ["--shop", "example.org", "--payments", "own", "--smtp", "localhost"]


def contents(folder: Path) -> dict[Path, bytes]:
    return {file: file.read_bytes() for file in folder.rglob("*") if file.is_file()}


def digest(key_file: Path) -> str:
    return hashlib.sha256(key_file.read_bytes().strip()).hexdigest()


def keys_of(config: Path, holder: str) -> list[tuple[str, str]]:
    keys = read(config)["api_keys"]
    return [(key["sha256"], key["role"]) for key in keys if key["name"] == holder]


@pytest.mark.parametrize(
    ("options", "name", "holder", "files"),
    [
        (TWO, "admin", "operations", "admin-key"),
        (TWO, "shop", "shop", "shop-key"),
        ([*TWO, *WEBHOOKS], "webhooks", "webhooks", "webhooks/*/key"),
        ([*TWO, "--groups", "2"], "backup", "backup", "group-*/backup/*/key"),
        (SHOP, "mail", "mail", "etc/holdfast-mail/key"),
    ],
    ids=["admin", "shop", "webhooks", "groups", "one machine"],
)
def test_a_new_key_is_valid_beside_the_old_one_until_that_is_revoked(
    tmp_path: Path, options: list[str], name: str, holder: str, files: str
) -> None:
    folder = tmp_path / "tickets"
    run(HOLDFAST, "new-cluster", *options, "--dir", folder)
    configs, before = list(folder.rglob("node.json")), contents(folder)
    [(old, role)] = keys_of(configs[0], holder)
    run(HOLDFAST, "new-key", name, "--dir", folder)
    [new] = {digest(file) for file in folder.glob(files)}
    assert new != old == digest(folder / f"{name}-key.old")
    for config in configs:
        assert keys_of(config, holder) == [(old, role), (new, role)]
    run(HOLDFAST, "new-key", name, "--dir", folder, "--revoke-old")
    after = contents(folder)
    revoked = folder / f"{name}-key.revoked"
    assert after.keys() == {*before, revoked} and digest(revoked) == old
    for config in configs:
        lines = before[config].replace(old.encode(), new.encode()).splitlines()
        assert sorted(after[config].splitlines()) == sorted(lines)


@pytest.mark.parametrize("ending", ["", ",", " // the last, ]\n", ', // "none" [\n'])
def test_a_new_key_leaves_the_rest_of_an_edited_file_alone(tmp_path: Path, ending: str) -> None:
    folder = tmp_path / "tickets"
    run(HOLDFAST, "new-cluster", "--node", "10.0.0.1", "--dir", folder)
    config = folder / "node-1/holdfast/node.json"
    start = '// "api_keys": [\n{"a": {"api_keys": [1]}, "b": "\\"api_keys\\": [ //", "api_keys": ['
    till = '\n// Ann\'s, [\n{"name": "till, ]", "sha256": "0", "role": "seller"},'
    config.write_text(f'{start}{till}{{"name": "shop", "role": "buyer"}}{ending}], "c": [2]}}')
    run(HOLDFAST, "new-key", "shop", "--dir", folder)
    run(HOLDFAST, "new-key", "shop", "--dir", folder, "--revoke-old")
    text = config.read_text()
    assert text.startswith(start + till) and text.endswith('], "c": [2]}')
    assert text.count('"shop"') == 1 and digest(folder / "shop-key") in text


def test_new_key_replaces_a_lost_key_and_never_revokes_the_last_one(tmp_path: Path) -> None:
    folder = tmp_path / "tickets"
    run(HOLDFAST, "new-cluster", *TWO, "--dir", folder)
    (folder / "admin-key").write_text("mistyped")
    before = contents(folder)
    for words, status in [(["admin", "--revoke-old"], 1), (["webhooks"], 1), (["root"], 2)]:
        assert attempt(HOLDFAST, "new-key", *words, "--dir", folder).returncode == status
    assert attempt(HOLDFAST, "new-key", "admin", "--dir", tmp_path).returncode == 1
    assert contents(folder) == before
    (folder / "admin-key").unlink()
    run(HOLDFAST, "new-key", "admin", "--dir", folder)
    assert (folder / "admin-key").stat().st_mode & 0o777 == 0o600
    keys = keys_of(folder / "node-2/holdfast/node.json", "operations")
    assert keys[-1] == (digest(folder / "admin-key"), "admin")


@pytest.mark.slow
def test_adding_and_removing_a_member_changes_every_list_in_the_folder(tmp_path: Path) -> None:
    folder, other = tmp_path / "tickets", tmp_path / "other"
    with reserve_base_port() as port, contextlib.ExitStack() as stack:
        first, second = f"127.0.0.2:{port}", f"127.0.0.3:{port}"
        options = ["--node", first, "--payments", "razorpay", "--domain", "example.org", *WEBHOOKS]
        configs = [folder / f"node-{node}/holdfast/node.json" for node in (1, 2)]
        for each in (folder, other):
            run(HOLDFAST, "new-cluster", *options, "--dir", each)
        change(configs[0], data_dir=str(tmp_path / "data-1"))
        lists = {path: text for path, text in contents(folder).items() if first.encode() in text}
        del lists[configs[0]]
        run(HOLDFAST, "new-node", second, "--like", configs[0], "--id", 2, "--dir", folder)
        change(configs[1], data_dir=str(tmp_path / "data-2"))
        for config, mode in zip(configs, ["--new-cluster", "--join"], strict=True):
            run(HOLDFAST, "init", mode, "--config", config)
            log = stack.enter_context((tmp_path / "nodes.log").open("a"))
            stack.enter_context(running(HOLDFAST, "serve", "--config", config, stderr=log))

        def cluster(*words: str, directory: Path = folder) -> Any:
            access = ["--url", f"http://{first}", "--key-file", folder / "admin-key", *PATIENT]
            return attempt(HOLDFAST, "cluster", *words, *access, "--dir", directory)

        run(HOLDFAST, "cluster", "status", "--url", f"http://{first}", *PATIENT)
        assert "is missing" in cluster("add", f"http://{second}", directory=other).stdout
        assert "is not the folder of" in cluster("remove", "2", directory=other).stdout
        assert second not in run(HOLDFAST, "cluster", "status", "--url", f"http://{first}")

        for _ in range(2):
            assert "node 2 now votes" in cluster("add", f"http://{second}").stdout
        assert len(lists) == 4, "the edge, payments, the backup and the webhooks"
        for path, before in lists.items():
            text = path.read_text()
            assert text.count(second) == text.count(first) == before.decode().count(first)
        assert re.search(f"--node http://{first} --node http://{second}", str(contents(folder)))
        for settings in map(read, configs):
            assert [member["node_id"] for member in settings["members"]] == [1, 2]
            assert settings["trusted_proxies"] == ["127.0.0.1", "127.0.0.2", "127.0.0.3"]

        for _ in range(2):
            assert cluster("remove", "2").returncode == 0
        assert {path: path.read_bytes() for path in lists} == lists
        assert read(configs[0])["trusted_proxies"] == ["127.0.0.1", "127.0.0.2"]
        assert not configs[1].exists() and (folder / "removed-node-2").exists()
