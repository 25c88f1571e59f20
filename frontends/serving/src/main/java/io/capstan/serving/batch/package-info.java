/// The batch log of CQL and SQL.
@NullMarked
package io.capstan.serving.batch;

import org.jspecify.annotations.NullMarked;
