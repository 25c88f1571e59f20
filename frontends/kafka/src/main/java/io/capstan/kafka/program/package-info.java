/// What all steps of the shard program have in common.
@NullMarked
package io.capstan.kafka.program;

import org.jspecify.annotations.NullMarked;
