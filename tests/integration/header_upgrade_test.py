"""Goal: a build directory survives the upgrade of a system header, although the new file is older
than the build. Method: compile one source with a system header of our own, which the precompiled
header includes; replace it as a package does, and look for its text in the object file."""
import os
import tempfile
from pathlib import Path

from deployment_steps import SOURCE, run

PACKAGE_TIME = 1_700_000_000
OBJECT = "base/CMakeFiles/weir_crc.dir/crc32c.cpp.o"


def install(path, text, time=PACKAGE_TIME):
    path.write_text(text)
    os.utime(path, (time, time))


def install_header(include, version, time=PACKAGE_TIME):
    install(include / "algorithm", "#pragma once\n#include_next <algorithm>\n"
            f'[[gnu::used]] static const char header_version[] = "header {version}";\n', time)


def main(place):
    include, build = place / "include", place / "build"
    include.mkdir()
    install_header(include, "one")
    os.environ["CPLUS_INCLUDE_PATH"] = str(include)
    run("cmake", "--preset", "debug", "-S", SOURCE, "-B", build, "-DWEIR_SANITIZE=",
        "-DWEIR_UNITY=OFF")

    def compile_source():
        return run("cmake", "--build", build, "--target", OBJECT)

    compile_source()
    compiled = build / OBJECT
    assert b"header one" in compiled.read_bytes()
    install(include / "another_package.h", "")
    assert "Building" not in compile_source(), "a new header is no reason to compile"
    install_header(include, "two, which is longer", PACKAGE_TIME + 1)
    assert f"{include}/algorithm has changed" in compile_source()
    assert b"header two" in compiled.read_bytes() and b"header one" not in compiled.read_bytes()
    assert "Building" not in compile_source(), "the upgrade is handled only once"


with tempfile.TemporaryDirectory(prefix="weir-upgrade.") as directory:
    main(Path(directory).resolve())
