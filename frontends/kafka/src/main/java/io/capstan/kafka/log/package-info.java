/// The steps on a partition of a topic.
@NullMarked
package io.capstan.kafka.log;

import org.jspecify.annotations.NullMarked;
