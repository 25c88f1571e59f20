/// Kafka's calls, and the bytes of their messages.
@NullMarked
package io.capstan.kafka.wire;

import org.jspecify.annotations.NullMarked;
