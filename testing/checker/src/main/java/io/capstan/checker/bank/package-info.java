/// Checks histories of transfers between accounts, as Jepsen's bank workload records them.
@NullMarked
package io.capstan.checker.bank;

import org.jspecify.annotations.NullMarked;
