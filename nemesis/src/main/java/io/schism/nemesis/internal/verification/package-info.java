/** Combines the measurements that verify a fault. */
@NullMarked
package io.schism.nemesis.internal.verification;

import org.jspecify.annotations.NullMarked;
