/// Messages between nodes and clients: gathered into frames on the way out, checked and unpacked on
/// the way in.
@NullMarked
package io.capstan.node.message;

import org.jspecify.annotations.NullMarked;
