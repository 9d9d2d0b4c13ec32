/**
 * Known bugs in released software. {@link io.schism.harness.bugs.KnownBugs} lists each with a run that reproduces it
 * and a control run that must pass.
 */
@NullMarked
package io.schism.harness.bugs;

import org.jspecify.annotations.NullMarked;
