/// The result of a check: the verdict, what was checked, and figures.
@NullMarked
package io.capstan.checker.report;

import org.jspecify.annotations.NullMarked;
