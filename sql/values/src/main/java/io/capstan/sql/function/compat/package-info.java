/// What exists only for earlier releases; see `docs/internals/compatibility.md`.
@NullMarked
package io.capstan.sql.function.compat;

import org.jspecify.annotations.NullMarked;
