/// Declares functions and operators, and chooses among their overloads.
///
/// A [io.capstan.sql.function.FunctionRegistry] collects definitions into an immutable
/// [io.capstan.sql.function.FunctionCatalog]. The catalog resolves a name and argument types to a
/// [io.capstan.sql.function.ResolvedCall], which plans keep and run. An operator is a function
/// whose name is a symbol. The sub-packages hold the built-in definitions.
@NullMarked
package io.capstan.sql.function;

import org.jspecify.annotations.NullMarked;
