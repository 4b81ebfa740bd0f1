"""Goal: an installed Weir runs from any prefix, and both examples build outside the checkout with
find_package, pkg-config and FetchContent. Method: run the commands of docs/DEPLOYMENT.md on copies
of the examples. A fetched broker takes minutes to compile, so the test only configures it and
compiles the example against it; --full also builds and runs it."""
import json
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

from deployment_steps import BUILD, SOURCE, run, steps


def shell(script):
    return run("bash", "-euc", script, timeout=3600)


def connector_folders(program):
    listed = json.loads(run(program, "plugins", "--json"))
    assert listed["broken"] == [], listed
    return {each["type"]: Path(each["file"]).parent for each in listed["connectors"]}


def installs(home):
    """Installs over an outdated bin/connectors, then moves the installation."""
    outdated = home / "first/weir/bin/connectors/file.so"
    outdated.parent.mkdir(parents=True)
    outdated.write_text("outdated")
    install, exports = steps("Installing without a package").split("\n", 1)
    shell(f"HOME={home}/first; " + install.replace("build/package", str(BUILD)))
    (home / "first/weir").rename(home / "weir")
    for name in ("PATH", "CMAKE_PREFIX_PATH", "PKG_CONFIG_PATH"):
        os.environ[name] = shell(f"HOME={home}; {exports}printenv {name}").strip()
    assert connector_folders("weir") == dict.fromkeys(connector_folders(BUILD / "bin/weir"),
                                                      home / "weir/lib/weir/connectors")
    assert "weir " + run("kafka-topics.sh", "--version") == run("weir", "--version")
    assert "weir " + run("pkg-config", "--modversion", "weir-sdk") == run("weir", "--version")


def links_of_the_docs_lead_somewhere(home):
    links = [(page, target) for page in (home / "weir/share/doc/weir").glob("*.md")
             for target in re.findall(r"\]\(([^)#:]+)[)#]", page.read_text())]
    dead = [(page.name, target) for page, target in links if not (page.parent / target).exists()]
    assert len(links) > 50 and not dead, dead


def builds_the_examples(home):
    shutil.copytree(home / "weir/share/weir/examples", home, dirs_exist_ok=True)
    for heading in ("With find_package", "With pkg-config"):
        output = shell(steps(heading))
        assert "[  PASSED  ]" in output and output.endswith("stopped\n"), output


def finds_plugins_beside_the_program(home):
    shutil.copy("ticks.so", home / "weir/bin/connectors")
    assert connector_folders("weir")["ticks"] == home / "weir/bin/connectors"


def reports_a_missing_broker_library(home):
    run("cmake", "--install", BUILD, "--component", "sdk", "--prefix", "sdk")
    only_sdk = f"-Dweir_DIR={home}/sdk/lib/cmake/weir"
    run("cmake", "-S", "plugin", "-B", "plugin/sdk", only_sdk)
    output = run("cmake", "-S", "embedded", "-B", "embedded/sdk", only_sdk, code=1)
    assert "libweir_broker.a" in output, output


def fetches_the_sdk(home):
    """The repository is a snapshot of the working tree, including uncommitted changes."""
    run("git", "init", "--bare", "--initial-branch=main", "weir.git")
    git = ["git", "-C", SOURCE, f"--git-dir={home}/weir.git", "--work-tree=.",
           "-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "commit.gpgsign=false"]
    run(*git, "add", "--all")
    run(*git, "commit", "--message=Snapshot")
    os.environ["WEIR_GIT_URL"] = (home / "weir.git").as_uri()
    output = shell(steps("With FetchContent"))
    assert output.count("Building CXX object") == 1, output
    run("connector_check", "plugin/fetched/ticks.so", "sink", "tally")


def fetches_the_broker(_home):
    configure, build = steps("With FetchContent", 1).strip().rsplit("\n", 1)
    shell(configure)
    tests = json.loads(run("ctest", "--show-only=json-v1", cwd="embedded/fetched"))["tests"]
    assert [each["name"] for each in tests] == ["embedded_example"], tests
    commands = run("ninja", "-C", "embedded/fetched", "-t", "commands").splitlines()
    unwanted = [each for each in commands for folder in ("tests", "cli", "connectors")
                if f"weir-build/{folder}/" in each]
    assert not unwanted, unwanted
    link, = [each for each in commands if " -o embedded " in each]
    assert "libweir_server.a" in link and " -lweir_" not in link, link
    example, = [each for each in commands if each.endswith("embedded/main.cpp")]
    assert "-Werror" not in example, example
    shell("cd embedded/fetched; " + example)
    if "--full" in sys.argv:
        shell(build)
        assert run("embedded/fetched/embedded").endswith("stopped\n")


def compiler_of(build, language):
    settings = max(build.glob(f"CMakeFiles/*/CMake{language}Compiler.cmake"), key=os.path.getmtime)
    return re.search(rf'set\(CMAKE_{language}_COMPILER "(.*)"', settings.read_text())[1]


def main():
    with tempfile.TemporaryDirectory(prefix="weir-install.") as directory:
        home = Path(directory).resolve()
        os.chdir(home)
        # The installed library needs the standard library with which it was compiled.
        os.environ.update(CC=compiler_of(BUILD, "C"), CXX=compiler_of(BUILD, "CXX"))
        os.environ.update(TMPDIR=directory, CMAKE_GENERATOR="Ninja")
        for each in (installs, links_of_the_docs_lead_somewhere, builds_the_examples,
                     finds_plugins_beside_the_program, reports_a_missing_broker_library,
                     fetches_the_sdk, fetches_the_broker):
            each(home)
            print(each.__name__, flush=True)


main()
