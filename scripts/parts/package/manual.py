"""What the programs' help texts say: their commands, options, and what those take."""

import re
import subprocess

HEADING = re.compile(r"[A-Z][A-Z ]+$")
# `  --to FILE   where it goes`: two blanks or more are between a name and its words.
ENTRY = re.compile(r"( *)(\S+(?: \S+)*) {2,}(\S.*)$")
OPTION = re.compile(r"(--[a-z][a-z-]*)(?:[ =]([A-Z][A-Z:_]*))?")


class Help:
    """One help text, such as that of `holdfast init`."""

    def __init__(self, program, command=None, text=None):
        self.program, self.command = program, command
        self.text = text or ask(program, command)
        first, _, self.rest = self.text.partition("\n")
        self.title, _, self.summary = first.partition(": ")
        if not self.summary or "USAGE: " not in self.rest:
            raise SystemExit(f"error: the help of {self.name} has no title or no usage")

    @property
    def name(self):
        return " ".join(filter(None, [self.program.name, self.command]))

    def sections(self):
        """Heading and lines of each; the first is the usage, the second may have no heading."""
        usage, _, rest = self.rest.partition("USAGE: ")[2].partition("\n\n")
        lines = usage.splitlines()
        yield "SYNOPSIS", lines[:1] + [line.removeprefix(" " * 7) for line in lines[1:]]
        heading, lines = "DESCRIPTION", []
        for line in rest.splitlines():
            if HEADING.match(line):
                yield heading, lines
                heading, lines = line, []
            else:
                lines.append(line)
        yield heading, lines

    def commands(self):
        """Name and words of each command."""
        for heading, lines in self.sections():
            if heading == "COMMANDS":
                for _, name, words in filter(None, map(entry, lines)):
                    yield name.split()[0], words

    def options(self):
        """What each takes, None for nothing, by its name; with the words that explain it."""
        options = {"--help": (None, "show the help")}
        for _, lines in self.sections():
            for line in lines:
                for name, value in OPTION.findall(line):
                    known = options.get(name, (None, ""))
                    options[name] = (known[0] or value or None, known[1])
                found = entry(line)
                if found and found[1].startswith("--"):
                    name = found[1].split()[0]
                    options[name] = (options[name][0], found[2])
        return options


def entry(line):
    """Indentation, name and words; None of a line that is none."""
    found = ENTRY.match(line)
    return found.groups() if found else None


def ask(program, command):
    words = [str(program)] + ([command] if command else []) + ["--help"]
    result = subprocess.run(words, capture_output=True, text=True)
    if result.returncode or not result.stdout:
        raise SystemExit(f"error: {' '.join(words)} says nothing: {result.stderr}")
    return result.stdout


def helps(program):
    """The program's own help, then that of each command that has one of its own."""
    own = Help(program)
    names = [name for name, _ in own.commands() if name not in ("help", "version")]
    texts = [(name, ask(program, name)) for name in names]
    return [own] + [Help(program, name, text) for name, text in texts if text != own.text]
