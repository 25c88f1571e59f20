/// The steps on a consumer group.
@NullMarked
package io.capstan.kafka.group;

import org.jspecify.annotations.NullMarked;
