/// The command that injects faults into a demo or a test cluster.
@NullMarked
package io.capstan.cli.fault;

import org.jspecify.annotations.NullMarked;
