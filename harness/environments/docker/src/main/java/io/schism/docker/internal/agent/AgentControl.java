package io.schism.docker.internal.agent;

import io.schism.api.spi.tap.PeerTls;
import io.schism.api.spi.tap.Tappable.Bypass;
import io.schism.api.system.DataFiles;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the harness asks of the {@link Agent}. The methods mirror those of {@link io.schism.api.spi.tap.Tappable.Relay}
 * and {@link io.schism.linux.spi.disk.NodeDisks}, and throw {@link io.schism.nemesis.FaultException} on failure. A
 * <em>handle</em> identifies an impairment or a listener until it is {@linkplain #release released}. Thread-safe.
 */
public interface AgentControl {
    /** The agent's run directory, in its container. */
    String DIRECTORY = "/agent";

    /** The directory that stores the data of all disks. */
    String DATA = DIRECTORY + "/data";

    /** The directory of the sockets of the disks' server. The agent has it only in a run with disks. */
    String SOCKETS = "/sockets";

    /**
     * Opens the port through which the other nodes reach an address of a node, and returns it. A connection goes on to
     * the port that the last two bytes of its local address spell.
     *
     * @param tag the DSCP value with which the proxy passes on the connections that come from this address
     */
    int openPeerPort(Node node, String address, int tag);

    /** Gives the port and the tag of an address to the address that succeeds it. */
    void movePeerPort(int tag, String address);

    /** Impairs links between nodes, and returns a handle. */
    long impairLinks(LinkImpairment impairment, List<Link> links);

    List<Traffic> bytesSent();

    /** Starts to send the traffic between nodes to the {@link TraceReceiver}. */
    void tap();

    /** Makes the proxy terminate TLS, with keys that it gets through {@link Listeners#sendKeys}. */
    void terminateTls();

    @Nullable Bypass tlsPassedThrough();

    /** Sets whether the proxy holds peer traffic until the harness forwards it, drops it or resets its connection. */
    void intercept(boolean enabled);

    /** Returns after the {@link TraceReceiver} has received all that has happened so far. */
    void flush();

    /** Sets the patterns of the log and snapshot files. */
    void files(DataFiles files);

    /** Serves the disk that the mounter has handed over for a node, and opens it to all users. */
    void addDisk(Node node);

    /** Starts to send the writes and syncs of the paths that match a regular expression. */
    void journal(String paths);

    /** Impairs a disk, and returns a handle. */
    long impairDisk(Node node, DiskImpairment impairment);

    /** Reports file operations to {@link Listeners#on} with the given number, and returns a handle. */
    long listen(Node node, Interest interest, long listener);

    @Nullable String damageUnsupportedReason(Damage damage);

    Damage.Result damage(Node node, Damage damage, long seed);

    Loss loseUnsynced(Node node, double undoneShare);

    int tear(Node node, double share);

    void commit(Node node);

    boolean erase(Node node);

    /** Returns whether a node has stored nothing on its disk. */
    boolean isEmpty(Node node);

    /** Returns the bytes or file operations that an impairment has affected. */
    long affected(long handle);

    /** Heals an impairment or removes a listener, and returns the last value of {@link #affected}. Idempotent. */
    long release(long handle);

    /** Returns the first internal error of the proxy, and that of the disks. */
    List<Defect> defects();

    /** The bytes that have been sent on a link. */
    record Traffic(Link link, long bytes) {}

    /** An internal error. It has an age instead of a time, because the engine may have another clock. */
    record Defect(String message, long ageNanos) {}

    /** What the agent asks of the harness. */
    interface Listeners {
        /** Passes a file operation to a listener, which may hold it for any time. */
        Decision on(long listener, DiskControl.FileOperation operation) throws InterruptedException;

        /**
         * Has a helper send the files of a node to a loopback port of the agent, each as a line of Base64. Returns
         * their paths once they are sent, or null if the node is not running.
         */
        PeerTls.@Nullable Setup sendKeys(Node node, int port);
    }
}
