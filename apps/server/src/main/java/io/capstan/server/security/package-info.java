/// The edge of a secure node: TLS on all ports, and who may do what. An insecure node uses nothing
/// of this package. Start with [io.capstan.server.security.NodeSecurity].
@NullMarked
package io.capstan.server.security;

import org.jspecify.annotations.NullMarked;
