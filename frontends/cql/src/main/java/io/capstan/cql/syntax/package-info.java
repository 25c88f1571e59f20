/// Statements of CQL as the parser reads them, before any name is looked up.
@NullMarked
package io.capstan.cql.syntax;

import org.jspecify.annotations.NullMarked;
