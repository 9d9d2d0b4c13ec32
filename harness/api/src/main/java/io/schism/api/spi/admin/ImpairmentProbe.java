package io.schism.api.spi.admin;

/** An environment provider that can tell, without a cluster, what this machine permits. May start a process. */
public interface ImpairmentProbe {
    boolean canDropPackets();

    boolean canDelaySyncs();
}
