/// Runs real processes: nodes, the proxies between them, clients, and fault injection.
@NullMarked
package io.capstan.verify.live;

import org.jspecify.annotations.NullMarked;
