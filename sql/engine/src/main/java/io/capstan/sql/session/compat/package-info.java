/// What exists only for earlier releases; see `docs/internals/compatibility.md`.
@NullMarked
package io.capstan.sql.session.compat;

import org.jspecify.annotations.NullMarked;
