/// The forms in which earlier releases read and write rows of the catalog.
@NullMarked
package io.capstan.core.catalog.compat;

import org.jspecify.annotations.NullMarked;
