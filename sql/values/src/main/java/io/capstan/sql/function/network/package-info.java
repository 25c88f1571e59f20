/// The operators and functions of network addresses.
@NullMarked
package io.capstan.sql.function.network;

import org.jspecify.annotations.NullMarked;
