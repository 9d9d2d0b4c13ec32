/**
 * Gathers the evidence on whether a failure is new, by replaying it on the tested build and on the reference. Start at
 * {@link Triage}.
 */
@NullMarked
package io.schism.nightly.internal.triage;

import org.jspecify.annotations.NullMarked;
