/// Tests of the encoding of system table rows.
@NullMarked
package io.capstan.core.catalog;

import org.jspecify.annotations.NullMarked;
