/// `capstan node`: lists nodes, and replaces or removes them.
@NullMarked
package io.capstan.cli.node;

import org.jspecify.annotations.NullMarked;
