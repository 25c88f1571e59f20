/// The functions of the extensions `pgcrypto` and `uuid-ossp`.
@NullMarked
package io.capstan.sql.function.crypto;

import org.jspecify.annotations.NullMarked;
