/// The rules of languages for ordering text and changing its case, from the library ICU.
@NullMarked
package io.capstan.sql.type.icu;

import org.jspecify.annotations.NullMarked;
