/**
 * Network faults for containers ({@link io.schism.linux.spi.network.ContainerNetwork}) and SSH hosts
 * ({@link io.schism.linux.spi.network.SshNetwork}). Links are impaired with nftables, netem or a userspace
 * shaper, and verified with probes. {@code PacketImpairment} maps each impairment
 * to these mechanisms.
 */
@NullMarked
package io.schism.linux.spi.network;

import org.jspecify.annotations.NullMarked;
