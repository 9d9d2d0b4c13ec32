/**
 * Base classes for a system whose nodes Schism starts as processes. Start at
 * {@link io.schism.api.process.ProcessCluster}.
 */
@NullMarked
package io.schism.api.process;

import org.jspecify.annotations.NullMarked;
