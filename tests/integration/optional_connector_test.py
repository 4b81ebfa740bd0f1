"""Goal: an optional connector costs the first build nothing, and the packages and `weir check` know
it. Method: add the sample plugin to a copy of the source tree as an optional connector, and ask
Ninja what each target would build, without and with the library that the connector needs."""
import os
import shutil
import tempfile
from pathlib import Path

from deployment_steps import SOURCE, run
from pipeline_process import weir

BUILD_COMMAND = ("tests/setup.sh --with ticks && cmake -B build/debug && "
                 "cmake --build build/debug --target weir_plugin_ticks")


def replace(path, before, after):
    text = path.read_text()
    assert before in text, f"{path} lacks {before}"
    path.write_text(text.replace(before, after))


def add_connector(tree):
    """Takes the steps of docs/CONTRIBUTING.md."""
    folder = tree / "connectors/ticks"
    folder.mkdir()
    shutil.copy(tree / "examples/plugin/ticks.cpp", folder / "plugin.cpp")
    (folder / "clock.cpp").write_text("")
    (folder / "CMakeLists.txt").write_text(
        "weir_connector(ticks OPTIONAL clock.cpp MODULES libticks TYPES ticks tally)\n")
    replace(tree / "CMakeLists.txt", " cli)", " connectors/ticks cli)")
    replace(tree / "tests/setup.sh", "declare -A optional=(",
            'declare -A optional=([ticks]="libticks-dev" ')


def check_setup(tree, stubs):
    """With stubs for dpkg and apt, to which only the connector's package is new."""
    for name, text in (("dpkg-query", '[ "$4" = libticks-dev ] || printf installed'),
                       ("apt-get", 'echo apt-get "$@"'), ("sudo", '"$@"')):
        (stubs / name).write_text(f"#!/bin/sh\n{text}\n")
        (stubs / name).chmod(0o755)

    def setup(*arguments, code=0):
        return run(tree / "tests/setup.sh", *arguments, code=code,
                   env={**os.environ, "PATH": f"{stubs}:{os.environ['PATH']}"})

    assert setup() == ""
    for arguments in (("--with", "ticks"), ("--with", "all"), ("--tests",)):
        assert setup(*arguments).endswith("--no-upgrade libticks-dev\n"), arguments
    assert "there is no optional connector 'tocks'" in setup("--with", "tocks", code=2)
    assert "usage" in setup("--with", code=2)


def check_messages(tree):
    connectors = str(tree / "build/debug/bin/connectors")
    checked = weir("check", str(tree / "examples/plugin/pipeline.toml"),
                   WEIR_PLUGIN_PATH=connectors)
    assert checked.returncode == 2, checked
    assert (checked.stdout + checked.stderr).count(BUILD_COMMAND) == 2, checked
    assert BUILD_COMMAND in weir("plugins", "tally", WEIR_PLUGIN_PATH=connectors).stderr


def main(place):
    tree, modules = place / "tree", place / "modules"
    shutil.copytree(SOURCE, tree, ignore=shutil.ignore_patterns(".git", "build", "*.tar.xz"))
    modules.mkdir()
    (tree / "build").mkdir()
    (tree / "build/arrow").symlink_to(SOURCE / "build/arrow")
    add_connector(tree)
    check_setup(tree, modules)
    os.environ["PKG_CONFIG_PATH"] = str(modules)

    def builds_connector(target):
        return "connectors/ticks/clock.cpp" in run("ninja", "-C", "build/debug", "-t", "commands",
                                                   target, cwd=tree)

    run("cmake", "--preset", "debug", "-DWEIR_SANITIZE=", "-DWEIR_UNITY=OFF", cwd=tree)
    check_messages(tree)
    assert "needs libticks - run tests/setup.sh --with ticks" in run(
        "cmake", "--build", "build/debug", "--target", "weir_plugin_ticks", cwd=tree, code=1)

    (modules / "libticks.pc").write_text("Name: ticks\nDescription: a library\nVersion: 1\n")
    run("cmake", "-B", "build/debug", cwd=tree)
    assert not builds_connector("weir")
    for target in ("weir_plugin_ticks", "weir_installable", "cli/all"):
        assert builds_connector(target), target
    assert "connectors/ticks.so" in (tree / "build/debug/cmake_install.cmake").read_text()


with tempfile.TemporaryDirectory(prefix="weir-optional.") as directory:
    main(Path(directory).resolve())
