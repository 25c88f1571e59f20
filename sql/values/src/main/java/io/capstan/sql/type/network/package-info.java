/// The values of `inet`, `cidr`, `macaddr` and `macaddr8`, and their text.
@NullMarked
package io.capstan.sql.type.network;

import org.jspecify.annotations.NullMarked;
