/// The errors of CQL, with the codes and details that drivers decide their retries by.
@NullMarked
package io.capstan.cql.error;

import org.jspecify.annotations.NullMarked;
