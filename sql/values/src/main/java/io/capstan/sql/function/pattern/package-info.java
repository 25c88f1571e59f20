/// `LIKE`, `SIMILAR TO` and regular expressions.
///
/// `java.util.regex` is not used for patterns from clients: it prefers the first alternative where
/// SQL wants the longest, overflows the stack on long inputs, and can take exponential time.
@NullMarked
package io.capstan.sql.function.pattern;

import org.jspecify.annotations.NullMarked;
