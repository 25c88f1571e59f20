/// Inverted indexes: the tokens that stand for a value, the keys of their entries, and the tokens
/// that a condition needs.
@NullMarked
package io.capstan.sql.inverted;

import org.jspecify.annotations.NullMarked;
