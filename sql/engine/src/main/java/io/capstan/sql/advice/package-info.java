/// What recorded statements say about tables whose rows would merge. `session.AdviseFunction` turns
/// that into the rows of `capstan_advise`.
@NullMarked
package io.capstan.sql.advice;

import org.jspecify.annotations.NullMarked;
