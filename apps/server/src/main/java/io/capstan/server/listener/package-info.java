/// A port for the protocol of another database. It keeps its connections on the host's event loop,
/// lends them threads from a bounded pool, and sees to limits, deadlines, TLS, logins, memory and
/// back-pressure. It knows no protocol: a gateway implements
/// [io.capstan.server.listener.ClientProtocol] and opens a [io.capstan.server.listener.Listener].
@NullMarked
package io.capstan.server.listener;

import org.jspecify.annotations.NullMarked;
