/// The steps on a transactional producer.
@NullMarked
package io.capstan.kafka.transaction;

import org.jspecify.annotations.NullMarked;
