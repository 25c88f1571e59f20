/// What exists only for earlier releases; see `docs/internals/compatibility.md`.
@NullMarked
package io.capstan.sqlstore.compat;

import org.jspecify.annotations.NullMarked;
