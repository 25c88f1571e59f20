/// The gateway for Kafka's protocol.
@NullMarked
package io.capstan.kafka;

import org.jspecify.annotations.NullMarked;
