/// A request and its response in HTTP/1.1 or HTTP/2, gRPC's calls on top, and AWS's signatures.
@NullMarked
package io.capstan.serving.http;

import org.jspecify.annotations.NullMarked;
