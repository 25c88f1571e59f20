/// The six ports on real resources. `network`, `disk` and `store` have a package each; this one has
/// the machine's clocks, its random source, and how the others report completions and failures.
@NullMarked
package io.capstan.server.port;

import org.jspecify.annotations.NullMarked;
