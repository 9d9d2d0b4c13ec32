/**
 * Per-node disks that can be impaired and can lose power. {@link io.schism.linux.spi.disk.NodeDisks} is the entry point
 * for faults and environments. {@link io.schism.linux.spi.disk.DiskServer} is a separate program that mounts the disks
 * through the kernel's FUSE protocol. A {@code Volume} implements one disk, independently of the kernel.
 */
@NullMarked
package io.schism.linux.spi.disk;

import org.jspecify.annotations.NullMarked;
