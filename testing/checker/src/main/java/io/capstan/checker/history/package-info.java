/// What clients observed: operations, each with an invocation and an outcome.
///
/// The model is Jepsen's. A process is a logical thread of one client and has at most one open
/// operation. `ok`: the operation took effect between invocation and completion. `fail`: it did not
/// take effect and never will. `info`, or no completion: the outcome is unknown; it may take effect
/// at any time after its invocation, or never.
@NullMarked
package io.capstan.checker.history;

import org.jspecify.annotations.NullMarked;
