/// Mutation tests of the simulator: passing runs mean something only if broken code makes them
/// fail.
///
/// A [Mutant] is a patch to the real sources that breaks one rule. The patch is applied to a copy
/// and compiled against the built classes, and the simulator runs it in a separate class loader
/// ([MutantClassLoader]). A patch that no longer applies or compiles counts as a failure, not as a
/// missed defect.
@NullMarked
package io.capstan.mutation;

import org.jspecify.annotations.NullMarked;
