/**
 * Disk faults, listed by {@link io.schism.nemesis.disk.DiskFaults} and injected through
 * {@link io.schism.nemesis.target.DiskControl}.
 */
@NullMarked
package io.schism.nemesis.disk;

import org.jspecify.annotations.NullMarked;
