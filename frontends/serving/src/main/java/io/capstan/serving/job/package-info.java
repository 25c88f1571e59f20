/// Runs standing jobs beside a node, in a server and in the simulator. Start with
/// [StandingJobService].
@NullMarked
package io.capstan.serving.job;

import org.jspecify.annotations.NullMarked;
