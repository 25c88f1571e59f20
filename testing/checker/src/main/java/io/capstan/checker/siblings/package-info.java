/// Checks tables that keep concurrent values (siblings), by their final values.
///
/// A read returns a set of values. A write replaces the values that it had seen, and no others. Its
/// `:context` names them; if no write of a key has a context, a write is assumed to have seen
/// everything that its process had read or written there. The final reads (`FinalReads`) must
/// satisfy these rules:
///
/// 1. All final reads of a key return the same values, and only written ones.
/// 2. An acknowledged value is missing only if a write that had seen it may have replaced it: a
///    deletion, or a write whose own value is present or may have been replaced in the same way.
/// 3. No value is present that the context of an acknowledged write names.
///
/// A deletion writes no value and replaces what it had seen. Every write of a key must write a
/// different value.
@NullMarked
package io.capstan.checker.siblings;

import org.jspecify.annotations.NullMarked;
