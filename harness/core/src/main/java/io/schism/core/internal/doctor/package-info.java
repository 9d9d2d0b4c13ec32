/** Runs the contract against a cluster. */
@NullMarked
package io.schism.core.internal.doctor;

import org.jspecify.annotations.NullMarked;
