/// The targets of sinks: Kafka, webhooks and search engines.
@NullMarked
package io.capstan.server.sink;

import org.jspecify.annotations.NullMarked;
