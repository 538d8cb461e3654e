"""What the programs' help texts say: their commands, options, and what those take."""

import re
import subprocess

HEADING = re.compile(r"[A-Z][A-Z ]+$")
# `  --to FILE   where it goes`: two blanks or more are between a name and its words.
ENTRY = re.compile(r"( *)(\S+(?: \S+)*) {2,}(\S.*)$")
OPTION = re.compile(r"(--[a-z][a-z-]*)(?:[ =]([A-Z][A-Z:_]*))?")


class Help:
    """One help text, such as that of `holdfast event add`."""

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
                yield from listed(lines)

    def topics(self):
        """Name and words of each page that `PROGRAM help TOPIC` prints."""
        return list(listed(dict(self.sections()).get("HELP TOPICS", [])))

    def takes_folder(self):
        """Whether a plain word is a folder."""
        return self.rest.partition("USAGE: ")[2].startswith(f"{self.name} DIR")

    def options(self):
        """What each takes, None for nothing, by its name; with the words that explain it."""
        options = {"--help": (None, "show the help")}
        for _, lines in self.sections():
            # Prose also names the options of other programs, so only lists count.
            for indentation, names, words in filter(None, map(entry, lines)):
                if len(indentation) <= 2 and names.startswith("--"):
                    options.update(
                        {name: (value or None, words) for name, value in OPTION.findall(names)})
        return options


def entry(line):
    """Indentation, name and words; None of a line that is none."""
    found = ENTRY.match(line)
    return found.groups() if found else None


def listed(lines):
    """The first word of each entry, and its words. A long name has them on the next line."""
    for line in lines:
        if re.match(r"  \S", line):
            yield line.split()[0], (entry(line) or ("", "", ""))[2]


def ask(program, command, last="--help"):
    words = [str(program), *(command or "").split(), last]
    result = subprocess.run(words, capture_output=True, text=True)
    if result.returncode or not result.stdout:
        raise SystemExit(f"error: {' '.join(words)} says nothing: {result.stderr}")
    return result.stdout


def helps(program):
    """The program's own help, then that of each command and verb that has one of its own."""
    own = Help(program)
    if own.topics():
        # The first screen has only the names of most commands.
        entries = listed(ask(program, "help", "commands").splitlines())
    else:
        entries = own.commands()
    texts = [own]
    for name in [name for name, _ in entries if name not in ("help", "version")]:
        if (text := ask(program, name)) != own.text:
            command = Help(program, name, text)
            texts += [command, *(Help(program, f"{name} {verb}") for verb, _ in command.commands())]
    return texts
