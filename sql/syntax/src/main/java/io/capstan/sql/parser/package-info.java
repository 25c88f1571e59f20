/// Turns SQL text into syntax trees. [Parser] is the entry point.
///
/// The parser descends recursively and never backtracks, so its time is linear and a syntax error
/// points at the first token that cannot continue the statement, as in PostgreSQL 15. Each part of
/// the grammar is a class of static methods that read from [Tokens].
@NullMarked
package io.capstan.sql.parser;

import org.jspecify.annotations.NullMarked;
