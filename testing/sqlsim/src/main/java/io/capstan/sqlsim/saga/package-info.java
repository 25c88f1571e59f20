/// The workload `sagas`: random sagas over tables, SQL and unreliable HTTP services, and their
/// laws.
@NullMarked
package io.capstan.sqlsim.saga;

import org.jspecify.annotations.NullMarked;
