/// The language of SQL/JSON paths: its tree, its parser and its canonical text.
@NullMarked
package io.capstan.sql.type.jsonpath;

import org.jspecify.annotations.NullMarked;
