"""Runs rustdoc on an exported release, and finds every public path in its JSON (format version 57)."""

import json
import os
import subprocess
from collections import defaultdict
from pathlib import Path

# The crates that applications import. The others are reached through re-exports.
ROOTS = ["streams_state", "streams_core", "streams_dsl", "streams_app", "streams_metering", "streams_http",
         "streams_outbox", "streams_opentelemetry", "streams_serdes", "streams_snapshots", "streams_testkit", "streams_cli",
         "streams_billing"]
# A module with this name is public only for another crate of the workspace, and is outside the promise.
PRIVATE = "__private"
# The features of each set that a crate has are enabled. `None` enables all.
FEATURE_SETS = {"no_features": set(), "default_features": {"default", "kafka", "rocksdb"}, "all_features": None}


def cargo(source, *arguments):
    command = ["cargo", *arguments, "--all-features", "--manifest-path", str(source / "Cargo.toml")]
    environment = os.environ | {"CARGO_INCREMENTAL": "0", "CARGO_TARGET_DIR": str(source.parent)}
    return subprocess.run(command, env=environment, check=True, stdout=subprocess.PIPE, text=True).stdout


def write_json(source, commit):
    """Writes `rustdoc/FEATURE_SET/CRATE.json`. Unlike `cargo doc`, it reuses the libraries that the tests have built."""
    messages = cargo(source, "build", "--workspace", "--exclude", "xtask", "--example", f"release-{commit}",
                     "--message-format", "json")
    built = {}
    artifacts = [message for message in map(json.loads, messages.splitlines()) if "filenames" in message]
    # A package that build scripts use too is built twice, for them with fewer features.
    for artifact in sorted(artifacts, key=lambda artifact: len(artifact["features"])):
        if artifact["filenames"][0].endswith((".rlib", ".so", ".dylib")):
            built[artifact["package_id"]] = artifact
    for node in json.loads(cargo(source, "metadata", "--format-version", "1"))["resolve"]["nodes"]:
        artifact = built.get(node["id"])
        target = artifact["target"] if artifact else {"name": ""}
        if not target["name"].startswith(tuple(ROOTS)) or target["kind"] != ["lib"]:
            continue
        externs = [f"--extern={dependency['name']}={built[dependency['pkg']]['filenames'][0]}"
                   for dependency in node["deps"] if dependency["pkg"] in built
                   and any(kind["kind"] is None for kind in dependency["dep_kinds"])]
        environment = {"RUSTC_BOOTSTRAP": "1", "CARGO_PKG_VERSION": "0", "CARGO_PKG_NAME": target["name"],
                       "CARGO_MANIFEST_DIR": str(Path(artifact["manifest_path"]).parent)}
        done = {}
        for name, wanted in FEATURE_SETS.items():
            features = tuple(feature for feature in artifact["features"] if wanted is None or feature in wanted)
            file = source / "rustdoc" / name / f"{target['name']}.json"
            file.parent.mkdir(parents=True, exist_ok=True)
            if features in done:
                file.write_bytes(done[features].read_bytes())
            elif not file.exists():
                subprocess.run(
                    ["rustdoc", target["src_path"], "--crate-name", target["name"], "--edition", target["edition"],
                     "-Zunstable-options", "--output-format=json", "--document-hidden-items", "--cap-lints=allow",
                     "-o", file.parent, "-L", source.parent / "debug/deps", *externs,
                     *(f'--cfg=feature="{feature}"' for feature in features)],
                    env=os.environ | environment, check=True)
            done[features] = file


def kind_of(node):
    """Returns the variant and the content of an enum in the JSON."""
    return (node, None) if isinstance(node, str) else next(iter(node.items()))


class Api:
    """The public items of one feature set. An item's key is its kind and the path of its definition."""

    def __init__(self, directory):
        self.crates = {file.stem: json.loads(file.read_text()) for file in sorted(directory.glob("*.json"))}
        if directory.name == "no_features":
            del self.crates["streams_cli"]
        self.items = {}
        for crate in self.crates.values():
            for number, summary in crate["paths"].items():
                if summary["crate_id"] == 0 and number in crate["index"]:
                    self.items[self.key(crate, number)] = (crate, crate["index"][number])
        # Each item's public paths, with whether the path is hidden.
        self.paths = defaultdict(list)
        for name in filter(self.crates.__contains__, ROOTS):
            self.visit(self.items["module", (name,)], (name,), False, ())

    @staticmethod
    def key(crate, number):
        summary = crate["paths"].get(str(number))
        return summary and (summary["kind"], tuple(summary["path"]))

    def visit(self, module, path, is_hidden, above):
        crate, item = module
        if any(item is other for other in above):
            return
        content = kind_of(item["inner"])[1]
        for number in content.get("items", content.get("variants")):
            child = crate["index"][str(number)]
            use, hides = child["inner"].get("use"), is_hidden or "doc(hidden)" in json.dumps(child["attrs"])
            key = self.key(crate, use["id"] if use else number)
            if use and use["is_glob"]:
                self.visit(self.items.get(key) or (crate, crate["index"][str(use["id"])]), path, hides, (*above, item))
            elif (name := use["name"] if use else child["name"]) not in (None, "_", PRIVATE):
                self.paths[key].append((hides, (*path, name)))
                if key in self.items and key[0] == "module":
                    self.visit(self.items[key], (*path, name), hides, (*above, item))

    def best_path(self, key):
        """Prefers a visible path in the lowest crate, with the item's own name."""
        def rank(entry):
            is_hidden, path = entry
            return ROOTS.index(path[0]), is_hidden, path[-1] != key[1][-1], len(path), path
        return min(self.paths[key], key=rank)[1] if key in self.paths else None
