/// A cluster with faults for the tests of applications; start with [io.capstan.junit.TestCluster].
@NullMarked
package io.capstan.junit;

import org.jspecify.annotations.NullMarked;
