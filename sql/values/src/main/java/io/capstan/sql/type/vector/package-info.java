/// The values of the extension `vector`: their texts, arithmetic and distances.
@NullMarked
package io.capstan.sql.type.vector;

import org.jspecify.annotations.NullMarked;
