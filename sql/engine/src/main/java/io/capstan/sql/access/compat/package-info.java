/// What exists only for earlier releases; see `docs/internals/compatibility.md`.
@NullMarked
package io.capstan.sql.access.compat;

import org.jspecify.annotations.NullMarked;
