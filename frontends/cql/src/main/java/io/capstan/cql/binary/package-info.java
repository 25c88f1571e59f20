/// The notation of the native protocol: numbers, strings and values with their lengths.
@NullMarked
package io.capstan.cql.binary;

import org.jspecify.annotations.NullMarked;
