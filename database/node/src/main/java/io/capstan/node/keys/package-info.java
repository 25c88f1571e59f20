/// What a node does for tables whose replicas may lie: it keeps its keys, authenticates the answers
/// of its replicas, checks those of others, and remembers the lies that it has seen.
@NullMarked
package io.capstan.node.keys;

import org.jspecify.annotations.NullMarked;
