/// Reads and writes histories and verdicts: Jepsen's EDN, and JSON. It also starts the PostgreSQL
/// with which tests compare their results.
///
/// The readers hold one event at a time, whatever the size of the file. Limits on nesting and
/// length are named constants; input beyond them is rejected with line and column.
@NullMarked
package io.capstan.checker.io;

import org.jspecify.annotations.NullMarked;
