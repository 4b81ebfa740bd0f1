#!/usr/bin/env bash
# Prints the latest orders of the shop (WEIR_DSN) beside those of its copy (WEIR_COPY_DSN).
# Fails while the copy has no orders.
set -euo pipefail
orders() {
  "${POSTGRES_BIN:-/usr/lib/postgresql/15/bin}/psql" -XAt -d "$1" -c "
    SELECT format('order %-4s %s %7s', id, state, sum(quantity * price))
    FROM orders JOIN order_items ON order_id = id GROUP BY id ORDER BY id DESC LIMIT 5"
}
copy=$(orders "$WEIR_COPY_DSN")
original=$(orders "$WEIR_DSN")
[ -n "$copy" ]
paste <(echo "original"; echo "$original") <(echo "copy"; echo "$copy") | expand -t 32
