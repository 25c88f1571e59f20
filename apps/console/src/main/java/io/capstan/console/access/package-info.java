/// Who may use the console, and how the console reaches the cluster.
@NullMarked
package io.capstan.console.access;

import org.jspecify.annotations.NullMarked;
