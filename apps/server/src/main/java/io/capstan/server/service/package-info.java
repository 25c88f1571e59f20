/// What a node requires of the front ends that it runs.
@NullMarked
package io.capstan.server.service;

import org.jspecify.annotations.NullMarked;
