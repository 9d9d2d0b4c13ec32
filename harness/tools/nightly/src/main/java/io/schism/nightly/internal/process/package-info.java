/** Runs Schism in child processes, and lets several of them share a machine. Start at {@link RunProcess}. */
@NullMarked
package io.schism.nightly.internal.process;

import org.jspecify.annotations.NullMarked;
