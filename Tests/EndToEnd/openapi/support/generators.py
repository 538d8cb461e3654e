"""Generates clients with the commands of the manual, and builds the programs in `generated`."""

import os
import re
import shutil
import sys
from collections.abc import Iterable
from pathlib import Path

import pytest
from cluster import ROOT
from commands import attempt, require, run

PAGE = (ROOT / "Sources/Documentation/Guides/GeneratedClients.md").read_text()
PROGRAMS = Path(__file__).parents[1] / "generated"
PHP = ["php", "-d", f"auto_prepend_file={PROGRAMS / 'autoload.php'}"]


def require_packages(*packages: str) -> None:
    """Installs Debian's packages. Libraries have no program that `require` could look for."""
    if not shutil.which("dpkg"):
        pytest.skip(f"these packages of Debian are missing: {' '.join(packages)}")
    if attempt("dpkg", "--status", *packages).returncode:
        print(run("bash", "-c", '. "$1"; install_without_start "${@:2}"', "-",
                  ROOT / "scripts/parts/prerequisites", *packages))
        if attempt("dpkg", "--status", *packages).returncode:
            (pytest.skip if os.geteuid() else pytest.fail)(f"install {' '.join(packages)}")


class Generator:
    """OpenAPI Generator in a virtual environment of its own."""

    def __init__(self, folder: Path, url: str) -> None:
        require("java", "default-jre-headless")
        self.folder = folder
        self.environment = os.environ | {
            "URL": url, "PATH": f"{folder}/tools/bin:{os.environ['PATH']}",
            # Java's optimising compiler costs more time than it saves in such a short run.
            "JAVA_OPTS": "-XX:TieredStopAtLevel=1"}
        run(sys.executable, "-m", "venv", folder / "tools")
        self.run_line("pip install")

    def run_line(self, words: str) -> None:
        [line] = re.findall(rf"(?m)^.*{words} .*$", PAGE.replace("\\\n", ""))
        run("bash", "-c", line, cwd=self.folder, env=self.environment)

    def generate(self, language: str) -> Path:
        self.run_line(f"-g {language}")
        return self.folder / f"holdfast-{language}"

    # Each of these checks all generated files, and returns the command that runs the program.

    def php(self, client: Path, _models: Iterable[str]) -> list[object]:
        require_packages("php-cli", "php-curl", "php-mbstring", "php-guzzlehttp-guzzle")
        for file in client.rglob("*.php"):
            run("php", "-n", "-l", file)
        return [*PHP, PROGRAMS / "sale.php"]

    def go(self, client: Path, models: Iterable[str]) -> list[object]:
        require_packages(
            "golang-go", "golang-gopkg-validator.v2-dev", "golang-github-stretchr-testify-dev")
        # Without modules, Go finds Debian's libraries and the client in GOPATH.
        name = "github.com/GIT_USER_ID/GIT_REPO_ID"
        shutil.copytree(client, self.folder / "go/src" / name)
        (program := self.folder / "go/src/sale").mkdir()
        shutil.copy(PROGRAMS / "sale.go", program)
        makers = "".join(f'"{one}": func() any {{ return new(api.{one}) }},\n' for one in models)
        (program / "models.go").write_text(
            f'package main\nimport api "{name}"\nvar models = map[string]func() any{{\n{makers}}}')
        environment = os.environ | {
            "GO111MODULE": "off", "GOFLAGS": "", "GOCACHE": str(self.folder / "go/cache"),
            "GOPATH": f"{self.folder}/go:/usr/share/gocode"}
        run("go", "test", "-vet=off", "-run", "none", f"{name}/...", env=environment)
        run("go", "build", cwd=program, env=environment)
        return [program / "sale"]

    def java(self, client: Path, _models: Iterable[str]) -> list[object]:
        require("javac", "default-jdk-headless")
        require_packages("libgeronimo-annotation-1.3-spec-java", "libjsr305-java")
        # Every library of the generator needs Jackson's module for times, or gson-fire, and Debian
        # has neither. The generator's own jar has all of Jackson.
        [jackson] = self.folder.glob("tools/lib/**/openapi-generator.jar")
        path = (f"{client}/classes:/usr/share/java/geronimo-annotation-1.3-spec.jar"
                f":/usr/share/java/jsr305.jar:{jackson}")
        run("javac", "-encoding", "UTF-8", "-proc:none", "-cp", path, "-d", client / "classes",
            *client.glob("src/main/**/*.java"), PROGRAMS / "Sale.java")
        return ["java", "-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8", "-cp", path, "Sale"]
