"""Random Avro schemas, each with a changed copy. Some of them are invalid."""
import copy
import json
import random

DEFAULTS: dict[str, list] = {
    "null": [None], "boolean": [True], "int": [0, -2**31], "long": [7, 2**63 - 1],
    "float": [1, 0.5, "NaN"], "double": [1e7, 1e-4, -0.0, 3, "2.5"], "bytes": ["\u00ff\u0000"],
    "string": ["", 'é"\\/\n\u001f\U0001f600'], "array": [[]], "map": [{}], "enum": ["A"],
    "fixed": ["ab"], "record": [{}, {"a": 1, "b": None}]}
PRIMITIVES = list(DEFAULTS)[:8]
VALUES = [None, False, 2**31, 1.5e300, 100.0, "x\u007f\u000b", [1, "a"], {"z": 1, "a": [0.001]}]


def objects_in(schema):
    """The types that are written as objects, and the fields."""
    if isinstance(schema, list):
        return [found for each in schema for found in objects_in(each)]
    if not isinstance(schema, dict):
        return []
    return [schema] + objects_in([schema.get(key) for key in ("type", "fields", "items", "values")])


class Generator(random.Random):
    def __init__(self, seed):
        super().__init__(seed)
        self.names = []

    def decorate(self, members):
        for name, values in (("doc", DEFAULTS["string"]), ("z", VALUES), ("p\t", VALUES)):
            if self.random() < 0.1:
                members[name] = self.choice(values)
        return dict(self.sample(list(members.items()), len(members)))

    def field(self, name, space, depth):
        schema = self.schema(space, depth)
        field = {"name": name, "type": schema}
        branch = self.choice(schema) if isinstance(schema, list) and schema else schema
        word = str(branch["type"] if isinstance(branch, dict) else branch)
        if word in DEFAULTS and self.random() < 0.4:
            field["default"] = self.choice(DEFAULTS[word] if self.random() < 0.95 else VALUES)
        # Java rejects a valid object as the default of a union with a recursive branch.
        if (isinstance(field.get("default"), dict) and isinstance(schema, list)
                and any(each in self.names for each in schema)):
            del field["default"]
        if self.random() < 0.1:
            field["order"] = self.choice(["ascending", "DESCENDING", "ignore"])
        return self.decorate(field)

    def named(self, word, space, depth):
        name = f"T{len(self.names)}"
        schema = {"type": word, "name": name}
        if self.random() < 0.3:
            space = schema["namespace"] = self.choice(["", "n", "n.m"])
        if self.random() < 0.1:
            space, schema["name"] = "q", f"q.{name}"
        self.names.append(f"{space}.{name}".lstrip("."))
        if word == "fixed":
            schema["size"] = 2
        elif word == "enum":
            schema["symbols"] = ["A", *self.sample("BCD", self.randrange(3))]
            if self.random() < 0.3:
                schema["default"] = "A"
        else:
            schema["fields"] = [self.field(each, space, depth - 1)
                                for each in "abc"[:self.randrange(4)]]
        return self.decorate(schema)

    def schema(self, space, depth, in_union=False):
        nested = ["record", "record", "array", "map"] + ["union"] * (0 if in_union else 3)
        word = self.choice(["plain"] * 3 + ["name", "enum", "fixed"] + nested * max(depth, 0))
        if word == "union":
            return [self.schema(space, depth - 1, True) for _ in range(self.randrange(4))]
        if word in ("array", "map"):
            key = "items" if word == "array" else "values"
            return self.decorate({"type": word, key: self.schema(space, depth - 1)})
        if word in DEFAULTS:
            return self.named(word, space, depth)
        if word == "name" and self.names:
            return self.choice(self.names)
        primitive = self.choice(PRIMITIVES)
        return primitive if self.random() < 0.7 else self.decorate({"type": primitive})

    def change(self, part):
        key = self.choice([each for each in part if each not in ("doc", "z", "p\t")])
        if key == "name":
            if self.random() < 0.6:
                part["aliases"] = [part["name"], "other.Name"]
            part["name"] += self.choice("xxxxxxxx-")
        elif key == "fields" and self.random() < 0.6:
            added = self.decorate({"name": "d", "type": "int"})
            part[key].append(added | self.choice([{}, {"default": 1}, {"aliases": ["a"]}]))
        elif key in ("fields", "symbols"):
            part[key] = part[key][:-1]
        elif key == "size":
            part[key] = self.choice([0, 3, -1])
        elif key in ("items", "values") or (key == "type" and part.get("name", "").islower()):
            primitive = self.choice(PRIMITIVES)
            branches = part[key] if isinstance(part[key], list) else [part[key]]
            part[key] = self.choice([primitive, [primitive, *branches], branches[:-1]])
        elif key != "type":
            del part[key]

    def pair(self):
        first = self.schema("", 3)
        second = copy.deepcopy(first)
        for _ in range(self.randint(1, 3)):
            parts = objects_in(second)
            if parts:
                self.change(self.choice(parts))
            else:
                second = self.choice(PRIMITIVES)
        return first, second


def lines(count):
    pairs = [(a, b) for a in PRIMITIVES for b in PRIMITIVES if a < b]
    pairs += [Generator(seed).pair() for seed in range(count - len(pairs))]
    return "".join(json.dumps({"texts": [json.dumps(each) for each in pair]}) + "\n"
                   for pair in pairs)
