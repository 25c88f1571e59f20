/// Serves the calls of one connection.
@NullMarked
package io.capstan.kafka.session;

import org.jspecify.annotations.NullMarked;
