/// The conversations with clients, and what all of them share on a node.
@NullMarked
package io.capstan.cql.session;

import org.jspecify.annotations.NullMarked;
