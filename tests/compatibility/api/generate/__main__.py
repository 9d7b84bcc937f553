"""Writes `src/COMMIT`: Rust that uses the whole API of a release.

`cargo xtask release-api COMMIT` exports and builds the release, and runs this with the target directory and the commit.
"""

import re
import sys
import textwrap
from collections import defaultdict
from pathlib import Path

from facts import Facts
from rustdoc import FEATURE_SETS, Api, write_json

# The names that the generated code uses without a path.
RESERVED = {"Box", "Sized", "Own", "is"}
PRELUDE = {"std::boxed::Box": "Box", "std::marker::Sized": "Sized"}


def read(source, feature_set):
    """Returns the public paths and the other facts."""
    api = Api(source / "rustdoc" / feature_set)
    facts = Facts(api)
    return sorted({"::".join(path) for paths in api.paths.values() for _, path in paths}), facts


def imports(entries, before="", after=""):
    """Groups `module::name` entries by module."""
    modules = defaultdict(list)
    for entry in entries:
        module, name = entry.rsplit("::", 1)
        modules[module].append(name)
    lines = (f"{before}use {module}::{{{', '.join(names)}}};{after}" for module, names in sorted(modules.items()))
    return [textwrap.fill(line, 120, subsequent_indent="    ") for line in lines]


def signatures(lines):
    text = "\n".join(line.replace("§", f"f{number}") for number, line in enumerate(lines))
    taken, aliases, entries = RESERVED | set(re.findall(r"\w+", re.sub(r"«.*?»|::\w+", "", text))), dict(PRELUDE), []
    for path in sorted(set(re.findall("«(.*?)»", text)) - set(PRELUDE)):
        name = alias = path.rsplit("::", 1)[1]
        while alias in taken:
            alias += "_"
        taken.add(alias)
        aliases[path] = alias
        entries.append(path if alias == name else f"{path} as {alias}")
    return ["use crate::is;", *imports(entries), "", re.sub("«(.*?)»", lambda found: aliases[found[1]], text)]


def main(target, commit):
    source = Path(target).resolve() / f"release-{commit}"
    write_json(source, commit)
    # Each feature set gets only what the ones before it lack.
    pinned = set()
    for feature_set in FEATURE_SETS:
        paths, facts = read(source, feature_set)
        paths, lines = ([line for line in dict.fromkeys(lines) if line not in pinned] for lines in (paths, facts.lines))
        pinned.update(paths, lines)
        directory = Path(__file__).resolve().parent.parent / "src" / commit / feature_set
        directory.mkdir(parents=True, exist_ok=True)
        header = f"// @generated from the rustdoc JSON of commit {commit} (docs/compatibility.md). Do not edit."
        for file, content in [("paths.rs", imports(paths, "const _: () = { ", " };")), ("signatures.rs", signatures(lines))]:
            (directory / file).write_text("\n".join([header, *content]) + "\n")
        print(f"{feature_set}: {len(paths)} new paths, {len(lines)} new facts")
    print("Skipped, because a program cannot name what they need:", *facts.skipped, sep="\n  ")


main(*sys.argv[1:])
