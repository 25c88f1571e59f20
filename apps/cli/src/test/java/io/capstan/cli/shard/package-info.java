@NullMarked
package io.capstan.cli.shard;

import org.jspecify.annotations.NullMarked;
