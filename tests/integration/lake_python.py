"""Importing this runs the test again in the interpreter of tests/peers/lake.sh. It also keeps the
test and its pipelines away from the user's AWS settings and from the instance metadata service."""
import importlib.util
import os
import subprocess
import sys

PEERS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../peers")


def peer(script, *arguments):
    """What a script of tests/peers prints. Ends the test as skipped if the script does."""
    done = subprocess.run([os.path.join(PEERS, script), *arguments], stdout=subprocess.PIPE,
                          text=True, check=False)
    if done.returncode != 0:
        sys.exit(done.returncode)
    return done.stdout.strip()


if importlib.util.find_spec("moto") is None:
    python = peer("lake.sh")
    assert python != sys.executable, "tests/peers/lake.sh has not installed moto"
    os.execv(python, [python, *sys.argv])

for name in [each for each in os.environ if each.startswith("AWS_")]:
    del os.environ[name]
os.environ.update(AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull,
                  AWS_SHARED_CREDENTIALS_FILE=os.devnull)
