/// A port for the protocol of another database: it accepts connections, gives each a thread, and
/// sees to limits, deadlines, TLS, logins and memory credit. A gateway implements
/// [io.capstan.server.listener.ClientProtocol] and opens a [io.capstan.server.listener.Listener].
@NullMarked
package io.capstan.server.listener;

import org.jspecify.annotations.NullMarked;
