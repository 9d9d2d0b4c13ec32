/**
 * Operator actions at inconvenient moments: membership changes, maintenance, upgrades and restores.
 * {@link io.schism.nemesis.operator.OperatorFaults} lists the families.
 */
@NullMarked
package io.schism.nemesis.operator;

import org.jspecify.annotations.NullMarked;
