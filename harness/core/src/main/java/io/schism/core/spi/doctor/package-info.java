/** Checks this machine and the adapters of systems, without running a test. */
@NullMarked
package io.schism.core.spi.doctor;

import org.jspecify.annotations.NullMarked;
