/// Text search: splits documents into tokens, turns these into lexemes, and ranks and highlights
/// matches.
@NullMarked
package io.capstan.sql.search;

import org.jspecify.annotations.NullMarked;
