/// What exists only for earlier releases; see `docs/internals/compatibility.md`.
@NullMarked
package io.capstan.sql.ddl.compat;

import org.jspecify.annotations.NullMarked;
