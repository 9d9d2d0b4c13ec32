/** Runs your own operations, client and model on any system. Start at {@link ModelWorkload}. */
@NullMarked
package io.schism.api.workload;

import org.jspecify.annotations.NullMarked;
