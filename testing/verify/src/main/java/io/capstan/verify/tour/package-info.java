/// A short tour that shows consistency as a setting: two tables on one real cluster, one isolated
/// node, and the answers of each side. For people who are new to Capstan.
@NullMarked
package io.capstan.verify.tour;

import org.jspecify.annotations.NullMarked;
