/// The types of CQL. A value is always the bytes that the native protocol sends for it; this
/// package checks, orders, parses and prints them.
@NullMarked
package io.capstan.cql.type;

import org.jspecify.annotations.NullMarked;
