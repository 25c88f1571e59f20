/// Lua's values, and the budget that pays for them.
///
/// A value is an `Object`: `Nil.NIL`, a `Boolean`, a `Double`, a `String` whose characters are
/// bytes (ISO 8859-1), or a `Reference`. It is never null.
@NullMarked
package io.capstan.lua.value;

import org.jspecify.annotations.NullMarked;
