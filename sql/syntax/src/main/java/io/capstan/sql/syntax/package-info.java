/// The syntax tree of SQL: what a statement says, before any name is looked up. Start with
/// [Statement], [Query] and [Expr].
///
/// - Unquoted names are already in lower case.
/// - A `position` counts characters from 1 in the text that was parsed. It is where PostgreSQL
///   points for errors about the node.
/// - An absent clause is null or an empty list.
/// - The parser limits the depth of a tree, so code may walk it recursively.
@NullMarked
package io.capstan.sql.syntax;

import org.jspecify.annotations.NullMarked;
