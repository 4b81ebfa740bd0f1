"""Random Avro types. Each is a schema and a function that returns a random value twice: for
fastavro, and as the JSON that Weir must make of it."""
import base64
import itertools
import random

NAMES = (f"T{number}" for number in itertools.count())


def twice(value):
    return value, value


def integer(bits):
    limit = 1 << random.choice([random.randrange(bits), bits - 1])
    return twice(random.choice([-limit, limit - 1, random.randrange(-limit, limit)]))


def text():
    return "".join(random.choices('ab"\\\0é€😀', k=random.choice([0, 1, 5, 70])))


def binary(size):
    value = random.randbytes(size)
    return value, base64.b64encode(value).decode()


PRIMITIVES = {
    "boolean": lambda: twice(random.random() < 0.5),
    "int": lambda: integer(32),
    "long": lambda: integer(64),
    "float": lambda: twice(random.randrange(-999, 999) / 8),
    "double": lambda: twice(random.uniform(-1, 1) * 10.0 ** random.randrange(-300, 300)),
    "string": lambda: twice(text()),
    "bytes": lambda: binary(random.choice([0, 3, 200])),
}


def unzipped(pairs):
    return tuple({key: pair[side] for key, pair in pairs.items()} for side in (0, 1))


def record(depth):
    name = next(NAMES)
    fields = {f"f{index}": any_type(depth + 1) for index in range(random.randrange(5))}

    def make():
        return unzipped({key: each[1]() for key, each in fields.items()})
    if random.random() < 0.2:
        fields["next"] = ["null", name], lambda: make() if random.random() < 0.5 else (None, None)
    return {"type": "record", "name": name,
            "fields": [{"name": key, "type": each[0]} for key, each in fields.items()]}, make


def collection(kind, depth):
    schema, item = any_type(depth + 1)

    def make():
        pair = unzipped({text(): item() for _ in range(random.randrange(4))})
        return pair if kind == "map" else tuple(list(each.values()) for each in pair)
    return {"type": kind, "values" if kind == "map" else "items": schema}, make


def union(depth):
    branches = {name: (name, PRIMITIVES[name])
                for name in random.sample(list(PRIMITIVES), random.randint(1, 3))}
    if random.random() < 0.5:
        named = record(depth)
        branches[named[0]["name"]] = named
    order = list(branches) + ["null"] * (random.random() < 0.7)
    random.shuffle(order)

    def make():
        name = random.choice(order)
        if name == "null":
            return None, None
        value, wanted = branches[name][1]()
        is_optional = len(order) == 2 and "null" in order
        return (name, value), wanted if is_optional else dict.fromkeys(branches) | {name: wanted}
    return [branches[name][0] if name in branches else name for name in order], make


def any_type(depth):
    nested = ["record", "array", "map", "union"] * 2 if depth < 4 else []
    kind = random.choice([*PRIMITIVES, "null", "enum", "fixed", *nested])
    if kind in ("array", "map"):
        return collection(kind, depth)
    if kind in ("record", "union"):
        return (record if kind == "record" else union)(depth)
    if kind == "enum":
        return ({"type": kind, "name": next(NAMES), "symbols": list("ABC")},
                lambda: twice(random.choice("ABC")))
    if kind == "fixed":
        size = random.randrange(1, 5)  # fastavro rejects 0
        return {"type": kind, "name": next(NAMES), "size": size}, lambda: binary(size)
    return kind, PRIMITIVES.get(kind, lambda: (None, None))
