/// Delivers feeds to other systems as standing jobs. Start with [SinkRun];
/// `frontends/design/sinks.md` has the protocol.
@NullMarked
package io.capstan.sqlstore.sink;

import org.jspecify.annotations.NullMarked;
