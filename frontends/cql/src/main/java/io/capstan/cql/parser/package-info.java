/// Reads the text of a statement by recursive descent.
@NullMarked
package io.capstan.cql.parser;

import org.jspecify.annotations.NullMarked;
