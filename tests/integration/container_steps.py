"""Executes the Dockerfile and compose.yaml without a container engine. The build stage runs in the
checkout and the final stage in a debian_root.Root. An unknown instruction fails the test."""
import json
import os
import re
import shutil

import yaml

from deployment_steps import SOURCE, run


def stages():
    """The (instruction, flags, arguments) of each stage of the Dockerfile."""
    found = []
    for line in (SOURCE / "Dockerfile").read_text().replace("\\\n", "").splitlines():
        if not line or line.startswith("#"):
            continue
        name, flags, arguments = re.fullmatch(r"([A-Z]+) +((?:--\S+ +)*)(.*)", line).groups()
        if name == "FROM":
            assert arguments.startswith("debian:12"), line
            found.append([])
        else:
            found[-1].append((name, dict(re.findall(r"--([\w-]+)=(\S+)", flags)), arguments))
    return found


def run_build_stage():
    """Returns the commands that it ran. The checkout stands in for /src."""
    commands = ""
    for name, _, arguments in stages()[0]:
        if name == "RUN":
            run("sh", "-c", arguments, cwd=SOURCE, timeout=3600)  # It may compile everything.
            commands += arguments + "\n"
        elif name == "COPY":
            source, target = arguments.split()
            assert source == target and (SOURCE / source).exists(), arguments
        else:
            assert (name, arguments) == ("WORKDIR", "/src"), name
    return commands


def run_final_stage(root, package):
    """Returns the image's settings, such as CMD. `package` is the result of the build stage."""
    settings = {}
    for name, flags, arguments in stages()[1]:
        if name == "RUN" and flags:
            mount = dict(each.split("=") for each in flags["mount"].split(","))
            assert mount["source"] == f"/src/{package.parent.relative_to(SOURCE)}", mount
            target = root.path(mount["target"])
            target.mkdir()
            shutil.copy(package, target)
            root.shell(arguments)
            shutil.rmtree(target)
        elif name == "RUN":
            root.shell(arguments)
        elif name == "COPY":
            source, target = arguments.split()
            shutil.copy(SOURCE / source, root.path(target))
            if flags:
                os.chmod(root.path(target), int(flags["chmod"], 8))
        elif name in ("USER", "WORKDIR"):
            setattr(root, name.lower(), arguments)
        elif name in ("VOLUME", "EXPOSE"):
            settings[name] = arguments.split()
        else:
            assert name in ("HEALTHCHECK", "ENTRYPOINT", "CMD"), name
            settings[name] = json.loads(arguments.removeprefix("CMD "))
    return settings


def services():
    """The services of compose.yaml, with each variable replaced by its default."""
    text = re.sub(r"\$\{\w+:-(.*?)\}", r"\1", (SOURCE / "compose.yaml").read_text())
    return yaml.safe_load(text)["services"]


def copy_mounts(service, directory):
    """Copies the service's bind mounts below `directory`. Returns the paths of its volumes."""
    volumes = []
    for source, target, *_ in (each.split(":") for each in service["volumes"]):
        if source.startswith("./"):
            copy = directory / target.lstrip("/")
            copy.parent.mkdir(parents=True, exist_ok=True)
            run("cp", "-r", SOURCE / source, copy)
        else:
            volumes.append(target)
    return volumes
