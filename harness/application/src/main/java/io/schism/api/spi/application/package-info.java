/**
 * Tests an {@link io.schism.api.application.Application} in a cluster, in lock-step or in real time. On each node, an
 * {@link ApplicationRecorder} reports what the state machine does. These events join the clients' calls in the history,
 * which {@link ApplicationChecker} compares with a fresh instance that only applies the committed log.
 */
@NullMarked
package io.schism.api.spi.application;

import org.jspecify.annotations.NullMarked;
