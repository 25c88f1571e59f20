/// Workloads of transactions for real nodes, their history, and the verdict on it.
@NullMarked
package io.capstan.verify.transaction;

import org.jspecify.annotations.NullMarked;
