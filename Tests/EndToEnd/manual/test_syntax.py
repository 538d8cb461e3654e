"""Every example compiles, also one that needs a provider's account or several machines to run."""

import functools
import re
import textwrap

import pytest
from cluster import ROOT
from commands import PROGRAMS, attempt, require, run
from ports import free_port

PAGES = sorted([ROOT / "README.md", *ROOT.glob("Sources/**/*.md"), *ROOT.glob("cluster-*/**/*.md")])


def blocks(language):
    return [textwrap.dedent(block) for page in PAGES
            for block in re.findall(f"(?s)```{language}\n(.*?) *```", page.read_text())]


@pytest.mark.parametrize(("language", "compiler"), [
    ("sh", ["bash", "-n"]),
    ("python", ["python3", "-c", "import ast, sys; ast.parse(sys.stdin.read())"]),
    ("js", ["node", "--check", "--input-type=module"])])
def test_examples_compile(language, compiler):
    require("node", "nodejs")
    assert blocks(language)
    for block in blocks(language):
        done = attempt(*compiler, input=block)
        assert done.returncode == 0, block + done.stdout


def test_nginx_accepts_its_example(tmp_path):
    [line] = blocks("nginx")
    folders = "".join(f"{name}_temp_path {tmp_path}/temporary; "
                      for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (config := tmp_path / "nginx.conf").write_text(
        f"pid {tmp_path}/pid; events {{}} http {{ access_log off; {folders}"
        f"server {{ listen 127.0.0.1:{free_port()}; {line} }} }}")
    run(require("nginx", "nginx"), "-t", "-e", tmp_path / "log", "-c", config)


def test_haproxy_accepts_its_example(tmp_path):
    [lines] = blocks("haproxy")
    (config := tmp_path / "haproxy.cfg").write_text(
        f"frontend edge\nmode http\nbind 127.0.0.1:{free_port()}\n{lines}")
    run(require("haproxy", "haproxy"), "-c", "-f", config)


def test_the_golden_script_is_part_of_a_real_one():
    page = (ROOT / "Sources/Documentation/Contributing/GoldenScripts.md").read_text()
    example = re.search("(?s)```\n(.+?)```", page)[1]
    scripts = (ROOT / "Tests/Core/GoldenTests/Scripts").glob("*/*.txt")
    assert any(example in script.read_text() for script in scripts)


def test_commands_have_the_options_that_examples_give_them():
    @functools.cache
    def help_of(program, *words):
        return run(PROGRAMS / program, *words, "--help")

    lines = "".join(blocks("sh")).replace("\\\n", "")
    calls = re.findall(
        r"(?:^|[ (/])(holdfast(?:-payments|-sim|-stand-in)?) ([a-z][a-z-]+)( [a-z]+)?\b"
        r"([^\n|;#>]*)", lines, re.M)
    calls = [call for call in calls if " --" in call[3] and call[1] != "holdfast"]
    assert len(calls) > 40
    for program, command, subcommand, rest in calls:
        text = help_of(program, command, *subcommand.split())
        unknown = [option for option in re.findall(r" (--[a-z-]+)", rest) if option not in text]
        assert not unknown, f"{program} {command}{subcommand}{rest}"
