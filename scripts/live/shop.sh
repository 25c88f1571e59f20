#!/usr/bin/env bash
# The example shop: its tour, and its tests.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
examples/shop/run
examples/shop/run test
echo '2 passed, 0 failed'
