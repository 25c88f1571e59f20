#!/usr/bin/env bash
# Curator's mutex, leader latch and cache while the tree's leader is killed three times: no session expires, no lock has two
# holders, and the caches equal the tree.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/zookeeper/nodes.sh"

begin_zookeeper_nodes
run_under_kills "${java[@]}" -cp "$jars" "$sources/Recipes.java" "$ensemble"
