/// Requests and their answers: commands, queries, outcomes and errors.
@NullMarked
package io.capstan.core.request;

import org.jspecify.annotations.NullMarked;
