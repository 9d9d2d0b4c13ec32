/** Lock-step for unit tests. */
@NullMarked
package io.schism.explore;

import org.jspecify.annotations.NullMarked;
