/** What happened in a cluster over time, for explaining and drawing it. */
@NullMarked
package io.schism.results.spi.cluster;

import org.jspecify.annotations.NullMarked;
