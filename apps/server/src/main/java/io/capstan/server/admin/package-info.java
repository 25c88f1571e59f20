/// The HTTP server of a node, for people and tools.
@NullMarked
package io.capstan.server.admin;

import org.jspecify.annotations.NullMarked;
