/// Tests of the mutant runner, with a door as the class to break.
@NullMarked
package io.capstan.cli.mutant;

import org.jspecify.annotations.NullMarked;
