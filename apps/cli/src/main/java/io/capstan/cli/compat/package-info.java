/// What exists only for earlier releases; see `docs/internals/compatibility.md`.
@NullMarked
package io.capstan.cli.compat;

import org.jspecify.annotations.NullMarked;
