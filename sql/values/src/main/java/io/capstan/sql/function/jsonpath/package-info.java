/// Evaluates SQL/JSON paths on `jsonb`.
@NullMarked
package io.capstan.sql.function.jsonpath;

import org.jspecify.annotations.NullMarked;
