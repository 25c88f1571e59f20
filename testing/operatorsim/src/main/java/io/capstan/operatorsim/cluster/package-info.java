/// A simulated cluster as blocking code sees it: its machines, its catalog, threads and time.
@NullMarked
package io.capstan.operatorsim.cluster;

import org.jspecify.annotations.NullMarked;
