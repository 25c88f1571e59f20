/// The keys with which nodes and clients authenticate what replicas say, where replicas may lie.
///
/// Everybody has one secret ([PrivateKeys]) and publishes its [PublicKeys]. Two parties derive the
/// keys of their MACs by X25519 (RFC 7748), without a message. A MAC (HMAC-SHA-256, RFC 2104)
/// convinces only its receiver; a signature (Ed25519, RFC 8032) can be passed on as proof, and
/// takes about a thousand times as long.
@NullMarked
package io.capstan.core.keys;

import org.jspecify.annotations.NullMarked;
