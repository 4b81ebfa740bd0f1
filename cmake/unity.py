"""Puts the sources of each target into groups that are compiled as one file each, because the
compiler spends most of its time on the same headers and templates.

A name must mean the same in a group as in its own file. So two files are kept apart if both
declare a private name in one namespace, or if one's private name hides a public name that the other
includes and uses. A file that leaves a macro defined is not grouped.

Input: one line `TARGET;DIRECTORY;SOURCE...` per target. Output: CMake code that sets UNITY_GROUP.
The argument is the build directory. Its generated sources do not exist yet and are not grouped.
"""
import os
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
SIZE_MAX = 400_000  # bytes of source in a group; larger groups leave cores idle
COMMON_ALIAS = "namespace data = connect::data;"  # means the same in every file
TYPE = re.compile(r"^(?:class|struct|union|enum(?: class)?) (?:\[\[\w+\]\] )?(\w+)")
NAME = re.compile(r"(\w+)\s*(?:\(|=|\{|;|\[|:(?!:)|$)")
TEST = re.compile(r"^(?:(?:TYPED_)?TEST(?:_[FP])?|MATCHER(?:_P)?)\((\w+(?:, \w+)?)")
NO_NAME = re.compile(r"^(?:[\s})#/]|using namespace\b|public:|private:|template\b|$)")
MEMBER = re.compile(r"^[^(=]*::~?\w+\(")


def declarations(text: str) -> Iterator[tuple[str, str, bool]]:
    """(name, line, whether it is private) of each declaration at namespace scope."""
    is_private = False
    for line in text.splitlines():
        if line == "namespace {":
            is_private = True
        elif line.startswith("}  // namespace"):
            is_private = False
        elif not NO_NAME.match(line):
            plain = re.sub(r"<[^<>]*>", "", re.sub(r"<[^<>]*>", "", line))
            found = TEST.match(line) or TYPE.match(line) or NAME.search(plain)
            if found and not MEMBER.match(plain):
                yield found.group(1), line, is_private


@cache
def text_of(path: Path) -> str:
    return path.read_text("utf-8")


@cache
def includes_of(path: Path) -> frozenset[Path]:
    """A generated header does not exist yet, so it stands for the headers of the nearest folder."""
    found: set[Path] = set()
    for name in re.findall(r'^#include "(.*)"', text_of(path), re.M):
        if (ROOT / name).is_file():
            found.add(ROOT / name)
        else:
            found.update(next(filter(Path.is_dir, (ROOT / name).parents)).glob("*.hpp"))
    return frozenset(found)


def files_in(path: Path) -> set[Path]:
    """A file and all the files of the tree that it includes."""
    found: set[Path] = set()
    added = {path}
    while added:
        found |= added
        added = {each for file in added for each in includes_of(file)} - found
    return found


@cache
def imports_of(path: Path) -> frozenset[str]:
    """The ends of the namespaces that a `using namespace` names anywhere in the file."""
    names = re.findall(r"using namespace (?:[\w:]*::)?(\w+);", text_of(path))
    return frozenset(f"::{each}::" for each in names)


def namespace_of(text: str) -> str:
    """The only namespace of a file, followed by "::". Empty if it has none, or several."""
    opened = re.findall(r"^namespace (\S*) ?\{$", text, re.M)
    return opened[0] + "::" if opened and opened[0] and not any(opened[1:]) else ""


@cache
def public_names(path: Path) -> frozenset[tuple[str, str]]:
    """(name, the namespace within which it needs no qualifier). Functions need none anywhere,
    because their arguments can find them."""
    namespace = namespace_of(text_of(path))
    return frozenset((name, "" if "(" in line else namespace)
                     for name, line, is_private in declarations(text_of(path)) if not is_private)


@dataclass
class Source:
    path: str
    size: int
    namespace: str  # ends in "::"; empty if its names may be in any namespace
    directives: set[str]  # using namespace
    private: dict[str, str]  # name -> an alias's line, which may be repeated, or else the path
    used: set[str]  # public names

    def hides(self, other: "Source") -> bool:
        is_visible = not other.namespace or other.namespace.startswith(self.namespace)
        return is_visible and not other.used.isdisjoint(self.private)

    def redeclares(self, other: "Source") -> bool:
        if self.namespace and other.namespace and self.namespace != other.namespace:
            return False
        return any(self.private.get(name, how) != how for name, how in other.private.items())

    def fits(self, other: "Source") -> bool:
        return (self.directives == other.directives and
                not (self.hides(other) or other.hides(self) or self.redeclares(other)))


def source_of(path: str) -> Source:
    text = text_of(Path(path))
    private = {name: line if re.match(r"(using|namespace) .*;", line) else path
               for name, line, is_private in declarations(text)
               if is_private and line != COMMON_ALIAS}
    words = set(re.findall(r"(?<![.>:\w])\w+", re.sub(r'//.*|"(?:\\.|[^"\\\n])*"', "", text)))
    directives = set(re.findall(r"^using namespace (?!std::\w+_literals)(.*);", text, re.M))
    namespace = "" if directives else namespace_of(text)
    files = files_in(Path(path))
    imports = tuple({each for file in files for each in imports_of(file)})
    used = {name for file in files for name, within in public_names(file)
            if name in words
            and (not namespace or namespace.startswith(within) or within.endswith(imports))}
    return Source(path, len(text), namespace, directives, private, used - private.keys())


def leaves_macro(text: str) -> bool:
    last = {name: verb for verb, name in re.findall(r"^\s*#(define|undef) (\w+)", text, re.M)}
    return "define" in last.values()


def groups_of(paths: list[str]) -> list[list[str]]:
    groups: list[list[Source]] = []
    for path in paths:
        if leaves_macro(text_of(Path(path))):
            continue
        source = source_of(path)
        for group in groups:
            has_room = sum(each.size for each in group) + source.size <= SIZE_MAX
            if has_room and all(source.fits(each) for each in group):
                group.append(source)
                break
        else:
            groups.append([source])
    return [[each.path for each in group] for group in groups if len(group) > 1]


def main() -> None:
    for line in sys.stdin.read().splitlines():
        target, directory, *sources = line.split(";")
        paths = [os.path.normpath(os.path.join(directory, each)) for each in sources]
        paths = [each for each in paths
                 if each.endswith(".cpp") and not each.startswith(sys.argv[1] + os.sep)]
        for number, group in enumerate(groups_of(paths)):
            quoted = " ".join(f'"{each}"' for each in group)
            print(f"set_source_files_properties({quoted}\n"
                  f"  TARGET_DIRECTORY {target} PROPERTIES UNITY_GROUP {target}_{number})")


if __name__ == "__main__":
    main()
