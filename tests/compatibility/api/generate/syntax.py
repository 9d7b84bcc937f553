"""Prints the types and generics of rustdoc's JSON as Rust. A path is printed as «a::b::C», and imported later."""

import re

from rustdoc import kind_of

# The public modules of other crates' items, where they are not the crate's root or, in std, the first module.
MODULES = [
    (r"std::sync::(atomic|mpsc)::.*", r"std::sync::\1"),
    (r"std::collections::(btree|hash)::(map|set)::(?!BTree|Hash).*", r"std::collections::\1_\2"),
    (r"std::(range|ops)::.*", "std::ops"),
    (r"serde(_core)?::(de|ser)::.*", r"serde::\2"),
    (r"tokio::sync::(watch|mpsc|oneshot|broadcast)::.*", r"tokio::sync::\1"),
    (r"(jiff(?=::tz)|openssl|opentelemetry|rdkafka)::(\w+)::.*", r"\1::\2"),
    (r"std::(\w+)::.*", r"std::\1"),
    (r"clap_builder::.*", "clap"),
    (r"axum_core::(\w+)::.*", r"axum::\1"),
    (r"(\w+)::.*", r"\1"),
]


class Unnameable(Exception):
    """The item has no public path."""


class Syntax:
    def __init__(self, api, crate):
        self.api, self.crate = api, crate
        # What `Self` stands for, and the trait of `Self::Name`.
        self.self_type, self.self_trait = "Self", None
        # The name for elided lifetimes, or a function that returns one.
        self.elided = None

    def path(self, key):
        if key is None:
            raise Unnameable("an item without a path")
        if key[1][0].startswith("streams_"):
            if not (path := self.api.best_path(key)):
                raise Unnameable("::".join(key[1]))
            return f"«{'::'.join(path)}»"
        text = re.sub(r"^(core|alloc)::", "std::", "::".join(key[1]))
        module = next(found.expand(module) for pattern, module in MODULES if (found := re.fullmatch(pattern, text)))
        return f"«{module}::{key[1][-1]}»"

    def named(self, path, constraints=()):
        return self.path(self.api.key(self.crate, path["id"])) + self.arguments(path["args"], constraints)

    def with_elided(self, elided, print_):
        outer, self.elided = self.elided, elided
        try:
            return print_()
        finally:
            self.elided = outer

    def lifetime(self, name):
        if name in (None, "'_") and self.elided:
            return self.elided() if callable(self.elided) else self.elided
        return name

    def arguments(self, arguments, constraints=()):
        kind, content = kind_of(arguments or {"angle_bracketed": {"args": [], "constraints": []}})
        if kind == "parenthesized":
            return self.with_elided(None, lambda: self.call(content["inputs"], content["output"]))
        printed = [self.term(argument) for argument in content["args"]]
        for constraint in content["constraints"]:
            name, (kind, bound) = constraint["name"] + self.arguments(constraint["args"]), kind_of(constraint["binding"])
            printed.append(f"{name} = {self.term(bound)}" if kind == "equality" else f"{name}: {self.bounds(bound)}")
        return angled([*printed, *constraints])

    def term(self, term):
        kind, content = kind_of(term)
        return self.lifetime(content) if kind == "lifetime" else self.type(content) if kind == "type" else content["expr"]

    def call(self, inputs, output):
        return f"({', '.join(map(self.type, inputs))})" + (f" -> {self.type(output, True)}" if output else "")

    def binder(self, parameters):
        return f"for{angled([parameter['name'] for parameter in parameters])} " if parameters else ""

    def bounds(self, bounds):
        return " + ".join(map(self.bound, bounds))

    def bound(self, bound):
        kind, content = kind_of(bound)
        if kind == "outlives":
            return self.lifetime(content)
        if kind == "use":
            return f"use<{', '.join(self.lifetime(kind_of(name)[1]) for name in content)}>"
        return self.binder(content["generic_params"]) + "?" * (content["modifier"] == "maybe") + self.named(content["trait"])

    def type(self, node, is_operand=False):
        kind, it = kind_of(node)
        match kind:
            case "resolved_path":
                return self.named(it)
            case "generic":
                return self.self_type if it == "Self" else it
            case "primitive":
                return "!" if it == "never" else it
            case "tuple":
                return f"({', '.join(map(self.type, it))}{',' * (len(it) == 1)})"
            case "slice":
                return f"[{self.type(it)}]"
            case "array":
                return f"[{self.type(it['type'])}; {it['len']}]"
            case "borrowed_ref":
                lifetime = self.lifetime(it["lifetime"])
                return f"&{lifetime + ' ' if lifetime else ''}{'mut ' * it['is_mutable']}{self.type(it['type'], True)}"
            case "function_pointer":
                inputs, output = [type_ for _, type_ in it["sig"]["inputs"]], it["sig"]["output"]
                return self.binder(it["generic_params"]) + "fn" + self.with_elided(None, lambda: self.call(inputs, output))
            case "qualified_path":
                owner, name = self.type(it["self_type"]), it["name"] + self.arguments(it["args"])
                if it["trait"] and it["trait"]["path"]:
                    return f"<{owner} as {self.named(it['trait'])}>::{name}"
                is_self = it["self_type"] == {"generic": "Self"} and self.self_trait
                return f"<{owner} as {self.self_trait}>::{name}" if is_self else f"{owner}::{name}"
            case "impl_trait" | "dyn_trait":
                if kind == "impl_trait":
                    parts = list(map(self.bound, it))
                else:
                    parts = [self.binder(of["generic_params"]) + self.named(of["trait"]) for of in it["traits"]]
                    parts += [self.lifetime(it["lifetime"])] if it["lifetime"] else []
                text = f"{kind.removesuffix('_trait')} {' + '.join(parts)}"
                return f"({text})" if is_operand and len(parts) > 1 else text
        raise NotImplementedError(kind)

    def generics(self, generics):
        """Returns the parameters with their bounds, and the predicates."""
        parameters, predicates = [], []
        for parameter in generics["params"]:
            name, (kind, it) = parameter["name"], kind_of(parameter["kind"])
            if kind == "const":
                parameters.append(f"const {name}: {self.type(it['type'])}")
            elif not it.get("is_synthetic") and name != "'_":
                bounds = " + ".join(it["outlives"]) if kind == "lifetime" else self.bounds(it["bounds"])
                parameters.append(f"{name}: {bounds}" if bounds else name)
        for kind, it in map(kind_of, generics["where_predicates"]):
            if kind == "lifetime_predicate":
                predicates.append(f"{it['lifetime']}: {' + '.join(it['outlives'])}")
            else:
                predicates.append(f"{self.binder(it['generic_params'])}{self.type(it['type'])}: {self.bounds(it['bounds'])}")
        return parameters, predicates


def angled(parts):
    return f"<{', '.join(parts)}>" if parts else ""


def names(parameters):
    return [parameter.removeprefix("const ").split(":")[0] for parameter in parameters]


def declared(parameters):
    return angled(sorted(parameters, key=lambda parameter: not parameter.startswith("'")))


def where(predicates):
    return f" where {', '.join(predicates)}" if predicates else ""
