"""Writes `src/latest`: Rust that uses the whole API of a release. Moves the checks that it lacks to `src/earlier`.

`cargo xtask release-api COMMIT` exports and builds the release, and runs this with the target directory and the commit.
"""

import sys
from pathlib import Path

import pin
from facts import Facts
from rustdoc import FEATURE_SETS, Api, write_json

SOURCE = Path(__file__).resolve().parent.parent / "src"


def main(target, commit):
    source = Path(target).resolve() / f"release-{commit}"
    write_json(source, commit)
    released = {}
    for feature_set in FEATURE_SETS:
        api = Api(source / "rustdoc" / feature_set)
        facts = Facts(api)
        paths = sorted({"::".join(path) for paths in api.paths.values() for _, path in paths})
        released[feature_set] = (paths, list(map(pin.comparable, facts.lines)))
    latest = pin.without([released], {})
    earlier = pin.without([pin.read(SOURCE / name) for name in ("earlier", "latest")], latest)
    for name, checks, origin in [("earlier", earlier, "the checks of earlier releases that `latest` lacks"),
                                 ("latest", latest, f"the rustdoc JSON of commit {commit}")]:
        pin.write(SOURCE / name, checks, origin)
        for feature_set, (paths, lines) in checks.items():
            print(f"{name}/{feature_set}: {len(paths)} paths, {len(lines)} facts")
    print("Skipped, because a program cannot name what they need:", *facts.skipped, sep="\n  ")


main(*sys.argv[1:])
