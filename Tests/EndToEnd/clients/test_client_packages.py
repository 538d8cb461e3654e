"""The Python and TypeScript clients, installed outside the checkout as a user installs them."""

import json
import os
import re
import shutil
import sys
import tomllib

import pytest
from cluster import ROOT
from commands import PROGRAMS, attempt, require, run
from first_build import make_first_build, path_of_guide

CLIENTS = ROOT / "Sources/Clients"
GUIDE = (ROOT / "Sources/Documentation/Guides/TestYourShop.md").read_text()

# Each program holds two seats and prints the hold's status. Its arguments are NODE KEY EVENT.
PYTHON_PROGRAM = """
import sys, uuid
from holdfast import Client

node, key, event = sys.argv[1:]
hold = Client([node], key).hold(event, key=str(uuid.uuid4()), user_id="u-1", pick={"quantity": 2})
print(hold["status"])
"""
JAVASCRIPT_PROGRAM = """
import { Client } from "MODULE";

const [node, apiKey, event] = process.argv.slice(2);
const fields = { user_id: "u-1", pick: { quantity: 2 } };
const hold = await new Client([node], { apiKey }).hold(event, crypto.randomUUID(), fields);
console.log(hold.status);
"""
TYPESCRIPT_PROGRAM = "declare const process: { argv: string[] };" + JAVASCRIPT_PROGRAM
TSC = ["tsc", "--strict", "--skipLibCheck", "--target", "es2022", "--module", "node16"]


@pytest.fixture
def hold_seats(cluster, tmp_path):
    """Runs one of the programs in `tmp_path`, and returns the status that it prints."""
    words = [cluster.url, cluster.key, cluster.demo_event]
    return lambda *command: run(*command, *words, cwd=tmp_path).strip()


@pytest.fixture
def python(tmp_path):
    """The Python of an empty environment, which ignores PYTHONPATH."""
    run(sys.executable, "-m", "venv", "--without-pip", tmp_path / "venv")
    (tmp_path / "shop.py").write_text(PYTHON_PROGRAM)
    return [tmp_path / "venv/bin/python", "-E"]


@pytest.fixture
def node_project(tmp_path):
    require("node", "nodejs")
    require("tsc", "node-typescript")
    (tmp_path / "package.json").write_text('{"type": "module"}')
    return tmp_path


def pip(*words):
    run(sys.executable, "-m", "pip", "--quiet", "--disable-pip-version-check", *words)


@pytest.fixture(scope="module")
def run_guide(tmp_path_factory):
    """Saves the blocks of "Test your shop" as files, and runs them with the first build."""
    clone = tmp_path_factory.mktemp("clone")
    make_first_build(clone)
    path = path_of_guide(clone)

    def save_and_run(folder, language, files, *command, **variables):
        blocks = re.findall(f"```{language}\n(.*?)```", GUIDE, re.S)
        for name, block in zip(files, blocks, strict=True):
            (folder / name).write_text(block)
        return run(*command, cwd=folder, env=os.environ | {"PATH": path} | variables)

    return save_and_run


def test_the_packages_have_the_version_of_the_program():
    version = run(PROGRAMS / "holdfast", "--version").split()[1]
    project = tomllib.loads((CLIENTS / "python/pyproject.toml").read_text())["project"]
    assert project["version"] == version
    assert json.loads((CLIENTS / "typescript/package.json").read_text())["version"] == version


@pytest.mark.slow
def test_pip_installs_from_a_git_url(python, hold_seats, tmp_path):
    # A repository of its own, because a clone of the checkout would lack uncommitted changes.
    repository = tmp_path / "repository"
    shutil.copytree(CLIENTS / "python", repository / "Sources/Clients/python")
    git = ["git", "-C", repository, "-c", "user.name=Test", "-c", "user.email=test@example.org"]
    for words in (["init"], ["add", "."], ["commit", "--no-gpg-sign", "-m", "Add the client"]):
        run(*git, *words)
    url = f"git+{repository.as_uri()}#subdirectory=Sources/Clients/python"
    pip("--python", python[0], "install", url)
    assert hold_seats(*python, "shop.py") == "held"


def test_pip_installs_a_typed_wheel_that_runs_the_guides_tests(
        python, hold_seats, run_guide, tmp_path):
    pip("wheel", "--wheel-dir", tmp_path, CLIENTS / "python")
    pip("--python", python[0], "install", "--no-index", *tmp_path.glob("holdfast_client-*.whl"))
    assert hold_seats(*python, "shop.py") == "held"
    without = attempt(*python, "-c", "import holdfast; holdfast.AsyncClient(['http://a'])")
    assert "holdfast-client[async]" in without.stdout
    markers = tmp_path.glob("venv/lib/*/site-packages/*/py.typed")
    assert {marker.parent.name for marker in markers} == {"holdfast"}
    # The environment has no pytest, so this one borrows its packages.
    [packages] = tmp_path.glob("venv/lib/*/site-packages")
    output = run_guide(tmp_path, "python", ["conftest.py", "test_shop.py"], sys.executable, "-m",
                       "pytest", "--disable-plugin-autoload", "test_shop.py", PYTHONPATH=packages)
    assert "3 passed" in output


def test_the_python_file_works_as_a_copy(python, hold_seats, tmp_path):
    shutil.copy(CLIENTS / "python/holdfast.py", tmp_path)
    assert hold_seats(*python, "shop.py") == "held"


def test_npm_installs_a_typed_tarball_that_runs_the_guides_test(
        cluster, node_project, hold_seats, run_guide):
    require("npm", "npm")
    # A copy, so that an earlier build's files can't stand in for those of this one.
    source = node_project / "source"
    shutil.copytree(CLIENTS / "typescript", source, ignore=shutil.ignore_patterns("dist"))
    offline = os.environ | {"npm_config_offline": "true", "npm_config_update_notifier": "false"}
    run("npm", "pack", source, cwd=node_project, env=offline)
    shutil.rmtree(source)
    run("npm", "install", *node_project.glob("*.tgz"), cwd=node_project, env=offline)

    (node_project / "shop.js").write_text(JAVASCRIPT_PROGRAM.replace("MODULE", "holdfast-client"))
    assert hold_seats("node", "shop.js") == "held"
    assert "pass 1\n" in run_guide(node_project, "js", ["shop.test.mjs"], "node", "--test")

    page = (ROOT / "Sources/Documentation/Guides/Clients.md").read_text()
    example = re.search("(?s)```typescript\n(.*?)```", page)[1]
    (node_project / "sale.ts").write_text(
        f'const apiKey = "{cluster.key}", eventId = "{cluster.demo_event}";\n'
        + example.replace("127.0.0.1:810", f"127.0.0.1:{cluster.base_port // 10}"))
    run(*TSC, "sale.ts", cwd=node_project)
    assert run("node", "sale.js", cwd=node_project).startswith("confirmed [")

    # The misspelt field must be the only error: it shows that the types are found and enforced.
    program = TYPESCRIPT_PROGRAM.replace("MODULE", "holdfast-client")
    (node_project / "typed.ts").write_text(program + "hold.statsu;")
    [error] = attempt(*TSC, "--noEmit", "typed.ts", cwd=node_project).stdout.splitlines()
    assert "'statsu' does not exist on type 'Hold'" in error


def test_the_typescript_file_works_as_a_copy(node_project, hold_seats):
    shutil.copy(CLIENTS / "typescript/holdfast.ts", node_project)
    (node_project / "shop.ts").write_text(TYPESCRIPT_PROGRAM.replace("MODULE", "./holdfast.js"))
    run(*TSC, "shop.ts", cwd=node_project)
    assert hold_seats("node", "shop.js") == "held"
