package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.docker.internal.owned.OwnedResources;
import java.net.Inet4Address;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Objects;

/**
 * Keeps the addresses that nodes have given up silent. Docker gives a container the lowest free address, so a node would
 * soon get its old one back, which hides a peer that has never resolved its name again. A placeholder takes each address
 * instead. Not thread-safe.
 */
final class RetiredAddresses {
    /** Beyond this number, the oldest placeholder is removed. */
    private static final int MAX_PLACEHOLDERS = 16;

    private final Helpers helpers;
    private final OwnedResources owned;
    private final Deque<String> placeholders = new ArrayDeque<>();

    RetiredAddresses(DockerClient client, Helpers helpers) {
        this.helpers = helpers;
        this.owned = new OwnedResources(client);
    }

    /** Occupies an address that has just become free, and any free one below it. */
    void retire(String network, String address) {
        for (int attempt = 0; attempt < MAX_PLACEHOLDERS; attempt++) {
            String placeholder = helpers.placeholder(network);
            int order = compare(
                    Objects.requireNonNull(helpers.addresses(placeholder).get(network)), address);
            if (order > 0) {
                owned.removeOwnContainer(placeholder); // this engine is in no hurry to reuse the address
                break;
            }
            placeholders.add(placeholder);
            if (order == 0) {
                break;
            }
        }
        while (placeholders.size() > MAX_PLACEHOLDERS) {
            owned.removeOwnContainer(placeholders.remove());
        }
    }

    private static int compare(String first, String second) {
        return Arrays.compareUnsigned(
                Inet4Address.ofLiteral(first).getAddress(),
                Inet4Address.ofLiteral(second).getAddress());
    }

    /** Frees the older half of the addresses, because a network has run out of them. Returns false if there are none. */
    boolean freeOldest() {
        int count = Math.ceilDiv(placeholders.size(), 2);
        for (int i = 0; i < count; i++) {
            owned.removeOwnContainer(placeholders.remove());
        }
        return count > 0;
    }
}
