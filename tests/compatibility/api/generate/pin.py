"""Writes and reads a pin: a directory with `paths.rs` and `signatures.rs` for each feature set.

In memory, a pin maps each feature set to its paths and its facts. A fact is a line of Rust as in `facts.py`.
"""

import re
import textwrap
from collections import defaultdict

from rustdoc import FEATURE_SETS

# The names that the generated code uses without a path.
RESERVED = {"Box", "Sized", "Own", "is"}
PRELUDE = {"std::boxed::Box": "Box", "std::marker::Sized": "Sized"}
IMPORT = re.compile(r"use ([\w:]+)::\{(.*?)\};", re.DOTALL)


def imports(entries, before="", after=""):
    """Groups `module::name` entries by module."""
    modules = defaultdict(list)
    for entry in entries:
        module, name = entry.rsplit("::", 1)
        modules[module].append(name)
    lines = (f"{before}use {module}::{{{', '.join(names)}}};{after}" for module, names in sorted(modules.items()))
    return [textwrap.fill(line, 120, subsequent_indent="    ") for line in lines]


def read_imports(text):
    """Returns each imported path with its name in the importing file."""
    for module, entries in IMPORT.findall(text):
        for words in map(str.split, entries.split(",")):
            yield f"{module}::{words[0]}", words[-1]


def signatures(facts):
    text = "\n".join(fact.replace("§", f"f{number}") for number, fact in enumerate(facts))
    taken, aliases, entries = RESERVED | set(re.findall(r"\w+", re.sub(r"«.*?»|::\w+", "", text))), dict(PRELUDE), []
    for path in sorted(set(re.findall("«(.*?)»", text)) - set(PRELUDE)):
        name = alias = path.rsplit("::", 1)[1]
        while alias in taken:
            alias += "_"
        taken.add(alias)
        aliases[path] = alias
        entries.append(path if alias == name else f"{path} as {alias}")
    return ["use crate::is;", *imports(entries), "", re.sub("«(.*?)»", lambda found: aliases[found[1]], text)]


def read_signatures(text):
    head, body = text.split("\n\n", 1)
    paths = {alias: f"«{path}»" for path, alias in read_imports(head)}
    body = re.sub(r"(?<!::)\b\w+", lambda found: paths.get(found[0], found[0]), body)
    return [re.sub(r"\bfn f\d+\b", "fn §", line, count=1) for line in body.splitlines() if line]


def comparable(fact):
    """Returns a fact as `read` returns it."""
    return re.sub("«(.*?)»", lambda found: PRELUDE.get(found[1], found[0]), fact)


def write(directory, pin, origin):
    header = f"// @generated from {origin} (docs/compatibility.md). Do not edit."
    for feature_set, (paths, facts) in pin.items():
        (directory / feature_set).mkdir(parents=True, exist_ok=True)
        for file, content in [("paths.rs", imports(paths, "const _: () = { ", " };")), ("signatures.rs", signatures(facts))]:
            (directory / feature_set / file).write_text("\n".join([header, *content]) + "\n")
    # The next release finds these checks only by reading them.
    for feature_set, (paths, facts) in read(directory).items():
        assert (sorted(paths), facts) == (sorted(pin[feature_set][0]), pin[feature_set][1]), f"cannot read {directory}"


def read(directory):
    def text(feature_set, file):
        return (directory / feature_set / file).read_text()
    return {name: ([path for path, _ in read_imports(text(name, "paths.rs"))], read_signatures(text(name, "signatures.rs")))
            for name in FEATURE_SETS}


def without(pins, known):
    """Merges pins. Leaves out each check that `known` or the result has with the same features or fewer."""
    result, seen = {}, set()
    for name in FEATURE_SETS:
        seen.update(*known.get(name, ()))
        paths, facts = ([line for line in dict.fromkeys(line for pin in pins for line in pin[name][part]) if line not in seen]
                        for part in (0, 1))
        seen.update(paths, facts)
        result[name] = (paths, facts)
    return result
