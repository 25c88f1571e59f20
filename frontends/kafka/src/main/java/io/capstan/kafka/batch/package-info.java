/// Reads, checks and rewrites batches of records. It is deterministic, but its codecs are native.
@NullMarked
package io.capstan.kafka.batch;

import org.jspecify.annotations.NullMarked;
