/// What clients and nodes share to secure a connection: certificate files, TLS 1.3 of the JDK, and
/// logins. Applications need only [io.capstan.client.net.security.Credentials].
@NullMarked
package io.capstan.client.net.security;

import org.jspecify.annotations.NullMarked;
