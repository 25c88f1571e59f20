/// How sinks write to the cluster's own topics, each change exactly once.
/// `frontends/design/sinks.md` explains it.
@NullMarked
package io.capstan.kafka.sink;

import org.jspecify.annotations.NullMarked;
