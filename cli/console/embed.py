"""Usage: embed.py FOLDER OUTPUT. Writes the page's files as a C array, and the depfile OUTPUT.d.

The array is one gzip stream. For each file it holds the name, the media type and the content, each
followed by a zero byte."""
import gzip
import pathlib
import sys

TYPES = {".html": "text/html", ".js": "text/javascript", ".css": "text/css",
         ".svg": "image/svg+xml"}


def entry(path: pathlib.Path) -> bytes:
    content = path.read_bytes()
    if b"\0" in content:
        sys.exit(f"{path} contains a zero byte; write it as an escape sequence")
    return f"{path.name}\0{TYPES[path.suffix]}; charset=utf-8\0".encode() + content + b"\0"


def escaped(path: pathlib.Path) -> str:
    return str(path).replace(" ", "\\ ")


def main() -> None:
    folder, output = map(pathlib.Path, sys.argv[1:])
    files = sorted(each for each in folder.glob("[!.]*") if each.suffix in TYPES)
    archive = b"".join(map(entry, files))
    literal = "".join(f"\\{byte:o}" for byte in gzip.compress(archive, mtime=0))
    output.write_text(
        "#include <stddef.h>\n"
        f'const char weir_console_archive[] = "{literal}";\n'
        "const size_t weir_console_archive_size = sizeof weir_console_archive - 1;\n"
        f"const size_t weir_console_inflated_size = {len(archive)};\n", encoding="utf-8")
    # The folder's time changes when a file is added, so CMake need not configure again.
    inputs = " ".join(map(escaped, [folder, *files]))
    pathlib.Path(f"{output}.d").write_text(f"{escaped(output)}: {inputs}\n", encoding="utf-8")


if __name__ == "__main__":
    main()
