/// Transactions on the command line: `capstan kv txn` runs steps, and `capstan txn` inspects
/// transactions. docs/use/transactions.md describes both.
@NullMarked
package io.capstan.cli.txn;

import org.jspecify.annotations.NullMarked;
