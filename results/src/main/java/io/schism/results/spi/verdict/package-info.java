/** The verdict of a run: its failures, and the decision about each. */
@NullMarked
package io.schism.results.spi.verdict;

import org.jspecify.annotations.NullMarked;
