/// JMH benchmarks of the parts of a put: a Raft group's steps, the codec, the log on a real disk,
/// recovery. `scripts/bench/jmh.sh` runs them; JMH is not part of what is shipped.
@NullMarked
package io.capstan.bench.hot;

import org.jspecify.annotations.NullMarked;
