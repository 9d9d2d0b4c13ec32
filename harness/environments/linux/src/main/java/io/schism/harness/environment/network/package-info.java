/**
 * Network faults for containers ({@link io.schism.harness.environment.network.ContainerNetwork}) and SSH hosts
 * ({@link io.schism.harness.environment.network.SshNetwork}). Links are impaired with nftables, netem or a userspace
 * shaper, and verified with probes. {@link io.schism.harness.environment.network.PacketImpairment} maps each impairment
 * to these mechanisms.
 */
@NullMarked
package io.schism.harness.environment.network;

import org.jspecify.annotations.NullMarked;
