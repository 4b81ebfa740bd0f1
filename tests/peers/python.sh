#!/usr/bin/env bash
# Installs the libraries of requirements.txt, and prints their interpreter.
exec "$(dirname "${BASH_SOURCE[0]}")/venv.sh" python tests/peers/requirements.txt
