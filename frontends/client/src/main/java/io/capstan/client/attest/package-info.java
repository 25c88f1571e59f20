/// Checks that f+1 replicas have given an answer, whatever the node in between claims.
@NullMarked
package io.capstan.client.attest;

import org.jspecify.annotations.NullMarked;
