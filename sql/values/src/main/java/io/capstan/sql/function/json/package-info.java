/// Operators and functions of `json` and `jsonb`.
@NullMarked
package io.capstan.sql.function.json;

import org.jspecify.annotations.NullMarked;
