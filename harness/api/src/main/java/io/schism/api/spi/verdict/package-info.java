/** The rule that turns what a test has observed into its verdict: {@link Judge}. */
@NullMarked
package io.schism.api.spi.verdict;

import org.jspecify.annotations.NullMarked;
