/** The verdict of a run under a baseline. Start at {@link io.schism.core.spi.verdict.CheckedRun#decide}. */
@NullMarked
package io.schism.core.spi.verdict;

import org.jspecify.annotations.NullMarked;
