/// HTTP/1.1 and HTTP/2 on one port of the listener. Netty's codecs parse requests, frames and
/// compressed headers.
@NullMarked
package io.capstan.server.http;

import org.jspecify.annotations.NullMarked;
