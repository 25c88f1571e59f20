/// Reads the YAML file of a saga. Every refusal names its line.
@NullMarked
package io.capstan.saga.file;

import org.jspecify.annotations.NullMarked;
