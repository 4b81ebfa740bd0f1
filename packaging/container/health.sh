#!/bin/bash
# Prints the response of /health and exits with 0 if its status is 200. The image has no curl.
set -eu
exec 3<> "/dev/tcp/127.0.0.1/${WEIR_HEALTH_PORT:-8083}"
printf 'GET /health HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n' >&3
response=$(cat <&3)
echo "${response#*$'\r\n\r\n'}"
[[ $response == HTTP/1.?\ 200* ]]
