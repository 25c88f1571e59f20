/// The sizes and loads of shards, as the nodes report them. They are estimates: they decide where
/// shards go and when they split, never what is true.
@NullMarked
package io.capstan.core.statistics;

import org.jspecify.annotations.NullMarked;
